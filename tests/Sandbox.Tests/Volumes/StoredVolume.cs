using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

/// <summary>A primary in memory with its history: the objects of its batches, a manifest, and the log after that.
/// </summary>
sealed class StoredVolume
{
    readonly RecordChunk _codec = new();
    readonly Random _random = new(1);

    public StoredVolume() => Store.Extents.Fetch = Fetch;

    public MemoryVolume Primary { get; } = new();

    public VolumeStore Store => Primary.Store;

    public Dictionary<string, byte[]> Objects { get; } = [];

    /// <summary>The chunks of the last manifest, and of the batches after it.</summary>
    public List<byte[]> History { get; } = [];

    public List<string> Fetched { get; } = [];

    public byte[] RandomBytes(int length)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }

    public Inode Add(string path, int size)
    {
        Primary.Tree.ReplaceFile(path.Split('/'), new MemoryStream(RandomBytes(size)));
        return Primary.Tree.Find(path.Split('/'))!;
    }

    /// <summary>Appends a batch.</summary>
    /// <param name="indexes">Whether its objects then become those of extents.</param>
    public void Commit(bool indexes = false)
    {
        Store.Settle();
        while (Store.Log!.Bytes > 0)
        {
            var (key, chunk) = ($"batch/{Objects.Count:d5}", _codec.Encode(Store.Log.DequeueCut().Span).ToArray());
            History.Add(Objects[key] = chunk);
            var writes = ObjectWrites.Decode(_codec, chunk, isKept: true)!;
            var source = new ExtentObject(key, 1) { Bytes = (chunk.Length, writes.RecordBytes) };
            var matcher = new ExtentMatcher(Store);
            foreach (var (inode, from, length) in indexes ? writes.Ranges() : [])
                matcher.Index(source, writes, inode, from, length);
        }
    }

    /// <summary>Appends a batch of differences without cuts, which only a copy without extents logs.</summary>
    /// <returns>That copy. The primary does not get the change.</returns>
    public MemoryVolume CommitWithoutCuts(Action<MemoryVolume> change)
    {
        var plain = new MemoryVolume();
        foreach (var (_, chunk) in Objects.Where(one => one.Key.StartsWith("batch/", StringComparison.Ordinal)))
            plain.Store.Replay(_codec.Decode(chunk).ToArray());
        change(plain);
        History.Add(_codec.Encode(plain.TakeBatch().Records).ToArray());
        return plain;
    }

    public void Snapshot(bool indexes = true)
    {
        Commit(indexes);
        var snapshot = new SharedSnapshot(Store, new(() => new MemoryStream()));
        var keys = new ChunkObjects($"data/{Objects.Count}/", 0, 0);
        foreach (var _ in snapshot.Steps(keys.Prefix).Where(_ => snapshot.IsFull))
            Close();
        Close();
        History.Clear();
        History.AddRange(snapshot.ManifestChunks(_codec).Select(static chunk => chunk.ToArray()));

        void Close()
        {
            Objects[keys.KeyOf(keys.Count)] = _codec.Encode(snapshot.Data.Written).ToArray();
            keys = keys with { Count = keys.Count + 1 };
            snapshot.CloseObject(storedBytes: 0);
        }
    }

    /// <summary>A new copy, which has replayed the history.</summary>
    public MemoryVolume Restore()
    {
        var copy = new MemoryVolume();
        copy.Store.Extents.Fetch = Fetch;
        Replay(records => copy.Store.Replay(records));
        return copy;
    }

    public void Replay(Action<byte[]> replay) => History.ForEach(chunk => replay(_codec.Decode(chunk).ToArray()));

    public ObjectWrites Fetch(string key)
    {
        Fetched.Add(key);
        var chunk = RebuildKey.Is(key) ? Rebuild(key) : Objects.GetValueOrDefault(key);
        return ObjectWrites.Decode(new(), chunk, isKept: true) ?? throw new UnreadableExtentException(key, true);
    }

    byte[] Rebuild(string key)
    {
        using var rebuilder = new RegionRebuilder(
            RebuildKey.Parse(key), stored => Task.FromResult<ReadOnlyMemory<byte>>(Objects[stored]));
        History.ForEach(chunk => Assert.True(rebuilder.WriteAsync(default, chunk).IsCompletedSuccessfully));
        return rebuilder.ToChunk().ToArray();
    }
}
