using System.IO.Hashing;
using System.Runtime.InteropServices;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Shell;

/// <summary>A binary file in the <see cref="UserCache"/>. It is not synced, and has a checksum instead. That also
/// covers the program's build, so no build reads what another has written, and the format needs no versions.</summary>
static class CacheFile
{
    const int BytesMax = 1 << 30;

    static readonly long Seed = BitConverter.ToInt64(typeof(CacheFile).Module.ModuleVersionId.ToByteArray());

    /// <returns>Null if it is missing or damaged.</returns>
    public static T? Read<T>(string path, Func<BinaryReader, T> read)
        where T : class
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, Length: <= BytesMax })
                return null;
            var bytes = File.ReadAllBytes(path);
            var length = bytes.Length - sizeof(ulong);
            if (length < 0 || SumOf(bytes.AsSpan(0, length)) != BitConverter.ToUInt64(bytes, length))
                return null;
            using var reader = new BinaryReader(new MemoryStream(bytes, 0, length));
            return read(reader);
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            return null;
        }
    }

    /// <summary>A command that reads the file meanwhile takes it for damaged.</summary>
    public static void Write(string path, Action<BinaryWriter> write)
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        write(writer);
        writer.Write(SumOf(content.GetBuffer().AsSpan(0, (int)content.Length)));
        File.WriteAllBytes(path, content.GetBuffer().AsSpan(0, (int)content.Length));
    }

    /// <summary>Writes a value as it lies in memory.</summary>
    public static void WriteValue<T>(this BinaryWriter writer, T value)
        where T : unmanaged => writer.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value)));

    public static T ReadValue<T>(this BinaryReader reader)
        where T : unmanaged
    {
        T value = default;
        reader.ReadExactly(MemoryMarshal.AsBytes(new Span<T>(ref value)));
        return value;
    }

    public static void WriteList<T>(this BinaryWriter writer, IReadOnlyCollection<T> items, Action<T> write)
    {
        writer.Write(items.Count);
        foreach (var item in items)
            write(item);
    }

    public static List<T> ReadList<T>(this BinaryReader reader, Func<T> read)
        => [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => read())];

    static ulong SumOf(ReadOnlySpan<byte> content) => XxHash3.HashToUInt64(content, Seed);
}
