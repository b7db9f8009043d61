namespace QuilActors.Sandbox.Volumes;

/// <summary>The state of a volume: names and attributes in memory, content behind a port, and a checksum of it all.
/// Each change is a record, which it either logs or replays. Not thread-safe.</summary>
sealed class VolumeStore
{
    /// <summary>A link's target and extended attributes count as one more file for each this many bytes, since they
    /// are kept in memory.</summary>
    const int TargetBytesPerFile = 256;

    /// <summary>Bounds the attributes that wait to be logged, which back-pressure does not see.</summary>
    const int TouchedMax = 1_024;

    const long IdMax = 1L << 62;

    static readonly InodeAttributes EmptyRoot = InodeAttributes.Folder with { Links = 2, IsPlaceholder = true };

    readonly Dictionary<long, Inode> _inodes = [];
    readonly HashSet<Inode> _touched = [];
    readonly RecordWriter _hashed = new();
    readonly BlockEditor _editor;

    /// <summary>The objects of the manifest or checkpoint that it was loaded from.</summary>
    readonly List<ExtentObject> _sources = [];
    long _blocks, _files, _orphanBlocks, _orphans;
    ulong _checksum;

    public VolumeStore(IVolumeContent content)
    {
        (Content, Extents, _editor, Root) = (content, new(content), new(content), GetOrAdd(Inode.RootId));
        Root.Attributes = EmptyRoot;
    }

    public IVolumeContent Content { get; }

    public ExtentTable Extents { get; }

    public ReplayGaps Gaps => field ??= new(this);

    public Inode Root { get; }

    public IReadOnlyCollection<Inode> Inodes => _inodes.Values;

    /// <summary>Receives the records of changes; null if nobody needs them.</summary>
    public RecordQueue? Log { get; set; }

    /// <summary>The file that a snapshot is reading.</summary>
    public ContentScan? Scan { get; set; }

    /// <summary>Inode numbers are never reused.</summary>
    public long LastId { get; private set; }

    /// <summary>What counts towards the limits, which includes deleted files that are still open.</summary>
    public (long Blocks, long Files) Used => (_blocks + _orphanBlocks, _files + _orphans);

    /// <summary>What the content and the log take on the local disk.</summary>
    public long DiskBytes => LocalBytes + (Log?.SpilledBytes ?? 0);

    public long LocalBytes => (StoredBlocks - Extents.AbsentBlocks) * VolumeState.BlockBytes;

    long StoredBlocks { get; set; }

    byte[] RehashBuffer => field ??= new byte[ContentScan.StepBytes];

    public static int ExtraFilesOf(string target) => target.Length / TargetBytesPerFile;

    public Inode? Find(long id) => _inodes.GetValueOrDefault(id);

    public Inode? Find(Inode directory, string name)
        => name.Length > ByteNames.NameBytesMax ? null : Find(directory.Entries?.Find(name) ?? 0);

    public Inode Add() => GetOrAdd(LastId + 1);

    /// <summary>Logs the attributes that have changed, once each. The log then leads to the result.</summary>
    public VolumeState Settle()
    {
        foreach (var inode in _touched)
        {
            Log?.Next().Attributes(inode.Id, inode.Attributes);
            _hashed.Reset();
            _hashed.AllAttributes(inode.Id, inode.Attributes);
            var hash = inode == Root && inode.Attributes == EmptyRoot ? 0 : VolumeHashes.OfAttributes(_hashed.Written);
            _checksum ^= inode.AttributesHash ^ hash;
            inode.AttributesHash = hash;
        }
        _touched.Clear();
        return new(_blocks * VolumeState.BlockBytes, _files, _checksum);
    }

    public void SetAttributes(Inode inode, in InodeAttributes attributes)
    {
        if (attributes.Extended != inode.Attributes.Extended)
            LogOf(inode)?.Extended(inode.Id, attributes.Extended);
        Count(inode, -1);
        inode.Attributes = attributes;
        Count(inode, 1);
        if (!inode.IsOrphan && _touched.Add(inode) && _touched.Count == TouchedMax)
            Settle();
    }

    /// <param name="inode">Null deletes the name.</param>
    public void SetEntry(Inode directory, string name, Inode? inode)
    {
        var id = inode?.Id ?? 0;
        Log?.Next().Entry(directory.Id, name, id);
        var previous = (directory.Entries ??= new()).Set(name, id);
        _checksum ^= VolumeHashes.OfEntry(directory.Id, name, previous) ^ VolumeHashes.OfEntry(directory.Id, name, id);
        _files += Math.Sign(id) - Math.Sign(previous);
        inode?.Parent = directory.Id;
    }

    /// <summary>Whether a snapshot has read only a part of the range, which therefore cannot become an extent.
    /// </summary>
    public bool IsScanWithin(Inode inode, long from, long to) => ScanOf(inode)?.Divides(from, to) == true;

    /// <summary>This and all changes of content fetch the absent extents that they need.</summary>
    /// <exception cref="UnreadableExtentException">One cannot be fetched.</exception>
    public void Read(Inode inode, long offset, Span<byte> bytes)
    {
        ReadLocal(inode, offset, bytes);
        foreach (var extent in ExtentTable.Absent(inode, offset, offset + bytes.Length))
        {
            var (from, to) = (Math.Max(offset, extent.From), Math.Min(offset + bytes.Length, extent.To));
            Extents.Load(extent).Slice((int)(from - extent.From), (int)(to - from))
                .CopyTo(bytes[(int)(from - offset)..]);
        }
    }

    /// <summary>Has zeros in the place of absent extents.</summary>
    public void ReadLocal(Inode inode, long offset, Span<byte> bytes)
    {
        if (inode.LocalBlocks == 0)
            bytes.Clear();
        else
            Content.Read(inode.Id, offset, bytes);
    }

    /// <returns>False, without any change, if that needs more new blocks than are spare.</returns>
    public bool TryWrite(Inode inode, long offset, ReadOnlySpan<byte> data, long spareBlocks)
    {
        Extents.MakePresent(ExtentTable.Absent(inode, offset, offset + data.Length));
        _editor.Load(inode, offset, data.Length);
        if (_editor.Old.SequenceEqual(data))
            return true;
        data.CopyTo(_editor.New);
        if (_editor.CountGrowth() > spareBlocks)
            return false;
        LogOf(inode)?.Bytes(inode.Id, offset, _editor.Old, data);
        Commit(inode);
        return true;
    }

    public void Zero(Inode inode, long from, long to)
    {
        Extents.MakePresent(ExtentTable.AbsentAtEdges(inode, from, to));
        LogOf(inode)?.Zero(inode.Id, from, to);
        Clear(inode, from, to);
    }

    /// <returns>The new extent of that range.</returns>
    public Extent ReplaceAbsent(Extent extent, ContentSum sum, ExtentObject source)
    {
        var next = new Extent(extent.Inode, extent.From, extent.Length, sum, source);
        Extents.Remove(extent);
        Extents.Add(next);
        SetContent(extent.Inode, extent.Inode.Content - extent.Sum + sum);
        return next;
    }

    /// <summary>Removes an inode from the replicated state. It stays usable until the kernel forgets it.</summary>
    public void Drop(Inode inode)
    {
        foreach (var entry in inode.Entries?.ToArray() ?? [])
            SetEntry(inode, entry.Name, null);
        Log?.Next().Drop(inode.Id);
        _touched.Remove(inode);
        Count(inode, -1);
        inode.IsOrphan = true;
        Count(inode, 1);
        Forget(inode, 0);
    }

    public void Forget(Inode inode, long lookups)
    {
        inode.Lookups -= lookups;
        if (inode.Lookups > 0 || !inode.IsOrphan)
            return;
        Empty(inode);
        Count(inode, -1);
        _inodes.Remove(inode.Id);
    }

    /// <summary>Applies records without logging them.</summary>
    /// <exception cref="InvalidDataException">They are malformed.</exception>
    public void Replay(ReadOnlySpan<byte> records, bool isCheckpoint = false)
    {
        var log = Log;
        Log = null;
        try
        {
            for (var reader = new RecordReader(records); reader.HasMore;)
                ReplayNext(ref reader, isCheckpoint);
        }
        finally
        {
            Settle();
            Log = log;
        }
    }

    void ReplayNext(ref RecordReader reader, bool isCheckpoint)
    {
        var kind = reader.Kind();
        if (kind == RecordKind.Source)
        {
            _sources.Add(reader.Number() == _sources.Count ? reader.Source() : throw RecordReader.Malformed());
            return;
        }
        var inode = ReadInode(ref reader) ?? throw RecordReader.Malformed();
        if (inode.NeedsRehash && kind is RecordKind.Bytes or RecordKind.Zero)
            Rehash(inode);
        switch (kind)
        {
            case RecordKind.Bytes:
                ReplayWrite(inode, ref reader);
                break;
            case RecordKind.Zero:
                var (start, end) = (reader.UpTo(BlockEditor.SizeMax), reader.UpTo(BlockEditor.SizeMax));
                Gaps.Prepare(ExtentTable.AbsentAtEdges(inode, start, end));
                Clear(inode, start, end);
                break;
            case RecordKind.Entry:
                var child = ReadInode(ref reader);
                SetEntry(inode, reader.Name(ByteNames.NameBytesMax), child);
                break;
            case RecordKind.Attributes:
                SetAttributes(inode, reader.Attributes() with { Extended = inode.Attributes.Extended });
                break;
            case RecordKind.Extended:
                var all = ExtendedAttributes.Unpack(reader.Name(ExtendedAttributes.BytesMax));
                SetAttributes(inode, inode.Attributes with { Extended = ExtendedAttributes.Pack(all)! });
                break;
            case RecordKind.Drop when inode != Root:
                Drop(inode);
                break;
            case RecordKind.Sum when isCheckpoint:
                SetContent(inode, reader.Sum());
                break;
            case RecordKind.Extent:
                var (from, length, sum, source, isPresent) = reader.Extent(_sources.Count);
                Extents.Add(new(inode, from, length, sum, _sources[source]) { IsPresent = isPresent && isCheckpoint });
                SetContent(inode, inode.Content + sum);
                break;
            default:
                throw RecordReader.Malformed();
        }
    }

    /// <summary>A record may name an inode before its attributes come, or one that a later record drops.</summary>
    Inode? ReadInode(ref RecordReader reader) => reader.UpTo(IdMax) is > 0 and var id ? GetOrAdd(id) : null;

    Inode GetOrAdd(long id)
    {
        LastId = Math.Max(LastId, id);
        return Find(id) ?? (_inodes[id] = new(id));
    }

    /// <summary>An interrupted replay may have changed present extents, and replaced absent ones.</summary>
    void Rehash(Inode inode)
    {
        var absent = default(ContentSum);
        foreach (var extent in Enumerable.Reverse(ExtentTable.Overlapping(inode, 0, long.MaxValue)))
        {
            if (extent.IsPresent)
                Extents.Remove(extent);
            else if (Content.Has(inode.Id))
                Content.PunchHole(inode.Id, extent.From, extent.Length);
            absent += extent.IsPresent ? default : extent.Sum;
        }
        var scan = new ContentScan(Content, inode, BlockEditor.SizeMax);
        for (var hasMore = Content.Has(inode.Id); hasMore;)
            hasMore = !scan.Read(RehashBuffer).IsEmpty;
        inode.NeedsRehash = false;
        if (scan.Sum.Blocks == 0)
            Content.Delete(inode.Id);
        SetContent(inode, scan.Sum + absent);
    }

    RecordWriter? LogOf(Inode inode) => inode.IsOrphan ? null : Log?.Next();

    ContentScan? ScanOf(Inode inode) => Scan?.Inode == inode ? Scan : null;

    void ReplayWrite(Inode inode, ref RecordReader reader)
    {
        var (offset, length) = (reader.UpTo(BlockEditor.SizeMax), (int)reader.UpTo(BlockEditor.RangeBytesMax));
        Gaps.Prepare(ExtentTable.Absent(inode, offset, offset + length));
        _editor.Load(inode, offset, length);
        reader.Runs(length, _editor.New, 0);
        foreach (var gap in ExtentTable.Absent(inode, offset, offset + length))
            _editor.New[(int)Math.Max(0, gap.From - offset)..(int)Math.Min(length, gap.To - offset)].Clear();
        Commit(inode);
    }

    void Clear(Inode inode, long from, long to)
    {
        if (from == 0 && to == BlockEditor.SizeMax)
            Empty(inode);
        foreach (var extent in ExtentTable.Absent(inode, from, to).Except(ExtentTable.AbsentAtEdges(inode, from, to)))
        {
            ScanOf(inode)?.OnChanged(extent.From, default(ContentSum) - extent.Sum);
            SetContent(inode, inode.Content - extent.Sum);
        }
        Extents.Remove(inode, from, to);
        while (inode.LocalBlocks > 0 && Content.NextData(inode.Id, from) is { } data && data < to)
        {
            from = Math.Min(to, data + ContentScan.StepBytes);
            _editor.Load(inode, data, (int)(from - data));
            _editor.New.Clear();
            Commit(inode);
        }
    }

    void Commit(Inode inode)
    {
        if (inode.Extents is not null && !_editor.Old.SequenceEqual(_editor.New))
            Extents.Remove(inode, _editor.Offset, _editor.Offset + _editor.New.Length, withAbsent: false);
        SetContent(inode, _editor.Commit(ScanOf(inode)));
    }

    void Empty(Inode inode)
    {
        if (inode.LocalBlocks > 0)
            Content.Delete(inode.Id);
        Extents.Remove(inode, 0, long.MaxValue);
        ScanOf(inode)?.OnEmptied();
        SetContent(inode, default);
    }

    void SetContent(Inode inode, ContentSum sum)
    {
        Count(inode, -1);
        inode.Content = sum;
        Count(inode, 1);
    }

    /// <summary>Adds an inode to the totals, or subtracts it.</summary>
    void Count(Inode inode, int sign)
    {
        StoredBlocks += sign * inode.Content.Blocks;
        if (inode.IsOrphan)
        {
            _orphanBlocks += sign * inode.ChargedBlocks;
            _orphans += sign * (1 + ExtraFilesOf(inode.Attributes.Extended));
            return;
        }
        _blocks += sign * inode.ChargedBlocks;
        _files += sign * (ExtraFilesOf(inode.Attributes.Target) + ExtraFilesOf(inode.Attributes.Extended));
        _checksum ^= inode.AttributesHash ^ inode.Content.Hash;
    }
}
