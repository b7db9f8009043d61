using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>One app on three members, whose disks have 100 MiB.</summary>
[Trait("speed", "slow")]
public sealed class HistoryRoomTests : IDisposable
{
    const string App = "shop";

    readonly VolumeSite _site = new(seed: 1);
    readonly Random _random = new(1);

    AppNetwork Net => _site.Net;

    long[] CachedMiB
        => [.. Net.Ask<AppScope>(new GetAppScope()).Ports.Disks.Select(static one => one.CacheBytes >> 20).Order()];

    public void Dispose() => _site.Dispose();

    [LinuxFact]
    public void All_copies_index_and_evict_when_the_headroom_is_short()
    {
        Deploy(historyBytes: null);
        Put("first");
        _site.Prune(App);
        LeaveFree(90);
        _site.Until("the report of both caches", () => CachedMiB is [0, 3, 3]);
        Put("second");

        LeaveFree(30);

        _site.Until("the eviction", () => CachedMiB is [0, 0, <= 1]);
        var usage = VolumeSite.FileOf(_site.InApp(App, _ => { })).Extents!.Usage;
        Assert.InRange(usage.CachedBytes + usage.DirtyBytes, 0, 1 << 20);
    }

    [LinuxFact]
    public void The_closed_copies_of_a_disabled_app_give_way()
    {
        Deploy(historyBytes: null);
        Put("first");
        _site.Prune(App);
        LeaveFree(90);
        Net.Run(20);
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        Net.Run(60);
        Assert.Equal([0, 3, 3], CachedMiB);

        LeaveFree(30);

        _site.Until("the eviction", () => CachedMiB is [0, 0, 0]);
    }

    [LinuxFact]
    public void Every_member_warns_of_a_history_that_its_limit_has_shortened_until_it_is_pruned()
    {
        Deploy(historyBytes: 1 << 20);
        // Snapshots come sooner then.
        foreach (var node in Net.World.Nodes)
            Net.Apps.Volumes.SpareBytes[node] = 8 << 20;
        for (var count = 0; count < 4; count++)
            Put("photo");

        _site.Until("the warning", () => Net.World.Nodes.All(node => IssuesAt(node.Index) != ""));
        Assert.Matches("history of shop reaches back only to 20.*size limit; raise limits.history", IssuesAt(0));

        Put("note");
        _site.Prune(App);
        _site.Until("its end", () => Net.World.Nodes.All(node => IssuesAt(node.Index) == ""));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_copy_of_a_disabled_database_gives_way_unless_its_history_is_unreadable(bool isDamaged)
    {
        var content = new byte[3 << 20];
        _random.NextBytes(content);
        Net.Apps.Processes.Programs["fill"] = process =>
        {
            var pages = Net.Apps.DatabaseOf(process);
            pages.Resize(content.Length / SimPages.PageSize);
            foreach (var (index, page) in content.Chunk(SimPages.PageSize).Index())
                pages.Write(index, page);
            return process.ServeAsync(static _ => Task.FromResult(""));
        };
        var filler = new AppProcess { Web = "fill", Archives = [new("app", "", 0)], HasDatabase = true };
        _site.Call(AppCalls.Deploy(new() { Name = App, Process = filler })).Open();
        Net.Run(20);
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        LeaveFree(90);
        Net.Run(90);
        Assert.Equal([0, 0, 3], CachedMiB);
        if (isDamaged)
            _site.Await(() => _site.Store.DeleteAsync(_site.Objects(DatabaseObjects.Prefix).Select(one => one.Key)));

        LeaveFree(30);
        Net.Run(30);

        Assert.Equal(isDamaged ? 1 : 0, Net.Apps.DatabaseFolders.Count);
    }

    void Deploy(long? historyBytes)
    {
        var process = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        var app = new AppManifest { Name = App, Process = process };
        _site.Call(AppCalls.Deploy(app with { Limits = app.Limits with { HistoryBytes = historyBytes } })).Open();
        // The first batch is a snapshot without a manifest.
        _site.InApp(App, static tree => tree.ReplaceFile(["empty"], Stream.Null));
        _site.Until("the standby",
            () => AppCalls.ReadApp(_site.Call(AppCalls.Get(App))).Plan?.Standby?.IsReady == true);
    }

    void Put(string name)
    {
        var content = new byte[3 << 20];
        _random.NextBytes(content);
        _site.InApp(App, tree => tree.ReplaceFile([name], new MemoryStream(content)));
    }

    void LeaveFree(long mebibytes)
    {
        foreach (var node in Net.World.Nodes)
            Net.Apps.Volumes.HistoryDisks[node] = (mebibytes << 20, 100 << 20);
    }

    string IssuesAt(int node) => string.Join('\n',
        Net.Ask<AppsHealth>(new GetAppsHealth(), node).Issues.Select(static one => $"{one.Message}; {one.Fix}"));

    sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "volumes need Linux";
    }
}
