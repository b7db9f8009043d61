namespace QuilActors.Sandbox.Volumes;

/// <summary>A fuzzy snapshot like <see cref="VolumeSnapshot"/>, which copies only the dirty content, so that unchanged
/// files are not stored again. Its manifest has the objects, and then the names, attributes and extents.</summary>
/// <param name="manifest">Keeps the latter until all objects are known.</param>
sealed class SharedSnapshot(VolumeStore store, RecordQueue manifest)
{
    const int LostNamesMax = 10;

    /// <summary>The log assigns whatever is added later, so a bulk write is not stored twice.</summary>
    readonly (Inode Inode, long Size)[] _inodes = [.. store.Inodes.Select(static one => (one, one.Attributes.Size))];
    readonly OrderedDictionary<string, ExtentObject> _objects = [];
    readonly HashSet<Inode> _lost = [];
    ExtentObject? _open;
    long _nextBytes;
    int _closed;
    bool _hasSmallFile, _hasUnrepaired;

    /// <summary>The records of the next new object.</summary>
    public RecordWriter Data { get; } = new();

    /// <summary>Whether <see cref="Data"/> must become an object before the next step.</summary>
    public bool IsFull => Data.IsFull || (_hasSmallFile && Data.Written.Length + _nextBytes > ChunkCutter.SmallBytes);

    /// <summary>Each step adds at most one extent. Small files come first, and get small objects.</summary>
    /// <exception cref="Refusal">Some dirty blocks are damaged. It has found all, so that one repair suffices.
    /// </exception>
    public IEnumerable<UpcomingRead?> Steps(string dataPrefix)
    {
        var (keys, buffer) = (new ChunkObjects(dataPrefix, 0, 0), new byte[Extent.BytesMax]);
        VolumeSnapshot.WriteLastId(store, manifest.Next());
        var inodes = _inodes.Where(static one => IsSmall(one.Size)).Concat(_inodes.Where(one => !IsSmall(one.Size)));
        foreach (var (inode, size) in inodes.Where(static one => !one.Inode.IsOrphan))
        {
            foreach (var step in VolumeSnapshot.Describe(inode, manifest.Next))
                yield return step;
            var scan = store.Scan = new(store.Blocks, inode, inode.Attributes.Size);
            while (HasContent(inode) && scan.NextBytes > 0)
            {
                var isDirty = ExtentTable.Next(inode, scan.Position)?.From != scan.Position;
                _nextBytes = isDirty ? size - scan.Position : 0;
                yield return isDirty ? new(inode.Id, scan.Position, scan.NextBytes) : null;
                if (HasContent(inode) && ReadNext(scan, size, keys, buffer) is { } extent)
                    Add(extent);
            }
            store.Scan = null;
            if (HasContent(inode))
                scan.RequireComplete();
        }
        if (_hasUnrepaired)
            throw new Refusal(Refusal.Failed, UnreadableExtentException.WrongBytes);

        static bool HasContent(Inode inode) => inode is { IsOrphan: false, Content.Blocks: > 0 };
    }

    /// <summary>Call this when <see cref="Data"/> has become a chunk.</summary>
    public void CloseObject(int storedBytes)
    {
        _open?.Bytes = (storedBytes, Data.Written.Length);
        (_open, _closed, _hasSmallFile) = (null, _closed + 1, false);
        Data.Reset();
    }

    public IEnumerable<ReadOnlyMemory<byte>> ManifestChunks(RecordChunk encoder)
    {
        foreach (var some in _objects.Values.Index().Chunk(ObjectList.ChunkEntries))
        {
            Array.ForEach(some, one => Data.Source(one.Index, one.Item));
            yield return encoder.Encode(Data.Written);
            Data.Reset();
        }
        while (manifest.Bytes > 0)
            yield return encoder.Encode(manifest.Dequeue());
    }

    public IEnumerable<ReadOnlyMemory<byte>> ListChunks() => _objects.Values
        .Select(static one => new ListedObject(one.Key, one.Bytes.Stored, one.IsLost)).Chunk(ObjectList.ChunkEntries)
        .Select(static some => (ReadOnlyMemory<byte>)ObjectList.EncodePlain(some));

    /// <inheritdoc cref="SharedContent.LostFiles"/>
    public string? NameLostFiles(VolumeTree tree)
        => tree.Name(_lost, LostNamesMax) is { Paths: [_, ..] } named ? named.ToString() : null;

    static bool IsSmall(long size) => size <= ChunkCutter.SmallBytes;

    Extent? ReadNext(ContentScan scan, long size, ChunkObjects keys, byte[] buffer)
    {
        var next = ExtentTable.Next(scan.Inode, scan.Position);
        if (next?.From == scan.Position)
        {
            scan.Skip(next);
            return next.From < size ? next : null;
        }
        var before = scan.Sum;
        var blocks = scan.Read(buffer, next?.From ?? long.MaxValue);
        var (from, sum) = (scan.Position - blocks.Length, scan.Sum - before);
        if (sum.Blocks == 0 || from >= size)
            return null;
        Data.Bytes(scan.Inode.Id, from, VolumeSnapshot.Zeros, blocks);
        _hasSmallFile |= IsSmall(size);
        // It is read back before the manifest counts.
        _open ??= new(keys.KeyOf(_closed), sequence: 0) { VerifiedAt = store.Extents.Now };
        return new(scan.Inode, from, blocks.Length, sum, _open);
    }

    void Add(Extent extent)
    {
        _objects.TryAdd(extent.Source.Key, extent.Source, out var number);
        manifest.Next().Extent(extent, number, isPresent: false);
        _hasUnrepaired |= extent.Source.IsRebuild;
        if (extent.Source.IsLost)
            _lost.Add(extent.Inode);
    }
}
