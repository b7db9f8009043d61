namespace QuilActors.Sandbox.Volumes;

/// <summary>Reads the dirty data of one file for a snapshot, while the file may change between the reads.</summary>
/// <param name="size">At the start, nothing is stored beyond it.</param>
sealed class ContentScan(CheckedBlocks checkedBlocks, Inode inode, long size)
{
    public const int StepBytes = 256 << 10;

    readonly long _end = BlockEditor.BlocksOf(size) * VolumeState.BlockBytes;

    public Inode Inode => inode;

    /// <summary>The end of what has been read.</summary>
    public long Position { get; private set; }

    public int NextBytes => (int)Math.Min(StepBytes, _end - Position);

    /// <summary>Of the present content, except the part that is still to be read.</summary>
    public ContentSum Sum { get; private set; }

    /// <summary>Reads blocks that can be one extent.</summary>
    /// <param name="limit">Where the next extent begins.</param>
    /// <returns>The blocks before the new position; empty if there are none, or some have just become absent.</returns>
    public ReadOnlySpan<byte> Read(byte[] buffer, long limit)
    {
        var end = Math.Min(limit, _end);
        Position = Math.Min(end, inode.Sums.Next(Position) ?? end);
        var blocks = buffer.AsSpan(0, (int)(Math.Min(end, Extent.LimitAfter(Position)) - Position));
        if (checkedBlocks.Read(inode, Position, blocks) != BlockRead.Intact)
            return [];
        Sum += inode.Sums.SumOf(Position, Position + blocks.Length);
        Position += blocks.Length;
        return blocks;
    }

    public void Skip(Extent extent) => (Position, Sum) = (extent.To, Sum + extent.Sum);

    /// <summary>Whether only a part of the range is still to be read.</summary>
    public bool Divides(long from, long to) => (from < Position && Position < to) || (from < _end && _end < to);

    public void RequireComplete() => Invariant.Require(Sum == inode.Content, "a snapshot has all content of a file");

    public void OnChanged(long offset, ContentSum difference)
    {
        if (offset < Position || offset >= _end)
            Sum += difference;
    }

    public void OnEmptied() => Sum = default;
}
