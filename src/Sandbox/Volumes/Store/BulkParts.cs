using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Finds an extent in some of the stored blocks of an uncompressed bulk object. It assumes that the writes to
/// a file follow each other in order. The extent's sum reveals where they do not, and the whole object is read then.
/// </summary>
static class BulkParts
{
    const int Stored = BlockCipher.BlockBytes;

    /// <summary>A file of up to this size whose start is read is probably read to its end.</summary>
    const int ShortFileBytes = 8 << 20;

    /// <returns>The name of an <see cref="ObjectPart"/>; null if the whole object should be fetched.</returns>
    public static string? NameOf(Extent extent)
    {
        var (source, inode) = (extent.Source, extent.Inode);
        var isSequential = extent.From == 0 ? inode.Attributes.Size <= ShortFileBytes
            : ExtentTable.At(inode, extent.From - 1) is { IsPresent: true };
        if (isSequential || source.IsLost || source.Bytes.Stored != source.Bytes.Records + 1
            || source.Bytes.Stored > RecordChunk.BytesMax)
            return null;
        // What the object has of the file before and after the extent bounds its place. The last block may be short.
        var (before, after) = (0L, 0L);
        foreach (var other in source.Extents.Where(one => one.Inode == inode))
            (before, after) = (Math.Max(before, extent.From - other.From), Math.Max(after, other.To - extent.To));
        var end = source.Bytes.Stored - after + VolumeState.BlockBytes;
        var (from, to) = (before & -Stored, Math.Min(source.Bytes.Stored, (end + Stored - 1) & -Stored));
        return from < to && to - from < source.Bytes.Stored
            ? new ObjectPart(source.Key, (int)from, (int)(to - from), inode.Id).Format() : null;
    }

    /// <summary>The writes to a file in bytes that may begin and end within a record.</summary>
    /// <returns>For each, its range in the file and where its content begins in the bytes.</returns>
    public static List<(long Offset, int Length, int At)> WritesIn(ReadOnlySpan<byte> bytes, long inode)
    {
        var writes = new List<(long, int, int)>();
        for (var at = 0; bytes[at..].IndexOf((byte)RecordKind.Bytes) is >= 0 and var skipped;)
        {
            var start = at + skipped;
            var next = at = start + 1;
            if (Number(bytes, ref next) != inode || Number(bytes, ref next) is not (>= 0 and var offset)
                || Number(bytes, ref next) is not (> 0 and <= BlockEditor.RangeBytesMax and var length)
                || Number(bytes, ref next) != 0 || Number(bytes, ref next) != length)
                continue;
            // The bytes before the first header are the end of the previous write.
            if (writes is [])
                writes.Add((offset - start, start, 0));
            at = (int)Math.Min(bytes.Length, next + length);
            writes.Add((offset, at - next, next));
        }
        return writes;
    }

    /// <returns>Negative if there is none. That is usual here, so it does not throw like a reader of records.</returns>
    static long Number(ReadOnlySpan<byte> bytes, ref int at)
    {
        var number = 0L;
        for (var shift = 0; shift < 56 && at < bytes.Length; shift += 7)
        {
            number |= (bytes[at] & 0x7FL) << shift;
            if (bytes[at++] <= 0x7F)
                return number;
        }
        return -1;
    }
}
