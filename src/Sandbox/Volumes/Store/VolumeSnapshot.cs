namespace QuilActors.Sandbox.Volumes;

/// <summary>Content that a snapshot is about to read, and that its caller may prefetch.</summary>
readonly record struct UpcomingRead(long Inode, long Offset, int Length);

/// <summary>Copies a store as records. The store may change between the steps, as in a database's base backup: whatever
/// the copy then misses or anticipates, the log of that time assigns again.</summary>
static class VolumeSnapshot
{
    public static readonly byte[] Zeros = new byte[Extent.BytesMax];

    /// <summary>Each step writes at most one record, or the attributes of one inode.</summary>
    /// <param name="isCheckpoint">Whether to write the extents and the sum of each file instead of its content.</param>
    /// <exception cref="WrongBytesException">The local content does not match its checksum.</exception>
    public static IEnumerable<UpcomingRead?> Steps(VolumeStore store, RecordWriter output, bool isCheckpoint = false)
    {
        var buffer = new byte[isCheckpoint ? 0 : Extent.BytesMax];
        var numbers = new Dictionary<ExtentObject, int>();
        foreach (var source in isCheckpoint ? store.Extents.Objects.Values : [])
        {
            output.Source(numbers[source] = numbers.Count, source);
            yield return null;
        }
        WriteLastId(store, output);
        yield return null;
        foreach (var inode in store.Inodes.ToArray().Where(static one => !one.IsOrphan))
        {
            foreach (var step in Describe(inode, () => output))
                yield return step;
            if (inode.Content.Blocks == 0)
                continue;
            foreach (var extent in isCheckpoint ? inode.Extents ?? [] : [])
            {
                output.Extent(extent, numbers[extent.Source], extent.IsPresent);
                yield return null;
            }
            if (isCheckpoint)
                output.Sum(inode.Id, inode.Content);
            foreach (var read in isCheckpoint ? [] : CopyContent(store, inode, output, buffer))
                yield return read;
            yield return null;
        }
    }

    /// <summary>Tells a restored copy which numbers have been used.</summary>
    public static void WriteLastId(VolumeStore store, RecordWriter output)
    {
        if (store.Find(store.LastId) is null or { IsOrphan: true })
            output.Drop(store.LastId);
    }

    /// <summary>The steps for the attributes and entries of an inode.</summary>
    public static IEnumerable<UpcomingRead?> Describe(Inode inode, Func<RecordWriter> output)
    {
        output().AllAttributes(inode.Id, inode.Attributes);
        yield return null;
        foreach (var entry in inode.Entries?.ToArray() ?? [])
        {
            output().Entry(inode.Id, entry.Name, entry.Inode);
            yield return null;
        }
    }

    static IEnumerable<UpcomingRead> CopyContent(VolumeStore store, Inode inode, RecordWriter output, byte[] buffer)
    {
        var scan = store.Scan = new(store.Blocks, inode, inode.Attributes.Size);
        while (scan.NextBytes > 0)
        {
            yield return new(inode.Id, scan.Position, scan.NextBytes);
            if (inode.IsOrphan || inode.Content.Blocks == 0)
                yield break;
            var blocks = scan.Read(buffer, long.MaxValue);
            // A damaged snapshot must not replace the history that could repair it.
            if (inode.AbsentBlocks > 0)
                throw new WrongBytesException();
            if (!blocks.IsEmpty)
                output.Bytes(inode.Id, scan.Position - blocks.Length, Zeros, blocks);
        }
        scan.RequireComplete();
    }
}
