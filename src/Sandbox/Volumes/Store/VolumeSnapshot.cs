namespace QuilActors.Sandbox.Volumes;

/// <summary>Content that a snapshot is about to read, and that its caller may prefetch.</summary>
readonly record struct UpcomingRead(long Inode, long Offset, int Length);

/// <summary>Copies a store as records. The store may change between the steps, as in a database's base backup: whatever
/// the copy then misses or anticipates, the log of that time assigns again.</summary>
static class VolumeSnapshot
{
    static readonly byte[] Zeros = new byte[ContentScan.PieceBytes];

    /// <summary>Each step writes at most one record, or the attributes of one inode.</summary>
    /// <param name="isCheckpoint">Whether to write the sum of each file instead of its content.</param>
    /// <exception cref="IOException">The local content does not match its checksum.</exception>
    public static IEnumerable<UpcomingRead?> Steps(VolumeStore store, RecordWriter output, bool isCheckpoint = false)
    {
        var buffer = new byte[ContentScan.PieceBytes];
        // This tells a restored copy which numbers have been used.
        if (store.Find(store.LastId) is null or { IsOrphan: true })
            output.Drop(store.LastId);
        yield return null;
        foreach (var inode in store.Inodes.ToArray().Where(static one => !one.IsOrphan))
        {
            output.AllAttributes(inode.Id, inode.Attributes);
            yield return null;
            foreach (var entry in inode.Entries?.ToArray() ?? [])
            {
                output.Entry(inode.Id, entry.Name, entry.Inode);
                yield return null;
            }
            if (inode.Content.Blocks == 0)
                continue;
            if (isCheckpoint)
                output.Sum(inode.Id, inode.Content);
            foreach (var read in isCheckpoint ? [] : CopyContent(store, inode, output, buffer))
                yield return read;
            yield return null;
        }
    }

    static IEnumerable<UpcomingRead> CopyContent(VolumeStore store, Inode inode, RecordWriter output, byte[] buffer)
    {
        var scan = store.Scan = new(store.Content, inode, inode.Attributes.Size);
        while (scan.NextBytes > 0)
        {
            yield return new(inode.Id, scan.Position, scan.NextBytes);
            if (inode.IsOrphan || inode.Content.Blocks == 0)
                yield break;
            var blocks = scan.Read(buffer);
            output.Bytes(inode.Id, scan.Position - blocks.Length, Zeros, blocks);
        }
        // A damaged snapshot must not replace the history that could repair it.
        if (scan.Sum != inode.Content)
            throw new IOException($"the local content of inode {inode.Id} does not match its checksum; check the disk");
    }
}
