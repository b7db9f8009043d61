using System.Buffers;
using System.Text.Unicode;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>The kinds of fields that the records of spaces share.</summary>
static class SpaceFields
{
    /// <summary>JavaScript represents every number up to this one exactly.</summary>
    const long NumberMax = (1L << 53) - 1;

    const long MillisecondsMax = 253_402_300_799_999;

    /// <summary>Null unless the bytes are exactly one valid value.</summary>
    public static T? Decode<T>(ReadOnlySpan<byte> bytes, CanonicalRead<T?> read) where T : class
    {
        var reader = new CanonicalReader(bytes);
        var value = read(ref reader);
        return reader.Complete ? value : null;
    }

    public static bool IsName(string name)
        => name != "" && !name.Any(char.IsControl) && Utf8.FromUtf16(name, stackalloc byte[SpaceLimits.NameBytesMax],
            out _, out _, replaceInvalidSequences: false) == OperationStatus.Done;

    public static long Number(this ref CanonicalReader reader, long max = NumberMax)
    {
        var value = reader.U64();
        if (value <= (ulong)max)
            return (long)value;
        reader.Fail();
        return 0;
    }

    public static Instant Time(this ref CanonicalReader reader)
        => Instant.FromUnixMilliseconds(reader.Number(MillisecondsMax));

    public static void Time(this CanonicalWriter writer, Instant time)
        => writer.I64(Math.Clamp(time.UnixMilliseconds, 0, MillisecondsMax));

    public static string Name(this ref CanonicalReader reader)
    {
        var name = reader.Text(SpaceLimits.NameBytesMax);
        if (!IsName(name))
            reader.Fail();
        return name;
    }

    public static T Choice<T>(this ref CanonicalReader reader) where T : struct, Enum
    {
        var value = (T)Enum.ToObject(typeof(T), reader.U8());
        if (!Enum.IsDefined(value))
            reader.Fail();
        return value;
    }

    public static byte[] Secret(this ref CanonicalReader reader) => reader.Raw(Kdf.KeyBytes).ToArray();

    public static SpaceId Id(this ref CanonicalReader reader) => new(reader.U128());

    public static void Id(this CanonicalWriter writer, SpaceId id) => writer.U128(id.Value);
}
