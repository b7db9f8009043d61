using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Sandbox;
using QuilActors.Sandbox.Volumes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Three simulated nodes with real stores, and what apps, tools and operators do with their volumes.</summary>
sealed class VolumeSite : IDisposable
{
    /// <summary>In memory if possible, since checkpoints are synced.</summary>
    readonly string _root = Path.Join(
        Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"quil-volumes-{Guid.NewGuid():N}");
    readonly Dictionary<string, StoreVolumeFile> _open = [];
    readonly List<string> _timeline = [];
    Func<SimInstance, Task> _request = _ => Task.CompletedTask;
    int _tools;

    public VolumeSite(ulong seed, bool hasBulk = false)
    {
        var apps = new SimApps();
        apps.Volumes.Replacement = (node, system) => new StoreVolumeFiles(
            $"{_root}/{node.Name}", system, _open, request => OnRequest?.Invoke(request) ?? Task.CompletedTask)
        { HasBulk = hasBulk };
        HasBulk = hasBulk;
        apps.Processes.Programs["serve"] = process => process.ServeAsync(async _ =>
        {
            await _request(process);
            return "";
        });
        Net = new(seed: seed, apps: apps);
        World.OnWarning = _timeline.Add;
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
    }

    public AppNetwork Net { get; }

    /// <summary>Whether the primaries store bulk objects.</summary>
    public bool HasBulk { get; }

    public World World => Net.World;

    /// <summary>Runs before each call to the extents of a node's copy.</summary>
    public Func<ExtentRequest, Task>? OnRequest { get; set; }

    public string Timeline => string.Join('\n', _timeline.TakeLast(40));

    public DatabaseStore Store => new(Net.Os(Via.Index), new SimAppObjects(() => Net.Os(Via.Index)), default);

    SimNode Via => World.Nodes.First(node => node.IsUp);

    public static StoreVolumeFile FileOf(SimInstance process) => (StoreVolumeFile)process.Spec.Volume!.Volume;

    public Bytes32 KeyOf(SimNode node) => Net.Ask<AppScope>(new GetAppScope(), node.Index).Self;

    public void Note(string step) => _timeline.Add($"{World.Now}: {step}");

    public Answer Call(Call call) => Net.Call(call, Via.Index);

    public void Await(Func<Task> work) => Net.Await(async () =>
    {
        await work();
        return true;
    });

    public void Until(string what, Func<bool> condition)
    {
        for (var second = 0; !condition(); second++, Net.Run(1))
            Assert.True(second < 200, $"timed out waiting for {what}");
    }

    /// <summary>Runs a repeatable operation in the app, until the gate has released its response.</summary>
    public SimInstance InApp(string app, Action<VolumeTree> operation)
    {
        (SimInstance? Process, Task Work) last = (null, Task.CompletedTask);
        _request = process => Task.WhenAny((last = (process, FileOf(process).UseAsync(operation))).Item2);
        Until($"an answer of {app}", () => Net.Await(() => Net.Apps.Processes.RequestAsync(Via, app)).IsOk
            && last.Work.Exception?.InnerException
                is not (Refusal or DatabaseException { Fault: not DatabaseFault.Damaged }));
        Await(() => last.Work);
        return last.Process!;
    }

    public RestorePlan Locate(string app, long? sequence = null)
        => Net.Await(() => Store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new(sequence))));

    public IReadOnlyList<AppObjectInfo> Objects(string prefix) => Net.Await(() => Store.ListAsync(prefix, ""));

    /// <summary>Restores a position without any working copy.</summary>
    public void WithTool(
        string app, long sequence, Action<StoreVolumeFile, TemporaryExtents> use, bool hasLease = true,
        RescueMode rescue = RescueMode.None)
    {
        var read = new HistoryRead(app, $"tool{++_tools}", From: 0);
        using var file = new StoreVolumeFile($"{_root}/{read.Reader}", isLogged: false, Via.System!);
        if (hasLease)
            Await(() => Store.RunAsync(DatabaseToolCalls.SetRead(read)));
        var extents = new TemporaryExtents(file) { RepackBytes = 1 << 20, Rescue = rescue };
        var plan = Locate(app, sequence);
        Await(() => extents.RestoreAsync(Store, plan, sequence));
        use(file, extents);
        if (hasLease)
            Await(() => Store.RunAsync(DatabaseToolCalls.SetRead(read with { From = null })));
        FileTree.Delete(file.Folder);
    }

    public void Replace(string app, TemporaryExtents extents)
        => Await(() => SnapshotContent.StoreAsync<DatabaseReplaced>(
            Store, app, import => extents.UploadAsync(Store, app, import), (import, stored)
                => DatabaseToolCalls.Replace(
                    new(app, import, stored.Image, stored.Objects) { Shared = stored.Shared })));

    public void Compact(string app, SnapshotRow? link = null)
    {
        var row = link ?? Locate(app).Database.SnapshotOf(ChunkObjects.None);
        WithTool(app, row.Position.Sequence, (_, extents) => Await(() => SnapshotContent.StoreAsync<DatabaseRow>(
            Store, app, import => extents.UploadAsync(Store, app, import),
            (import, stored) => DatabaseToolCalls.Compact(new(app, import, stored.Into(row))))));
    }

    public void Prune(string app)
    {
        Compact(app);
        Await(() => HistoryPruner.PruneAsync(Store, app, null));
    }

    /// <summary>Makes these nodes' disks so full for a moment that they cache nothing.</summary>
    public void Evict(IEnumerable<SimNode> nodes) => WhileTight(nodes, static () => { });

    public void WhileTight(Action work) => WhileTight(World.Nodes, work);

    public void WhileTight(IEnumerable<SimNode> nodes, Action work)
    {
        foreach (var node in nodes)
            Net.Apps.Volumes.SpareBytes[node] = 32 << 20;
        Net.Run(3);
        work();
        Net.Apps.Volumes.SpareBytes.Clear();
    }

    public void AwaitStandby(string app)
        => Until("a standby", () => AppCalls.ReadApp(Call(AppCalls.Get(app))).Plan?.Standby?.IsReady == true);

    /// <summary>The open copies beside the primary's.</summary>
    public List<StoreVolumeFile> StandbysOf(string app)
    {
        var primary = FileOf(InApp(app, _ => { }));
        return [.. _open.Values.Except([primary])
            .Where(one => !one.IsClosed && Path.GetFileName(one.Folder) == Path.GetFileName(primary.Folder))];
    }

    /// <summary>Those of a node's copies.</summary>
    public IEnumerable<string> FoldersOf(SimNode node)
        => _open.Keys.Where(one => Path.GetDirectoryName(one) == $"{_root}/{node.Name}").Order(StringComparer.Ordinal);

    /// <summary>Ends those copies without a checkpoint.</summary>
    public List<StoreVolumeFile> KillStandby(string app)
    {
        var others = StandbysOf(app);
        others.ForEach(static one => one.Dispose());
        others.ForEach(static one => new CheckpointFile(one.Folder).Delete());
        return others;
    }

    /// <summary>Does to the copies of a stopped node what encryption at rest does.</summary>
    public void DropCaches(SimNode node)
    {
        foreach (var folder in FoldersOf(node))
        {
            _open[folder].Dispose();
            if (!LastCopies.IsMarked(folder))
                new LocalCopy(folder, isLogged: false).DropCache(Via.System!.Scheduler.Now.ToUnixTimeSeconds());
        }
    }

    public void Dispose()
    {
        Net.Dispose();
        foreach (var file in _open.Values)
            file.Dispose();
        FileTree.Delete(_root);
    }
}
