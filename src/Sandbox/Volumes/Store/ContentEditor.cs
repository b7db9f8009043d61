namespace QuilActors.Sandbox.Volumes;

/// <summary>Reads and changes the content of a store's files, whether it is dirty, cached or absent. A change cuts its
/// own blocks out of their extents, so that many small writes neither fill the disk with dirty content nor make a
/// replay fetch every object. Each method fetches what it needs, or throws an
/// <see cref="UnreadableExtentException"/> before it changes any content. Not thread-safe.</summary>
sealed class ContentEditor(VolumeStore store)
{
    /// <summary>With more in one aligned MiB, a write makes the cached ones dirty. That bounds the manifest.</summary>
    public const int NeighboursMax = 32;

    /// <summary>When small writes have taken more from an extent, its cached rest becomes dirty. The log then has the
    /// differences of a database's pages instead of whole pages.</summary>
    public const int EditedBytesMax = NeighboursMax * Block;

    /// <summary>Shorter appends, such as the pages of a database, are logged without their zeros.</summary>
    const int AppendBytesMin = 2 * Block;

    const int Block = VolumeState.BlockBytes, SmallWriteBytesMax = 4 * Block;

    readonly BlockEditor _editor = new(store.Content);

    byte[] Unaligned => field ??= new byte[BlockEditor.RangeBytesMax + Block];

    /// <inheritdoc cref="CheckedBlocks.Read" path="/param"/>
    /// <returns>False if it would have to wait for the disk.</returns>
    public bool TryRead(Inode inode, long offset, Span<byte> bytes, bool waits)
    {
        var skipped = (int)(offset % Block);
        if (skipped == 0 && bytes.Length % Block == 0)
            return TryReadBlocks(inode, offset, bytes, waits);
        var blocks = Unaligned.AsSpan(0, (int)BlockEditor.BlocksOf(skipped + bytes.Length) * Block);
        if (!TryReadBlocks(inode, offset - skipped, blocks, waits))
            return false;
        blocks.Slice(skipped, bytes.Length).CopyTo(bytes);
        return true;
    }

    /// <returns>False, without any change, if that needs more new blocks than are spare.</returns>
    public bool TryWrite(Inode inode, long offset, ReadOnlySpan<byte> data, long spareBlocks)
    {
        if (IsLargeAppend(inode, offset, data))
            return TryAppend(inode, offset, data, spareBlocks);
        Load(inode, offset, data.Length);
        if (_editor.Old.SequenceEqual(data))
            return true;
        data.CopyTo(_editor.New);
        if (_editor.CountGrowth() > spareBlocks)
            return false;
        Cut(inode, _editor.From);
        Cut(inode, _editor.To);
        if (!TryLogWhole(inode))
            store.LogOf(inode)?.Bytes(inode.Id, offset, _editor.Old, data);
        Commit(inode);
        return true;
    }

    public void ReplayWrite(Inode inode, ref RecordReader reader)
    {
        var (offset, length) = (reader.UpTo(BlockEditor.SizeMax), (int)reader.UpTo(BlockEditor.RangeBytesMax));
        Load(inode, offset, length);
        reader.Runs(length, _editor.New, 0);
        CommitReplayed(inode, offset, length);
    }

    /// <summary>Replaces a range with an absent extent.</summary>
    public void ReplayBulk(Extent extent)
    {
        var inode = extent.Inode;
        Zero(inode, extent.From, extent.To);
        if (ExtentTable.Overlapping(inode, extent.From, extent.To) is [])
        {
            store.Extents.Add(extent);
            Subtract(inode, extent.From, default(ContentSum) - extent.Sum);
            return;
        }
        // A gap cannot be cut, so the blocks beside it become dirty.
        Load(inode, extent.From, extent.Length);
        store.Extents.Load(extent).CopyTo(_editor.New);
        CommitReplayed(inode, extent.From, extent.Length);
    }

    /// <summary>Cuts an extent as the primary did, without reading it. Any other extent ignores the record.</summary>
    public void ReplayCut(Inode inode, in CutRecord cut)
    {
        if (ExtentTable.At(inode, cut.From) is { } extent && !store.Gaps.IsOpen(extent)
            && (extent.From, extent.Length, extent.Sum) == (cut.From, cut.Length, cut.Sum))
            store.Extents.Cut(extent, cut.From + cut.LeftLength, cut.LeftSum);
    }

    public void Zero(Inode inode, long from, long to)
    {
        var (first, last) = (BlockEditor.BlocksOf(from) * Block, to & -Block);
        (long From, long To)[] edges = [(from, Math.Min(first, to)), (Math.Max(first, last), to)];
        edges = Array.FindAll(edges, static edge => edge.From < edge.To);
        Span<byte> old = stackalloc byte[edges.Length * Block];
        foreach (var (index, edge) in edges.Index())
            TryReadBlocks(inode, edge.From & -Block, old.Slice(index * Block, Block), waits: true);
        foreach (var at in (long[])[from & -Block, first, last, BlockEditor.BlocksOf(to) * Block])
            Cut(inode, at);
        foreach (var (index, edge) in edges.Index())
        {
            old.Slice(index * Block, Block).CopyTo(_editor.Begin(inode, edge.From, (int)(edge.To - edge.From)));
            _editor.CopyOld();
            _editor.New.Clear();
            TryLogWhole(inode);
            Commit(inode);
        }
        store.LogOf(inode)?.Zero(inode.Id, from, to);
        if (from == 0 && to == BlockEditor.SizeMax)
            Empty(inode);
        else
            ClearBlocks(inode, first, last);
    }

    public void Empty(Inode inode)
    {
        if (inode.LocalBlocks > 0)
            store.Content.Delete(inode.Id);
        foreach (var extent in Enumerable.Reverse(ExtentTable.Overlapping(inode, 0, long.MaxValue)))
            store.Extents.Remove(extent);
        inode.ForgetSums();
        store.ScanOf(inode)?.OnEmptied();
        store.SetContent(inode, default);
    }

    /// <summary>The kernel sends the start of a large write alone if that completes a page. A rescued file may have
    /// content beyond its size.</summary>
    static bool IsLargeAppend(Inode inode, long offset, ReadOnlySpan<byte> data)
        => (data.Length >= AppendBytesMin || (offset % Block > 0 && (offset + data.Length) % Block == 0))
            && offset >= inode.Attributes.Size && data.ContainsAnyExcept((byte)0)
            && inode.Sums.Next((offset & -Block) + Block) is null && ExtentTable.Next(inode, offset & -Block) is null;

    /// <summary>It reads and compares only the first block.</summary>
    bool TryAppend(Inode inode, long offset, ReadOnlySpan<byte> data, long spareBlocks)
    {
        TryReadBlocks(inode, offset & -Block, _editor.BeginAppend(inode, offset, data.Length), waits: true);
        _editor.CopyOld();
        data.CopyTo(_editor.New);
        if (_editor.CountGrowth() > spareBlocks)
            return false;
        store.LogOf(inode)?.WholeBytes(inode.Id, offset, data);
        Commit(inode);
        return true;
    }

    void Load(Inode inode, long offset, int length)
    {
        TryReadBlocks(inode, offset & -Block, _editor.Begin(inode, offset, length), waits: true);
        _editor.CopyOld();
    }

    bool TryReadBlocks(Inode inode, long offset, Span<byte> blocks, bool waits)
    {
        if (store.Blocks.Read(inode, offset, blocks, waits) == BlockRead.WouldWait)
            return false;
        foreach (var extent in ExtentTable.Absent(inode, offset, offset + blocks.Length))
        {
            var (from, to) = (Math.Max(offset, extent.From), Math.Min(offset + blocks.Length, extent.To));
            if (Fetch(extent) is { IsEmpty: false } content)
                content.Slice((int)(from - extent.From), (int)(to - from)).CopyTo(blocks[(int)(from - offset)..]);
        }
        return true;
    }

    /// <returns>Empty if a replay goes on without it.</returns>
    ReadOnlySpan<byte> Fetch(Extent absent) => store.IsReplaying ? store.Gaps.Load(absent) : store.Extents.Load(absent);

    /// <summary>Makes sure that no extent but a gap goes across an offset.</summary>
    void Cut(Inode inode, long at)
    {
        if (ExtentTable.At(inode, at) is not { } extent || extent.From == at
            || (!store.Blocks.TryLearn(extent) && extent.IsPresent))
            return;
        var content = extent.IsPresent ? [] : Fetch(extent);
        if (!extent.IsPresent && content.IsEmpty)
            return;
        var left = extent.IsPresent ? inode.Sums.SumOf(extent.From, at)
            : VolumeHashes.OfBlocks(inode.Id, extent.From, content[..(int)(at - extent.From)]);
        var record = new CutRecord(extent.From, extent.Length, extent.Sum, (int)(at - extent.From), left);
        store.LogOf(inode)?.Cut(inode.Id, record);
        store.Extents.Cut(extent, at, left);
    }

    /// <summary>Logs the edited blocks without reference to their old content, if a replay would have to fetch that.
    /// </summary>
    bool TryLogWhole(Inode inode)
    {
        if (!(ExtentTable.Next(inode, _editor.From)?.From < _editor.To))
            return false;
        store.LogOf(inode)?.Zero(inode.Id, _editor.From, _editor.To);
        for (var at = 0; at < _editor.NewBlocks.Length; at += BlockEditor.RangeBytesMax)
        {
            var part = _editor.NewBlocks.Slice(at, Math.Min(BlockEditor.RangeBytesMax, _editor.NewBlocks.Length - at));
            store.LogOf(inode)?.Bytes(inode.Id, _editor.From + at, VolumeSnapshot.Zeros, part);
        }
        return true;
    }

    void CommitReplayed(Inode inode, long offset, int length)
    {
        foreach (var gap in ExtentTable.Absent(inode, offset, offset + length).Where(store.Gaps.IsOpen))
            _editor.New[(int)Math.Max(0, gap.From - offset)..(int)Math.Min(length, gap.To - offset)].Clear();
        if (_editor.Old.SequenceEqual(_editor.New))
            return;
        Cut(inode, _editor.From);
        Cut(inode, _editor.To);
        Commit(inode);
    }

    void Commit(Inode inode)
    {
        var replaced = ExtentTable.Overlapping(inode, _editor.From, _editor.To);
        foreach (var extent in replaced)
        {
            if (store.Gaps.IsOpen(extent))
                continue;
            Invariant.Require(_editor.From <= extent.From && extent.To <= _editor.To,
                "a write replaces only its own blocks");
            if (extent.IsPresent)
                store.Extents.Dissolve(extent);
            else
                Discard(extent);
        }
        store.SetContent(inode, _editor.Commit(store.ScanOf(inode)));
        if (replaced is [] || store.IsReplaying)
            return;
        LimitNeighbours(inode, _editor.From & -Extent.BytesMax);
        LimitEdits(inode, (int)(_editor.To - _editor.From));
    }

    void LimitEdits(Inode inode, int bytes)
    {
        if (bytes > SmallWriteBytesMax || ExtentTable.At(inode, _editor.To) is not { } rest)
            return;
        rest.EditedBytes += bytes;
        if (rest.EditedBytes > EditedBytesMax && rest.IsPresent && store.Blocks.TryLearn(rest))
            store.Extents.Dissolve(rest);
    }

    void LimitNeighbours(Inode inode, long from)
    {
        var neighbours = ExtentTable.Overlapping(inode, from, from + Extent.BytesMax);
        foreach (var extent in neighbours.Length > NeighboursMax ? neighbours : [])
        {
            if (extent.IsPresent && store.Blocks.TryLearn(extent))
                store.Extents.Dissolve(extent);
        }
    }

    /// <summary>It reads nothing, so it also works on damaged content.</summary>
    void ClearBlocks(Inode inode, long from, long to)
    {
        var (holes, hadFile) = (new List<(long From, long To)>(), inode.LocalBlocks > 0);
        foreach (var extent in Enumerable.Reverse(ExtentTable.Overlapping(inode, from, to)))
        {
            if (extent.From < from || extent.To > to)
                continue;
            if (extent.IsPresent)
                holes.Add((extent.From, extent.To));
            Discard(extent);
        }
        while (from < to && inode.Sums.Next(from) is { } start && start < to)
        {
            for (from = start; from < Math.Min(to, Extent.LimitAfter(start)) && inode.Sums[from] != 0; from += Block)
                Subtract(inode, from, ContentSum.OfBlock(inode.Sums[from]));
            inode.Sums.Clear(start, from);
            holes.Add((start, from));
        }
        if (hadFile && inode.LocalBlocks == 0)
            store.Content.Delete(inode.Id);
        else
            holes.ForEach(hole => store.Content.PunchHole(inode.Id, hole.From, (int)(hole.To - hole.From)));
    }

    /// <summary>Takes an extent and its content out of the file.</summary>
    void Discard(Extent extent)
    {
        if (extent.HasSums)
            extent.Inode.Sums.Clear(extent.From, extent.To);
        store.Extents.Remove(extent);
        Subtract(extent.Inode, extent.From, extent.Sum);
    }

    void Subtract(Inode inode, long offset, ContentSum sum)
    {
        store.ScanOf(inode)?.OnChanged(offset, default(ContentSum) - sum);
        store.SetContent(inode, inode.Content - sum);
    }
}
