using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An entry of a database's log: the newest content of each page that some commits changed. In a
/// volume's log, its chunks have records instead.</summary>
/// <param name="Position">The state after it.</param>
/// <param name="Inline">A <see cref="PageChunk"/>; empty if a replay finds the pages in <paramref name="Objects"/>.
/// </param>
sealed record PageBatch(DatabasePosition Position, int Pages, byte[] Inline, ChunkObjects Objects)
{
    /// <summary>Only so many of the first objects can be bulk objects.</summary>
    public const int BulkObjectsMax = 8_192;

    const byte DatabaseVersion = 1, VolumeVersion = 2, BulkVersion = 3;
    const int PrefixBytesMax = 256;

    /// <summary>One bit for each object, beginning with the lowest. It is set for a bulk object, which a replay does
    /// not read: the other records name it by its index. It is empty if there is none.
    /// </summary>
    public byte[] BulkMap { get; init; } = [];

    public long ReplayCost
        => ((long)Pages * Position.Image.PageSize) + ((long)Objects.Count * DatabaseLimits.ObjectCost);

    /// <summary>Reads a row or a segment, which is a concatenation of rows.</summary>
    public static List<PageBatch> DecodeAll(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var batches = new List<PageBatch>();
        while (reader is { Remaining: > 0, Failed: false })
            batches.Add(Read(ref reader));
        return reader.Complete ? batches : throw DatabaseException.Damaged("a stored batch cannot be decoded");
    }

    public static PageBatch Read(ref CanonicalReader reader)
    {
        var version = reader.U8();
        var position = new DatabasePosition(
            reader.I64(), reader.I64(), new(ReadCount(ref reader), ReadCount(ref reader), reader.U64()));
        if (version is VolumeVersion or BulkVersion)
            position = position with { Image = position.Image with { Kind = ImageKind.Volume, Files = reader.I64() } };
        else if (version != DatabaseVersion || position.Image.Bytes > DatabaseLimits.BytesMax)
            reader.Fail();
        if (!DatabaseLimits.IsPageSize(position.Image.PageSize))
            reader.Fail();
        PageBatch batch = new(position, ReadCount(ref reader), reader.Bytes(DatabaseLimits.InlineBytesMax).ToArray(),
            new(reader.Text(PrefixBytesMax), ReadCount(ref reader), reader.I64()));
        if (version != BulkVersion)
            return batch;
        var map = reader.Bytes(BulkObjectsMax / 8).ToArray();
        if (map is [] or [.., 0] || (8 * (map.Length - 1)) + byte.Log2(map[^1]) >= batch.Objects.Count)
            reader.Fail();
        return batch with { BulkMap = map };
    }

    public IEnumerable<string> KeysOf(bool areBulk) => Enumerable.Range(0, Objects.Count)
        .Where(index => ((BulkMap.ElementAtOrDefault(index / 8) & (1 << (index % 8))) != 0) == areBulk)
        .Select(Objects.KeyOf);

    public byte[] Encode() => Fields.Join(Write);

    public void Write(CanonicalWriter writer)
    {
        writer.U8(BulkMap is not [] ? BulkVersion : Position.Image.IsVolume ? VolumeVersion : DatabaseVersion);
        writer.I64(Position.Sequence);
        writer.I64(Position.Time);
        writer.Count(Position.Image.PageSize);
        writer.Count(Position.Image.PageCount);
        writer.U64(Position.Image.Checksum);
        if (Position.Image.IsVolume)
            writer.I64(Position.Image.Files);
        writer.Count(Pages);
        writer.Bytes(Inline);
        writer.Text(Objects.Prefix);
        writer.Count(Objects.Count);
        writer.I64(Objects.Bytes);
        if (BulkMap is not [])
            writer.Bytes(BulkMap);
    }

    static int ReadCount(ref CanonicalReader reader) => int.CreateSaturating(reader.U32());
}
