namespace QuilActors.Sandbox.Volumes;

enum BlockRead
{
    Intact,

    /// <summary>Some blocks were wrong, and are now absent extents.</summary>
    Damaged,
    WouldWait,
}

/// <summary>The only reader of a store's content files. It compares each block with its hash, since a wrong byte that
/// reached the app or a write would be replicated, and would leave a checksum in the log that no replay can reach. A
/// wrong block becomes an absent extent, and is then fetched like any other. Not thread-safe.</summary>
sealed class CheckedBlocks(VolumeStore store)
{
    const int Block = VolumeState.BlockBytes;

    /// <summary>Each costs a reading of the log. With more, a restore is cheaper, and moves the app off this disk.
    /// </summary>
    const int RebuildsMax = 256;

    int _rebuilds;

    /// <summary>Is called for each place at which the disk has returned wrong bytes.</summary>
    public Action? OnFault { get; set; }

    /// <summary>Set while the files may have changes of an interrupted replay. The next replay then takes a changed
    /// extent as it is, and the checksum at the end of the log decides.</summary>
    public bool MayBeAhead { get; set; }

    byte[] Buffer => field ??= new byte[Extent.BytesMax];

    /// <summary>Reads whole blocks. Those of absent extents, also of new ones, are zeros.</summary>
    /// <param name="waits">Otherwise it reads only from the page cache.</param>
    public BlockRead Read(Inode inode, long from, Span<byte> blocks, bool waits = true)
    {
        var (to, result) = (from + blocks.Length, BlockRead.Intact);
        foreach (var extent in ExtentTable.Overlapping(inode, from, to))
        {
            if (extent.LacksSums && !waits)
                return BlockRead.WouldWait;
            result = TryLearn(extent) ? result : BlockRead.Damaged;
        }
        if (!(inode.Sums.Next(from) < to))
            blocks.Clear();
        else if (!TryReadFile(inode, from, blocks, waits))
            return BlockRead.WouldWait;
        else if (FindWrong(inode, from, blocks) is { } wrong)
            result = Withdraw(inode, wrong);
        return result;
    }

    /// <summary>Gives the blocks of a present extent their hashes, unless they have them.</summary>
    /// <returns>False if it did not have its sum, and is now absent or gone.</returns>
    public bool TryLearn(Extent extent)
    {
        if (!extent.LacksSums)
            return true;
        var (inode, blocks) = (extent.Inode, Buffer.AsMemory(0, extent.Length));
        Span<ulong> hashes = stackalloc ulong[extent.Length / Block];
        TryReadFile(inode, extent.From, blocks.Span, waits: true);
        var found = VolumeHashes.OfBlocks(inode.Id, extent.From, blocks.Span, hashes);
        if (found != extent.Sum && !(MayBeAhead && store.IsReplaying))
        {
            OnDamage(inode);
            store.Extents.MakeAbsent(extent);
            return false;
        }
        store.Extents.SetSums(extent, hashes);
        if (found == extent.Sum)
            return true;
        store.Extents.Dissolve(extent);
        store.SetContent(inode, inode.Content - extent.Sum + found);
        return false;
    }

    /// <summary>Hashes the dirty blocks of a file that a checkpoint describes.</summary>
    /// <returns>The sum of the file, if its extents are intact.</returns>
    public ContentSum Survey(Inode inode, bool hasFile)
    {
        var (sum, from) = (default(ContentSum), 0L);
        foreach (var extent in inode.Extents ?? [])
        {
            sum += Survey(inode, from, hasFile ? extent.From : 0) + extent.Sum;
            from = extent.To;
        }
        return sum + Survey(inode, from, hasFile ? BlockEditor.SizeMax : 0);
    }

    /// <summary>Clears the blocks that are wrong, and those that have no hash.</summary>
    static List<long>? FindWrong(Inode inode, long from, Span<byte> blocks)
    {
        List<long>? wrong = null;
        for (var at = 0; at < blocks.Length; at += Block)
        {
            var expected = inode.Sums[from + at];
            if (expected != 0 && VolumeHashes.OfBlock(inode.Id, from + at, blocks.Slice(at, Block)) == expected)
                continue;
            blocks.Slice(at, Block).Clear();
            if (expected != 0)
                (wrong ??= []).Add(from + at);
        }
        return wrong;
    }

    ContentSum Survey(Inode inode, long from, long to)
    {
        var sum = default(ContentSum);
        Span<ulong> hashes = stackalloc ulong[ContentScan.StepBytes / Block];
        while (from < to && store.Content.NextData(inode.Id, from) is { } data && data < to)
        {
            from = data & -Block;
            // Most files are small, and their last step is short.
            var end = Math.Max(from + Block, BlockEditor.BlocksOf(inode.Attributes.Size) * Block);
            var blocks = Buffer.AsSpan(0, (int)Math.Min(ContentScan.StepBytes, Math.Min(to, end) - from));
            store.Content.Read(inode.Id, from, blocks);
            sum += VolumeHashes.OfBlocks(inode.Id, from, blocks, hashes);
            inode.Sums.Set(from, hashes[..(blocks.Length / Block)]);
            from += blocks.Length;
        }
        return sum;
    }

    /// <summary>A file or a sector that cannot be read gives zeros, which then fail their hashes.</summary>
    bool TryReadFile(Inode inode, long from, Span<byte> blocks, bool waits)
    {
        try
        {
            if (!waits)
                return store.Content.TryReadCached(inode.Id, from, blocks);
            store.Content.Read(inode.Id, from, blocks);
        }
        catch (IOException)
        {
            blocks.Clear();
        }
        return true;
    }

    /// <summary>It also checks the blocks nearby, since one reading of the log rebuilds them all.</summary>
    BlockRead Withdraw(Inode inode, List<long> wrong)
    {
        foreach (var region in wrong.Select(RebuildKey.RegionOf).Distinct().ToList())
        {
            for (var from = region; from < region + RebuildKey.RegionBytes; from += Buffer.Length)
            {
                if (inode.Sums.Next(from) < from + Buffer.Length && TryReadFile(inode, from, Buffer, waits: true))
                    wrong.AddRange(FindWrong(inode, from, Buffer) ?? []);
            }
        }
        OnDamage(inode);
        foreach (var region in wrong.Distinct().Order().GroupBy(RebuildKey.RegionOf))
        {
            ExtentObject? rebuilt = null;
            foreach (var at in region.Where(at => inode.Sums[at] != 0))
            {
                if (ExtentTable.At(inode, at) is not { } extent)
                {
                    extent = new(inode, at, Block, inode.Sums.SumOf(at, at + Block), rebuilt ??= Rebuild(inode, at));
                    store.Extents.AddPresent(extent);
                }
                store.Extents.MakeAbsent(extent);
            }
        }
        return BlockRead.Damaged;
    }

    /// <summary>The next round takes the last change of these blocks, and has committed it when another begins.
    /// </summary>
    ExtentObject Rebuild(Inode inode, long offset) => ++_rebuilds > RebuildsMax
        ? throw new WrongBytesException()
        : new(new RebuildKey(inode.Id, RebuildKey.RegionOf(offset)).Format(_rebuilds), sequence: long.MaxValue)
        {
            IsChecked = true,
            ReadyAtRound = store.Extents.Rounds + 2,
        };

    void OnDamage(Inode inode)
    {
        OnFault?.Invoke();
        store.Content.BeforeCacheChange();
        if (!store.Content.Has(inode.Id))
            store.Content.Create(inode.Id);
    }
}
