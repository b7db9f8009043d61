namespace QuilActors.Sandbox.Volumes;

/// <summary>Makes the object of a <see cref="RebuildKey"/>: it replays a history for one region of one file, in memory.
/// That repairs dirty blocks while the app runs, where a restore would stop it. The helper verifies the result.
/// </summary>
/// <param name="fetch">Reads a stored object.</param>
sealed class RegionRebuilder(RebuildKey region, Func<string, Task<ReadOnlyMemory<byte>>> fetch) : IPageWriter
{
    readonly byte[] _content = new byte[RebuildKey.RegionBytes];
    readonly List<string> _sources = [];
    readonly RecordChunk _codec = new();

    /// <summary>It sees only a part of the volume, so it takes the log's word for the whole.</summary>
    public DatabaseImage Image { get; private set; }

    public async Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk)
    {
        Image = image;
        foreach (var extents in (chunk.IsEmpty ? [] : Apply(chunk.Span)).GroupBy(one => _sources[one.Source]))
        {
            if (await TryFetchAsync(extents.Key) is not { } writes)
                continue;
            foreach (var extent in extents)
                writes.Read(region.Inode, extent.From, Within(extent.From, extent.From + extent.Length));
        }
    }

    public ReadOnlyMemory<byte> ToChunk()
    {
        var records = new RecordWriter();
        for (var at = 0; at < _content.Length; at += Extent.BytesMax)
            records.Bytes(region.Inode, region.From + at, VolumeSnapshot.Zeros, _content.AsSpan(at, Extent.BytesMax));
        return _codec.Encode(records.Written).ToArray();
    }

    public void Dispose()
    {
    }

    /// <returns>The extents of a manifest that lie in the region.</returns>
    List<ExtentRecord> Apply(ReadOnlySpan<byte> chunk)
    {
        var extents = new List<ExtentRecord>();
        for (var reader = new RecordReader(_codec.Decode(chunk)); reader.HasMore;)
        {
            var (kind, inode) = (reader.Kind(), reader.Number());
            // The replay has begun again, perhaps at a newer manifest.
            if (kind == RecordKind.Source && inode == 0)
            {
                _sources.Clear();
                Array.Clear(_content);
            }
            if (kind == RecordKind.Source)
                _sources.Add(reader.Source().Key);
            else if (kind == RecordKind.Extent)
                AddIfWithin(inode, reader.Extent(_sources.Count));
            else if (kind == RecordKind.Bytes)
                ApplyWrite(inode, ref reader);
            else if (kind == RecordKind.Zero && inode == region.Inode)
                Within(reader.Number(), reader.Number()).Clear();
            else
                reader.Skip(kind);
        }
        return extents;

        void AddIfWithin(long inode, ExtentRecord extent)
        {
            if (inode == region.Inode && RebuildKey.RegionOf(extent.From) == region.From)
                extents.Add(extent);
        }
    }

    void ApplyWrite(long inode, ref RecordReader reader)
    {
        var (offset, length) = (reader.UpTo(BlockEditor.SizeMax), (int)reader.UpTo(BlockEditor.RangeBytesMax));
        if (inode == region.Inode && !Within(offset, offset + length).IsEmpty)
            reader.Runs(length, _content, (int)(offset - region.From));
        else
            reader.Runs(length, [], 0);
    }

    Span<byte> Within(long from, long to)
    {
        var start = (int)Math.Clamp(from - region.From, 0, _content.Length);
        return _content.AsSpan(start..(int)Math.Clamp(to - region.From, start, _content.Length));
    }

    /// <summary>The damaged blocks may not depend on a lost object.</summary>
    async Task<ObjectWrites?> TryFetchAsync(string key)
    {
        try
        {
            return ObjectWrites.Decode(_codec, (await fetch(key)).Span, isKept: false);
        }
        catch (DatabaseException lost) when (lost is { Fault: DatabaseFault.Damaged, MayBeTemporary: false })
        {
            return null;
        }
    }
}
