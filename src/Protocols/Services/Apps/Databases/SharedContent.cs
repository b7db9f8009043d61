using System.IO.Compression;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The content of a snapshot whose own chunks are a manifest: it names the objects that hold the files.
/// </summary>
/// <param name="Base">The sequence of a snapshot. All objects but the new ones belong to that or to the history after
/// it. Null if all are new.</param>
/// <param name="List">The chunks of an <see cref="ObjectList"/> with all that the manifest names.</param>
/// <param name="NewBytes">The stored size of the objects that were uploaded for it.</param>
/// <param name="EarlierBytes">That of the other ones.</param>
sealed record SharedContent(long? Base, ChunkObjects List, long NewBytes, long EarlierBytes)
{
    /// <summary>Follow the prefix of the manifest.</summary>
    public const string DataFolder = "data/", ListFolder = "list/";

    /// <summary>Whether it lists an object of another volume, from which this one was branched.</summary>
    public bool UsesOrigin { get; init; }

    /// <summary>Whether all that it names was read for it, after a report of damage.</summary>
    public bool IsRepair { get; init; }

    /// <summary>Names some files of which a part could not be read; null if there are none.</summary>
    public string? LostFiles { get; init; }

    public string? Warning => LostFiles is null ? null
        : $"the stored content of these files is damaged or unreachable, so reading them fails: {LostFiles}; start "
            + "the members that are down; after a failover, drain the standby, so that the earlier server repairs "
            + "them; or else import the files from an earlier position or a backup, or delete them; no history "
            + "expires until then";
}

/// <param name="Bytes">Its size as stored.</param>
/// <param name="IsLost">It was already unreadable when it was listed.</param>
readonly record struct ListedObject(string Key, long Bytes, bool IsLost);

/// <summary>The stored form of <see cref="ListedObject"/>s: a version, and the entries. Version 1 compresses them
/// with Brotli. Members read the lists of hosts outside a sandbox, so they take only plain ones from them.</summary>
static class ObjectList
{
    public const int ChunkEntries = 8_192, KeyBytesMax = 256;

    const byte Version = 1, PlainVersion = 2;
    const int HeaderBytes = 1 + sizeof(int);

    public static bool IsPlain(ReadOnlySpan<byte> chunk) => chunk is [PlainVersion, ..];

    public static byte[] EncodePlain(IEnumerable<ListedObject> entries) => [PlainVersion, .. Join(entries)];

    public static List<ListedObject> Decode(ReadOnlySpan<byte> chunk)
    {
        var reader = new CanonicalReader(IsPlain(chunk) ? chunk[1..] : Decompress(chunk));
        var entries = new List<ListedObject>();
        while (reader is { Remaining: > 0, Failed: false } && entries.Count < ChunkEntries)
            entries.Add(new(reader.Text(KeyBytesMax), reader.I64(), reader.Flag()));
        var isValid = entries.TrueForAll(static one => one.Bytes is >= 0 and <= DatabaseLimits.ObjectBytesMax);
        return reader.Complete && isValid ? entries : throw Malformed();
    }

    static byte[] Join(IEnumerable<ListedObject> entries) => Fields.Join(writer =>
    {
        foreach (var entry in entries)
        {
            writer.Text(entry.Key);
            writer.I64(entry.Bytes);
            writer.Flag(entry.IsLost);
        }
    });

    static byte[] Decompress(ReadOnlySpan<byte> chunk)
    {
        var header = new CanonicalReader(chunk);
        header.Version(Version);
        var plain = new byte[Math.Min(header.U32(), DatabaseLimits.ChunkBytes)];
        return !header.Failed && BrotliDecoder.TryDecompress(chunk[HeaderBytes..], plain, out var length)
            && length == plain.Length ? plain : throw Malformed();
    }

    static DatabaseException Malformed() => DatabaseException.Damaged("a list of objects cannot be decoded");
}
