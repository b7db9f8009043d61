using System.Buffers;
using System.Text;

namespace QuilActors.Sandbox;

/// <summary>The checksum of a link's target, or of up to <see cref="TreeSums.PartBytes"/> of a file.</summary>
/// <param name="Size">Of the whole file.</param>
readonly record struct PartSum(EntryKind Kind, string Path, long Size, long Offset, uint Sum)
{
    public int Length => (int)Math.Clamp(Size - Offset, 0, TreeSums.PartBytes);

    /// <returns>Null at the end of the list.</returns>
    public static PartSum? Read(BinaryReader reader)
        => (EntryKind)reader.ReadByte() is not EntryKind.Directory and var kind
            ? new(kind, reader.ReadString(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadUInt32()) : null;

    public void Write(BinaryWriter writer)
    {
        writer.Write((byte)Kind);
        writer.Write(Path);
        writer.Write(Size);
        writer.Write(Offset);
        writer.Write(Sum);
    }
}

/// <summary>Collects the checksums of an archive's entries while they are unpacked, for <see cref="TreeCheck"/>. They
/// are kept in a file beside the folder, which needs no checksum itself: damage to it looks like damage to the files.
/// </summary>
sealed class TreeSums
{
    public const string Suffix = ".sums";

    public const int PartBytes = 1 << 20;

    readonly OrderedDictionary<string, (EntryKind Kind, long Size, List<uint> Sums)> _entries = [];

    public static uint Of(string linkTarget) => Checksum.Of(Encoding.UTF8.GetBytes(linkTarget));

    /// <returns>The checksums of the parts. Even empty content has one.</returns>
    public static List<uint> Copy(Stream content, Stream target)
    {
        var (buffer, sums) = (ArrayPool<byte>.Shared.Rent(PartBytes), new List<uint>(1));
        for (var count = PartBytes; count == PartBytes;)
        {
            count = content.ReadAtLeast(buffer.AsSpan(0, PartBytes), PartBytes, throwOnEndOfStream: false);
            sums.Add(Checksum.Of(buffer.AsSpan(0, count)));
            target.Write(buffer, 0, count);
        }
        ArrayPool<byte>.Shared.Return(buffer);
        return sums;
    }

    /// <summary>The same for a download.</summary>
    public static async Task<List<uint>> CopyAsync(Stream content, Stream target, CancellationToken cancel)
    {
        var (buffer, sums) = (new byte[PartBytes], new List<uint>());
        for (var count = PartBytes; count == PartBytes;)
        {
            count = await content.ReadAtLeastAsync(buffer, PartBytes, throwOnEndOfStream: false, cancel);
            sums.Add(Checksum.Of(buffer.AsSpan(0, count)));
            await target.WriteAsync(buffer.AsMemory(0, count), cancel);
        }
        return sums;
    }

    /// <summary>Replaces an earlier entry of that path.</summary>
    /// <param name="sums">Of a file's content.</param>
    public void Add(ArchiveEntry entry, List<uint>? sums) => _entries[entry.Path] = entry.Kind switch
    {
        EntryKind.HardLink => _entries[entry.LinkTarget],
        EntryKind.SymbolicLink when !EscapedNames.IsEscaped(entry.LinkTarget)
            => (entry.Kind, 0, [Of(entry.LinkTarget)]),
        _ => (entry.Kind, entry.Length, sums ?? []),
    };

    /// <summary>It omits the names that .NET cannot open. All but the first name of a file count as hard links.
    /// </summary>
    public void Save(string file)
    {
        using var writer = new BinaryWriter(File.Create(file));
        var seen = new HashSet<List<uint>>();
        foreach (var (path, (kind, size, sums)) in _entries.Where(static one => !EscapedNames.IsEscaped(one.Key)))
        {
            var role = seen.Add(sums) ? kind : EntryKind.HardLink;
            foreach (var (index, sum) in sums.Index())
                new PartSum(role, path, size, (long)index * PartBytes, sum).Write(writer);
        }
        writer.Write((byte)EntryKind.Directory);
    }
}
