namespace QuilActors.Sandbox.Volumes;

/// <summary>Reads and hashes the data of one file, which may change between the reads.</summary>
/// <param name="size">At the start, nothing is stored beyond it.</param>
sealed class ContentScan(IVolumeContent content, Inode inode, long size)
{
    public const int StepBytes = 256 << 10;

    readonly long _end = BlockEditor.BlocksOf(size) * VolumeState.BlockBytes;

    public Inode Inode => inode;

    /// <summary>The end of what has been read.</summary>
    public long Position { get; private set; }

    public int NextBytes => (int)Math.Min(StepBytes, _end - Position);

    /// <summary>Of the present content, except the part that is still to be read.</summary>
    public ContentSum Sum { get; private set; }

    /// <returns>The blocks before the new position; empty at the end.</returns>
    public ReadOnlySpan<byte> Read(byte[] buffer)
    {
        if (Position < _end)
            Position = Math.Min(_end, content.NextData(inode.Id, Position) ?? _end) & -VolumeState.BlockBytes;
        return Take(buffer.AsSpan(0, NextBytes));
    }

    /// <summary>Like <see cref="Read"/>, for blocks that can be one extent.</summary>
    /// <param name="limit">Where the next extent begins.</param>
    public ReadOnlySpan<byte> ReadDirty(byte[] buffer, long limit)
    {
        var (end, data) = (Math.Min(limit, _end), inode.LocalBlocks == 0 ? null : content.NextData(inode.Id, Position));
        Position = Math.Min(end, data ?? end) & -VolumeState.BlockBytes;
        var length = (int)(Math.Min(end, Extent.LimitAfter(Position)) - Position);
        return length == 0 ? [] : Take(buffer.AsSpan(0, length));
    }

    public void Skip(Extent extent) => (Position, Sum) = (extent.To, Sum + extent.Sum);

    /// <summary>Whether only a part of the range is still to be read.</summary>
    public bool Divides(long from, long to) => (from < Position && Position < to) || (from < _end && _end < to);

    /// <summary>A damaged snapshot must not replace the history that could repair it.</summary>
    public void RequireIntact()
    {
        if (Sum != inode.Content)
            throw new IOException($"the local content of inode {inode.Id} does not match its checksum; check the disk");
    }

    public void OnChanged(long offset, ContentSum difference)
    {
        if (offset < Position || offset >= _end)
            Sum += difference;
    }

    public void OnEmptied() => Sum = default;

    Span<byte> Take(Span<byte> blocks)
    {
        content.Read(inode.Id, Position, blocks);
        Sum += VolumeHashes.OfBlocks(inode.Id, Position, blocks);
        Position += blocks.Length;
        return blocks;
    }
}
