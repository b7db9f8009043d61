namespace QuilActors.Sandbox.Volumes;

/// <summary>Cuts the records of a batch so that small files lie in small objects. A miss fetches a whole object, so a
/// thumbnail in one of 4 MiB would cost two hundred times its size.</summary>
static class ChunkCutter
{
    /// <summary>The largest small file, and the records in an object with one. Two such objects have all of it.
    /// </summary>
    public const int SmallBytes = 512 << 10;

    /// <returns>The length of each part.</returns>
    public static List<int> Cut(ReadOnlySpan<byte> records)
    {
        if (records.Length <= SmallBytes)
            return [records.Length];
        var (all, large) = (new List<(long Written, int Start, int End)>(), new HashSet<long>());
        for (var reader = new RecordReader(records); reader.HasMore;)
        {
            var (from, kind, inode) = (records.Length - reader.Remaining, reader.Kind(), reader.Number());
            if (kind != RecordKind.Bytes)
                reader.Skip(kind);
            else if (reader.SkipWrite() > SmallBytes)
                large.Add(inode);
            var (written, to) = (kind == RecordKind.Bytes ? inode : 0, records.Length - reader.Remaining);
            // Successive writes to one file stay together.
            if (all is [.., var previous] && previous.Written == written && to - previous.Start <= SmallBytes)
                all[^1] = previous with { End = to };
            else
                all.Add((written, from, to));
        }
        var (parts, start, last, hasSmall) = (new List<int>(), 0, 0, false);
        foreach (var (written, _, end) in all)
        {
            var isSmall = written != 0 && !large.Contains(written);
            if ((hasSmall || isSmall) && end - start > SmallBytes && last > start)
            {
                parts.Add(last - start);
                (start, hasSmall) = (last, false);
            }
            (last, hasSmall) = (end, hasSmall || isSmall);
        }
        return [.. parts, last - start];
    }
}
