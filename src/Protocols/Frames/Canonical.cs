using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Frames;

/// <summary>A record with one canonical encoding C(x): its fields in order, without tags. <see cref="Read"/> never
/// throws on untrusted bytes; it marks the reader as failed.</summary>
interface ICanonical<TSelf> where TSelf : class, ICanonical<TSelf>
{
    void Write(CanonicalWriter writer);

    static abstract TSelf Read(ref CanonicalReader reader);
}

/// <summary>Encodes and decodes canonical records.</summary>
static class Canonical
{
    public static byte[] ToArray<T>(T record) where T : class, ICanonical<T>
    {
        var output = Scratch.Rent();
        record.Write(new CanonicalWriter(output));
        return Scratch.Finish(output);
    }

    /// <summary>Reads a record from exactly these bytes: a missing or trailing byte is false.</summary>
    public static bool TryRead<T>(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out T? record)
        where T : class, ICanonical<T>
    {
        var reader = new CanonicalReader(bytes);
        record = T.Read(ref reader);
        if (reader.Complete)
            return true;
        record = null;
        return false;
    }

    internal static void WriteList<T>(CanonicalWriter writer, IReadOnlyList<T> items) where T : class, ICanonical<T>
    {
        writer.Count(items.Count);
        foreach (var item in items)
            item.Write(writer);
    }

    internal static IReadOnlyList<T> ReadList<T>(ref CanonicalReader reader, int countMax, int itemBytesMin)
        where T : class, ICanonical<T>
        => reader.List(countMax, itemBytesMin, static (ref r) => T.Read(ref r));

    internal static IReadOnlyList<Bytes32> ReadHashes(ref CanonicalReader reader, int countMax)
        => reader.List(countMax, Bytes32.Length, static (ref r) => r.B32());

    internal static void WriteHashes(CanonicalWriter writer, IReadOnlyList<Bytes32> items)
    {
        writer.Count(items.Count);
        foreach (var item in items)
            writer.B32(item);
    }
}
