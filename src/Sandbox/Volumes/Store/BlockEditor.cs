namespace QuilActors.Sandbox.Volumes;

/// <summary>A sparse file for each inode that has a block other than zeros. Changes are in whole blocks.</summary>
interface IVolumeContent
{
    bool Has(long inode);

    void Create(long inode);

    /// <summary>Holes, and all beyond the end, read as zeros.</summary>
    void Read(long inode, long offset, Span<byte> bytes);

    /// <returns>The first offset from this one that may hold data; null if there is none.</returns>
    long? NextData(long inode, long offset);

    void Write(long inode, long offset, ReadOnlySpan<byte> blocks);

    void PunchHole(long inode, long offset, int length);

    void Delete(long inode);

    /// <summary>Precedes a change that no replay would repeat: an extent is fetched or evicted.</summary>
    void BeforeCacheChange()
    {
    }
}

/// <summary>One read-modify-write at a time: load a range, change <see cref="New"/>, and commit the blocks that differ.
/// </summary>
sealed class BlockEditor(IVolumeContent content)
{
    /// <summary>The largest file. Every common file system can hold a sparse one of this size.</summary>
    public const long SizeMax = 1L << 43;

    public const int RangeBytesMax = 1 << 20;

    const int Block = VolumeState.BlockBytes;

    readonly byte[] _old = new byte[RangeBytesMax + Block], _new = new byte[RangeBytesMax + Block];
    Inode _inode = new(0);
    Range _range;
    long _start;
    int _length;

    enum Change
    {
        None,
        Written,
        Cleared,
    }

    public long Offset => _start + _range.Start.Value;

    public ReadOnlySpan<byte> Old => _old.AsSpan(_range);

    public Span<byte> New => _new.AsSpan(_range);

    public static long BlocksOf(long bytes) => (bytes + Block - 1) / Block;

    /// <summary>The ranges of whole blocks that are not all zeros.</summary>
    public static List<(int Start, int End)> DataRuns(ReadOnlySpan<byte> blocks)
    {
        var runs = new List<(int, int)>();
        for (int start = 0, at = 0; at <= blocks.Length; at += Block)
        {
            if (at < blocks.Length && HasData(blocks, at))
                continue;
            if (at > start)
                runs.Add((start, at));
            start = at + Block;
        }
        return runs;
    }

    /// <summary>An absent extent in the range has zeros, which must not be changed.</summary>
    public void Load(Inode inode, long offset, int length)
    {
        var skipped = (int)(offset % Block);
        (_inode, _start, _range) = (inode, offset - skipped, skipped..(skipped + length));
        _length = (int)BlocksOf(skipped + length) * Block;
        var blocks = _old.AsSpan(0, _length);
        if (inode.LocalBlocks == 0)
            blocks.Clear();
        else
            content.Read(inode.Id, _start, blocks);
        blocks.CopyTo(_new);
    }

    /// <summary>By how many stored blocks the file would grow.</summary>
    public int CountGrowth()
    {
        var growth = 0;
        for (var at = 0; at < _length; at += Block)
            growth += (HasData(_new, at) ? 1 : 0) - (HasData(_old, at) ? 1 : 0);
        return growth;
    }

    /// <returns>The new sum of the file.</returns>
    public ContentSum Commit(ContentScan? scan)
    {
        var (sum, runStart, run) = (_inode.Content, 0, Change.None);
        if (Old.SequenceEqual(New))
            return sum;
        if (_inode.LocalBlocks == 0)
            content.Create(_inode.Id);
        for (var at = 0; at < _length; at += Block)
        {
            var change = ChangeAt(at);
            if (change != run)
            {
                Store(run, runStart, at);
                (runStart, run) = (at, change);
            }
            if (change == Change.None)
                continue;
            var difference = SumAt(_new, at) - SumAt(_old, at);
            scan?.OnChanged(_start + at, difference);
            sum += difference;
        }
        Store(run, runStart, _length);
        if (sum.Blocks == _inode.AbsentBlocks)
            content.Delete(_inode.Id);
        return sum;
    }

    static bool HasData(ReadOnlySpan<byte> blocks, int at) => blocks.Slice(at, Block).ContainsAnyExcept((byte)0);

    Change ChangeAt(int at) => _old.AsSpan(at, Block).SequenceEqual(_new.AsSpan(at, Block)) ? Change.None
        : HasData(_new, at) ? Change.Written : Change.Cleared;

    ContentSum SumAt(byte[] blocks, int at) => VolumeHashes.OfBlocks(_inode.Id, _start + at, blocks.AsSpan(at, Block));

    void Store(Change change, int from, int to)
    {
        if (change == Change.Written)
            content.Write(_inode.Id, _start + from, _new.AsSpan(from..to));
        else if (change == Change.Cleared)
            content.PunchHole(_inode.Id, _start + from, to - from);
    }
}
