using QuilActors.Sandbox.Volumes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class VolumeExtentTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-volume-").FullName;
    readonly Dictionary<string, ObjectWrites> _objects = [];
    readonly List<byte[]> _log = [];
    readonly MemoryVolume _primary = new(), _model = new();
    readonly RecordChunk _codec = new();
    readonly Random _random = new(1);

    public VolumeExtentTests() => _primary.Store.Extents.Fetch = key => _objects[key];

    public void Dispose() => FileTree.Delete(_folder);

    [Fact]
    public void A_manifest_and_its_log_restore_a_store_that_was_changed_indexed_and_evicted_meanwhile()
    {
        var absent = 0L;
        for (var round = 0; round < Tier.Count(fast: 10, all: 25, soak: 100); round++)
        {
            Change(15);
            var (start, restored) = (_log.Count, new MemoryVolume());
            var manifest = Snapshot(() => Change(_random.Next(8) / 6, mayLackCuts: false));
            restored.Store.Extents.Fetch = key => _objects[key];
            restored.Store.Extents.ShouldCache = _ => _random.Next(2) == 0;

            restored.Store.Replay([.. manifest, .. _log[start..].SelectMany(records => records)]);

            absent += Math.Min(restored.Store.Extents.AbsentBlocks, _primary.Store.Extents.AbsentBlocks);
            Assert.Equal(_model.Store.Settle(), restored.Store.Settle());
            Assert.Equal(MemoryVolume.Describe(_model.Tree), MemoryVolume.Describe(restored.Tree));
        }
        Assert.Equal(MemoryVolume.Describe(_model.Tree), MemoryVolume.Describe(_primary.Tree));
        Assert.NotEqual(0, absent);
    }

    [LinuxFact]
    public void A_killed_standby_with_extents_resumes_with_the_right_content_or_not_at_all()
    {
        var resumed = 0;
        for (var kill = 0; kill < Tier.Count(fast: 10, all: 20, soak: 100); kill++)
        {
            Change(10);
            var (standby, start) = (Open(), _log.Count);
            standby.Replay(Snapshot(() => { }));
            standby.Store.Extents.ShouldCache = _ => false;
            foreach (var extent in ExtentsOf(standby.Store).Where(_ => _random.Next(4) > 0))
                standby.Store.Extents.TryFill(extent, _objects[extent.Source.Key]);
            Assert.True(standby.TrySave(new(7, new(1, 2, standby.Settle().ToImage())) { Base = new(1, true, 1) }));
            Change(10);
            standby.Replay(_log[start]);

            if ((standby = Open()).Resume() is null)
                continue;
            resumed++;
            standby.Replay(_log[start]);
            ExtentsOf(standby.Store).FindAll(one => one.IsPresent).ForEach(one => Evict(standby.Store, one));
            Assert.Equal(_model.Store.Settle(), standby.Settle());
            Assert.Equal(MemoryVolume.Describe(_model.Tree), MemoryVolume.Describe(new(standby.Files)));
        }
        Assert.NotEqual(0, resumed);

        LocalCopy Open() => new(_folder, isLogged: true) { Fetch = key => _objects[key] };
    }

    [Fact]
    public void The_records_of_a_manifest_keep_their_bytes()
    {
        var (writer, source) = (new RecordWriter(), new ExtentObject("k", 3) { Bytes = (4, 5), IsLost = true });

        writer.Source(0, source);
        writer.Extent(new(new(2), 8_192, 4_096, new(1, 300), source), 0, isPresent: false);

        Assert.Equal("0800016B0304050100" + "0902020101AC020000", Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void The_write_window_follows_the_rate_until_output_waits()
    {
        var window = new RoundWindow();
        window.OnRound(2 << 20, TimeSpan.Zero, hasOutput: false);
        window.OnRound(2 << 20, TimeSpan.FromMilliseconds(10), hasOutput: false);
        Assert.Equal(RoundWindow.BytesMax, window.Bytes);

        window.OnRound(2 << 20, TimeSpan.FromMilliseconds(20), hasOutput: true);
        Assert.Equal(RoundWindow.BytesMin, window.Bytes);

        window.OnRound(2 << 20, TimeSpan.FromMinutes(1), hasOutput: false);
        Assert.Equal(RoundWindow.BytesMax, window.Bytes);
    }

    static List<Extent> ExtentsOf(VolumeStore store)
        => [.. store.Extents.Objects.Values.SelectMany(one => one.Extents)];

    /// <summary>Makes a batch, indexes it, and evicts some extents.</summary>
    void Change(int steps, bool mayLackCuts = true)
    {
        if (steps == 0)
            return;
        // The model has no extents, so its log has no cuts, as stored histories may.
        var (writer, follower) = _random.Next(3) > 0 || !mayLackCuts ? (_primary, _model) : (_model, _primary);
        for (var step = 0; step < steps; step++)
            writer.ChangeRandomly(_random);
        _log.Add(writer.TakeBatch().Records);
        follower.Store.Replay(_log[^1]);
        var (source, matcher) = (new ExtentObject($"batch{_log.Count}", _log.Count), new ExtentMatcher(_primary.Store));
        foreach (var (inode, from, length) in _log[^1] is [] ? [] : Store(source.Key, _log[^1]).Ranges())
            matcher.Index(source, _objects[source.Key], inode, from, length);
        ExtentsOf(_primary.Store).FindAll(one => one.IsPresent && _random.Next(3) == 0)
            .ForEach(one => Evict(_primary.Store, one));
    }

    void Evict(VolumeStore store, Extent extent)
    {
        Assert.True(_objects[extent.Source.Key].TryRead(extent, new byte[extent.Length]));
        store.Extents.Evict(extent);
    }

    ObjectWrites Store(string key, ReadOnlySpan<byte> records)
        => _objects[key] = ObjectWrites.Decode(_codec, _codec.Encode(records).ToArray(), isKept: true)!;

    byte[] Snapshot(Action betweenSteps)
    {
        var (snapshot, prefix) = (new SharedSnapshot(_primary.Store, new(() => new MemoryStream())), $"{_log.Count}/");
        foreach (var _ in snapshot.Steps(prefix))
            betweenSteps();
        Store(prefix + "0000", snapshot.Data.Written);
        snapshot.CloseObject(storedBytes: 0);
        return [.. snapshot.ManifestChunks(_codec).SelectMany(chunk => _codec.Decode(chunk.ToArray()).ToArray())];
    }
}
