namespace QuilActors.Sandbox.Volumes;

/// <summary>The extents of a store, and the moves of their content to and from the disk. Not thread-safe.</summary>
sealed class ExtentTable(IVolumeContent content)
{
    readonly Dictionary<string, ExtentObject> _objects = [];
    Extent? _buffered;
    long _uses;

    /// <summary>Reads an object, or throws <see cref="UnreadableExtentException"/>.</summary>
    public Func<string, ObjectWrites> Fetch { get; set; }
        = static key => throw new UnreadableExtentException(key, isDamage: false);

    /// <summary>Whether an extent should go to the disk when its object has been fetched.</summary>
    public Func<Extent, bool> ShouldCache { get; set; } = static _ => false;

    /// <summary>Looks elsewhere for an extent whose object is damaged, and reads it into a buffer.</summary>
    public Func<Extent, byte[], bool> TrySalvage { get; set; } = static (_, _) => false;

    /// <summary>The node's time at its last request, in seconds since 1970.</summary>
    public long Now { get; set; }

    /// <summary>Those that have extents.</summary>
    public IReadOnlyDictionary<string, ExtentObject> Objects => _objects;

    public long Count { get; private set; }

    public long PresentBlocks { get; private set; }

    public long AbsentBlocks { get; private set; }

    /// <inheritdoc cref="ExtentUsage.Damaged"/>
    public int Damaged { get; private set; }

    byte[] Buffer => field ??= new byte[Extent.BytesMax];

    /// <summary>The first extent that ends after an offset.</summary>
    public static Extent? Next(Inode inode, long offset) => inode.Extents?.ElementAtOrDefault(IndexOf(inode, offset));

    public static Extent[] Overlapping(Inode inode, long from, long to)
    {
        if (inode.Extents is not { } extents || from >= to)
            return [];
        var first = IndexOf(inode, from);
        var end = first;
        while (end < extents.Count && extents[end].From < to)
            end++;
        return end == first ? [] : [.. extents[first..end]];
    }

    public static Extent[] Absent(Inode inode, long from, long to)
        => inode.AbsentBlocks == 0 ? [] : Array.FindAll(Overlapping(inode, from, to), static one => !one.IsPresent);

    /// <summary>The absent extents of which a part remains if this range is cleared.</summary>
    public static Extent[] AbsentAtEdges(Inode inode, long from, long to)
        => Array.FindAll(Absent(inode, from, to), one => one.From < from || one.To > to);

    /// <summary>The instance that a new extent must name.</summary>
    public ExtentObject Intern(ExtentObject source) => _objects.GetValueOrDefault(source.Key, source);

    public void Add(Extent extent)
    {
        if (Next(extent.Inode, extent.From)?.From < extent.To)
            throw RecordReader.Malformed();
        (extent.Inode.Extents ??= new(1)).Insert(IndexOf(extent.Inode, extent.From), extent);
        if (_objects.TryAdd(extent.Source.Key, extent.Source))
            extent.Source.Used = ++_uses;
        extent.Source.Extents.Add(extent);
        Tally(extent, 1);
    }

    /// <summary>A present extent becomes dirty. For an absent one, the caller corrects the file's sum.</summary>
    public void Remove(Extent extent)
    {
        extent.Inode.Extents!.RemoveAt(IndexOf(extent.Inode, extent.From));
        extent.Source.Extents.Remove(extent);
        if (extent.Source.Extents.Count == 0)
            _objects.Remove(extent.Source.Key);
        Tally(extent, -1);
    }

    /// <summary>An absent extent stays unless <paramref name="withAbsent"/> is set and the range covers it.</summary>
    public void Remove(Inode inode, long from, long to, bool withAbsent = true)
    {
        var extents = Overlapping(inode, from, to);
        for (var index = extents.Length - 1; index >= 0; index--)
        {
            if (extents[index].IsPresent || (withAbsent && extents[index].From >= from && extents[index].To <= to))
                Remove(extents[index]);
        }
    }

    public void NoteUse(Inode inode, long offset) => Next(inode, offset)?.Source.Used = ++_uses;

    public void NoteDamage(ExtentObject source)
    {
        Damaged += source.IsLost ? 0 : 1;
        source.IsLost = true;
    }

    /// <summary>The verified content from its object, which is valid until the next call.</summary>
    public ReadOnlySpan<byte> Load(Extent extent)
    {
        if (_buffered == extent)
            return Buffer.AsSpan(0, extent.Length);
        try
        {
            var writes = Fetch(extent.Source.Key);
            extent.Source.Used = ++_uses;
            foreach (var other in ShouldCache(extent) ? extent.Source.Extents : [])
            {
                if (!other.IsPresent && ShouldCache(other) && TryBuffer(other, writes))
                    Fill(other, Buffer);
            }
            if (!TryBuffer(extent, writes))
                throw new UnreadableExtentException(extent.Source.Key, isDamage: true);
            extent.Source.VerifiedAt = Now;
        }
        catch (UnreadableExtentException unreadable) when (unreadable.IsDamage)
        {
            NoteDamage(extent.Source);
            if ((_buffered = TrySalvage(extent, Buffer) ? extent : null) is null)
                throw;
        }
        return Buffer.AsSpan(0, extent.Length);
    }

    public void MakePresent(Extent[] extents)
    {
        foreach (var extent in extents)
        {
            if (!extent.IsPresent)
                Fill(extent, Load(extent));
        }
    }

    /// <param name="blocks">They begin with its verified content.</param>
    public void Fill(Extent extent, ReadOnlySpan<byte> blocks)
    {
        if (extent.IsPresent)
            return;
        content.BeforeCacheChange();
        if (extent.Inode.LocalBlocks == 0)
            content.Create(extent.Inode.Id);
        foreach (var (start, end) in BlockEditor.DataRuns(blocks[..extent.Length]))
            content.Write(extent.Inode.Id, extent.From + start, blocks[start..end]);
        SetPresent(extent, true);
    }

    public void Evict(Extent extent)
    {
        Invariant.Require(extent is { IsPresent: true, IsVerified: true } && extent.Source.Extents.Contains(extent),
            "only an extent that was checked against its object is evicted");
        extent.IsVerified = false;
        content.BeforeCacheChange();
        SetPresent(extent, false);
        if (extent.Inode.LocalBlocks == 0)
            content.Delete(extent.Inode.Id);
        else
            content.PunchHole(extent.Inode.Id, extent.From, extent.Length);
    }

    /// <summary>It leaves the disk alone.</summary>
    public void SetPresent(Extent extent, bool isPresent)
    {
        Tally(extent, -1);
        extent.IsPresent = isPresent;
        Tally(extent, 1);
    }

    static int IndexOf(Inode inode, long offset)
    {
        var (low, high) = (0, inode.Extents!.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = inode.Extents[middle].To <= offset ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    bool TryBuffer(Extent extent, ObjectWrites writes)
    {
        if (_buffered != extent)
            _buffered = writes.TryRead(extent, Buffer.AsSpan(0, extent.Length)) ? extent : null;
        return _buffered == extent;
    }

    void Tally(Extent extent, int sign)
    {
        var absent = extent.IsPresent ? 0 : sign * extent.Sum.Blocks;
        Count += sign;
        PresentBlocks += (sign * extent.Sum.Blocks) - absent;
        AbsentBlocks += absent;
        extent.Inode.AbsentBlocks += absent;
    }
}
