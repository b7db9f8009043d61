using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class VolumeReplicationTests : ProcessTest
{
    static readonly AppProcess WithVolume = Web with { Volumes = ["/files"] };

    public VolumeReplicationTests()
    {
        Processes.Programs["serve"] = process => process.ServeAsync(record =>
        {
            if (record.Length > 0)
                Net.Apps.DatabaseOf(process).Append(record);
            return Task.FromResult(Net.Apps.DatabaseOf(process).Records);
        });
        Processes.Programs["break"] = async process =>
        {
            Net.Apps.DatabaseOf(process).Append("half");
            await process.SleepAsync(1);
            return 1;
        };
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
    }

    SimVolumes Volumes => Net.Apps.Volumes;

    SimInstance Primary => Find("serve");

    SimNode Standby => Assert.Single(Volumes.Folders.Keys, one => one.Node != Primary.Node).Node;

    DatabaseStore Store => new(Net.Os(Via), new SimAppObjects(() => Net.Os(Via)), default);

    [Fact]
    public void A_primary_at_its_reserve_hands_over_once_even_if_all_disks_are_there()
    {
        Start(WithVolume);
        var standby = Standby;

        Volumes.SpareBytes[Primary.Node] = 0;
        Net.Run(15);
        Assert.Equal((standby, "a b"), (Primary.Node, Write("b").Text));

        foreach (var node in World.Nodes)
            Volumes.SpareBytes[node] = 0;
        Net.Run(180);
        Assert.InRange(Processes.Started.Count, 2, 3);
        Assert.Equal("a b", Get(Via).Text);
    }

    [Fact]
    public void Restarts_deploys_and_sleep_need_no_restore_and_workers_share_the_files()
    {
        Start(WithVolume);

        Primary.Exit(1);
        Net.Run(3);
        RollOut(Deploy(WithVolume with { Workers = WithWorker.Workers }));
        Net.Apps.DatabaseOf(Find("work")).Append("b");
        Net.Call(Scale(0)).Open();
        Net.Run(20);
        Net.Call(Scale(1)).Open();
        Net.Run(1);

        Assert.Equal("a b c", Write("c").Text);
        Assert.Empty(Volumes.Restores);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void A_lagging_standby_takes_over_without_a_restore_and_the_returning_primary_adds_nothing(int downSeconds)
    {
        Start(WithVolume);
        var (old, standby) = (Primary, Standby);
        Volumes.SlowDisks.Add(standby);
        var acknowledged = Enumerable.Range(0, 20).Select(number => Write($"{number}").Text).ToList()[^1];

        Net.Apps.DatabaseOf(old).Append("unreplicated");
        World.After(TimeSpan.Zero, () => old.Node.Crash(CrashMode.KeepJournal));
        World.After(TimeSpan.FromSeconds(downSeconds), () => old.Node.Start());
        Net.Run(45);

        Assert.Equal((acknowledged, standby), (Get(Via).Text, Primary.Node));
        Assert.DoesNotContain(standby, Volumes.Restores);
        Assert.Equal([acknowledged, acknowledged], Volumes.Folders.Values.Select(one => one.Content.Records));
    }

    [Fact]
    public void A_standby_that_was_away_for_longer_than_the_history_restores_its_copy_and_takes_over()
    {
        Start(WithVolume);
        var (primary, standby) = (Primary.Node, Standby);
        Volumes.WithoutFuse.UnionWith(World.Nodes.Except([primary, standby]));
        World.After(TimeSpan.Zero, () => standby.Stop(null));
        Via = primary.Index;
        foreach (var record in (string[])["b", "c", "d", "e"])
        {
            Net.Run(15);
            Write(record);
            World.LetPass(TimeSpan.FromDays(8));
            Net.Run(55);
        }
        Assert.Equal(DatabaseCalls.TooEarly, Net.Call(DatabaseCalls.Locate(App, new(2)), Via).Code);

        World.After(TimeSpan.Zero, standby.Start);
        World.After(TimeSpan.FromSeconds(20), () => primary.Crash(CrashMode.KeepJournal));
        Net.Run(60);

        Assert.Equal("a b c d e", Get(standby.Index).Text);
        Assert.Equal([standby], Volumes.Restores);
    }

    [Fact]
    public void A_short_loss_of_the_majority_only_pauses_the_app()
    {
        Start(WithVolume);
        var app = Primary;
        foreach (var node in World.Nodes)
            World.Net.Partition([node], [.. World.Nodes.Except([node])], false);
        Net.Apps.DatabaseOf(app).Append("b");
        Net.Run(20);

        World.Net.Heal();
        Net.Run(20);

        Assert.Equal(("a b c", app), (Write("c").Text, Primary));
    }

    [Fact]
    public void Apps_spread_evenly_and_return_to_a_failed_member_when_asked()
    {
        foreach (var number in Enumerable.Range(0, 6))
            Net.Call(AppCalls.Deploy(new() { Name = $"app{number}", Process = number < 4 ? WithVolume : Web })).Open();
        Net.Run(10);
        Assert.Equal([2, 2, 2], Counts());
        // A volume without a first batch has no ready standby.
        foreach (var process in Processes.Running.Where(one => one.Spec.Volume is not null))
            Net.Apps.DatabaseOf(process).Append("a");
        Net.Run(3);
        foreach (var victim in World.Nodes)
        {
            var member = Net.Ask<AppScope>(new GetAppScope(), victim.Index).Self;
            World.After(TimeSpan.Zero, () => victim.Crash(CrashMode.KeepJournal));
            Net.Run(25);
            Assert.Equal(6, Counts().Sum());

            World.After(TimeSpan.Zero, victim.Start);
            Net.Run(15);
            var request = new DrainRequest(member, [], []) { Tried = [] };
            while (ProcessCalls.Read<DrainState>(Net.Call(DrainCalls.Rebalance(request))).Moves is [var move])
            {
                request = request with { Earlier = [move], Tried = [.. request.Tried!, move.App] };
                Assert.InRange(request.Tried.Count, 1, 60);
                Net.Run(1);
            }
            Net.Run(5);
            Assert.Equal([2, 2, 2], Counts());
        }

        int[] Counts() => [.. World.Nodes.Select(node => Processes.Running.Count(one => one.Node == node))];
    }

    [Fact]
    public void The_read_of_a_stack_outlasts_its_token_but_not_its_instances()
    {
        RollOut(Deploy(SimServices.Stack(SimServices.Of("web", "serve"))));
        Write("a");
        var read = new HistoryRead(App, "primary", From: 0) { Lease = new(App, Live.Serial, Locate().Database.Token) };
        Net.Call(DatabaseToolCalls.SetRead(read)).Open();

        RollOut(ProcessCalls.Restart(App));
        Assert.True(IsInUse());

        Net.Call(AppCalls.SetDisabled(App, true)).Open();
        Net.Run(20);
        Assert.False(IsInUse());

        bool IsInUse() => DatabaseToolCalls.Read<DatabaseGarbage>(Net.Call(DatabaseToolCalls.Prune(Locate()))).IsInUse;
    }

    [Fact]
    public void After_a_stall_the_copy_continues_with_its_unconfirmed_round()
    {
        Start(WithVolume);
        var app = Primary;
        foreach (var node in World.Nodes)
            World.Net.Partition([node], [.. World.Nodes.Except([node])], false);
        Net.Apps.DatabaseOf(app).Append("b");
        Net.Run(5);
        Net.Apps.DatabaseOf(app).Append("c");
        Net.Run(DatabaseLimits.PauseMax.TotalSeconds);
        Assert.False(app.IsRunning);

        World.Net.Heal();

        Assert.Equal(app.Node, Primary.Node);
        Net.Run(5);
        Assert.Equal("a b c d", Write("d").Text);
        Assert.Empty(Volumes.Restores);
    }

    [Fact]
    public void A_dead_helper_causes_a_failover_and_a_failed_deploy_names_the_position_before_it()
    {
        Start(WithVolume);
        var standby = Standby;
        Primary.Spec.Volume!.Volume.Dispose();
        Net.Run(0.5);
        Assert.Matches("^VolumeUnavailable: the volume", Live.Plan!.Instances[0].Status.Error);
        Assert.Equal(standby, Primary.Node);

        var error = Finish(Begin(Deploy(WithVolume with { Release = "break" }))).Error;

        Assert.Contains("`quil app volume restore shop --at position:1`", error);
        Assert.Equal(("a half", "a"), (Get(Via).Text, Restore(1)));
    }

    [Fact]
    public void A_database_moves_only_with_a_successful_deploy_and_then_stays_in_the_volume()
    {
        var both = WithVolume with { HasDatabase = true };
        Start(Web with { HasDatabase = true });

        Assert.NotNull(Finish(Begin(Deploy(both with { Release = "break" }))).Error);
        Assert.Equal(("a b", null), (Write("b").Text, Primary.Spec.Volume));

        RollOut(Deploy(both));
        Assert.Equal("a b c", Write("c").Text);
        Assert.Empty(Net.Apps.DatabaseFolders);
        Net.Run(3);
        var standby = Standby;
        Assert.NotNull(Finish(Begin(Deploy(both with { Release = "break" }))).Error);
        Assert.Equal(("a b c", standby), (Get(Via).Text, Primary.Node));

        RollOut(AppCalls.Rollback(App, 1));
        Assert.Equal(("a b c d", "/data"), (Write("d").Text, Assert.Single(Primary.Spec.Volume!.Mounts).Path));
        var earlier = new SimPages();
        using var writer = new SimDatabaseFiles.Writer(earlier, new());
        Net.Await(() => DatabaseRestore.RunAsync(Store, App, new(2), writer));
        Assert.Equal("a b", earlier.Records);
    }

    [Fact]
    public void Every_position_is_restored_although_the_app_wrote_during_the_snapshot()
    {
        Start(WithVolume);
        var history = new List<(long Sequence, string Records)>();
        for (var step = 0; step < 18; step++)
        {
            Net.Apps.DatabaseOf(Primary).Fill(pages: 60 + step, randomBytes: 16, World.Stream("pages"));
            var records = Write($"{step}").Text;
            history.Add((Locate().Database.Head.Sequence, records));
            Net.Run(0.1);
        }

        Assert.True(Locate().Snapshot is var last && last.End?.Sequence > last.Position.Sequence + 1);
        Assert.All(history, then => Assert.Equal(then.Records, Restore(then.Sequence)));
    }

    [Fact]
    public void A_checkpoint_that_ends_its_helper_is_replaced_by_a_restore()
    {
        Start(WithVolume);
        var (primary, standby) = (Primary.Node, Standby);
        Volumes.WithoutFuse.UnionWith(World.Nodes.Except([primary, standby]));
        Volumes.Folders.Single(one => one.Key.Node == standby).Value.IsCorrupt = true;
        Write("b");

        World.After(TimeSpan.Zero, () => primary.Crash(CrashMode.KeepJournal));
        Net.Run(20);

        Assert.Equal("a b", Get(standby.Index).Text);
    }

    [Fact]
    public void Members_without_fuse_or_disk_space_get_no_copy()
    {
        Volumes.WithoutFuse.UnionWith(World.Nodes);
        Assert.Contains("VolumeUnsupported: /dev/fuse", Finish(Begin(Deploy(WithVolume))).Error);
        Assert.Empty(Processes.Started);

        Volumes.WithoutFuse.Clear();
        Start(WithVolume);
        var first = Standby;
        Volumes.FullDisks.Add(first);
        Net.Apps.DatabaseOf(Primary).Fill(pages: 2, randomBytes: 16, World.Stream("pages"));
        Net.Run(25);
        Assert.NotEqual(first, Standby);
    }

    [Fact]
    public void The_only_copy_is_saved_when_a_failed_migration_meets_an_unnoticed_damage()
    {
        var both = WithVolume with { HasDatabase = true };
        Volumes.WithoutFuse.UnionWith(World.Nodes.Skip(1));
        var earlier = World.Nodes.SelectMany(node => node.Blobs.Hashes).ToHashSet();
        RollOut(Deploy(both));
        Net.Apps.DatabaseOf(Primary).Fill(pages: 90, randomBytes: 1_200, World.Stream("pages"));
        Write("a");
        Net.Run(2);
        foreach (var node in World.Nodes)
            node.Blobs.Hashes.Except(earlier).ToList().ForEach(hash => node.Blobs.Damage(hash, World.Stream("rot")));

        Assert.NotNull(Finish(Begin(Deploy(both with { Release = "break" }))).Error);
        Net.Run(20);

        Assert.Equal(["a half"], Volumes.Archives);
    }

    [Fact]
    public void A_snapshot_waits_until_it_fits_on_every_member()
    {
        Start(WithVolume);
        Net.Run(DatabaseLimits.HistoryPoll.TotalSeconds);
        var (first, hasBegun) = (Locate().Snapshot, false);
        Volumes.DuringSnapshot = _ => hasBegun = true;
        Volumes.HistoryDisks[World.Nodes.Except([Primary.Node, Standby]).Single()] = (128 << 20, 1 << 30);
        for (var pages = 400; pages < 410; pages++)
        {
            Net.Apps.DatabaseOf(Primary).Fill(pages, randomBytes: 16, World.Stream("pages"));
            Net.Run(2);
        }
        Net.Run(11);

        Assert.Matches(@"shop: a snapshot .* lacks \d+ MiB", IssuesAt(Via));
        Assert.Equal((false, "a b"), (hasBegun, Write("b").Text));
        var summary = DatabaseToolCalls.Read<DatabaseSummary>(Net.Call(DatabaseToolCalls.Describe(App)));
        Assert.Equal(DatabaseLimits.ReplayCostMin, summary.History.Limit);

        Volumes.HistoryDisks.Clear();
        Net.Run(70);
        Assert.NotEqual(first, Locate().Snapshot);
        Assert.Empty(IssuesAt(Via));
    }

    [Fact]
    public void A_snapshot_continues_while_the_app_is_stopped()
    {
        Start(WithVolume);
        var begun = BeginSnapshot();
        Write("b");

        Net.Call(Scale(0)).Open();
        Net.Run(20);
        Assert.Null(Locate().Snapshot.End);
        Net.Call(Scale(1)).Open();
        Net.Run(2);

        Assert.Equal(begun, Locate().Snapshot.Position);
        Assert.Equal("a b", Restore(Locate().Database.Head.Sequence));
    }

    [Fact]
    public void A_snapshot_that_has_read_a_discarded_migration_is_not_committed()
    {
        var both = WithVolume with { HasDatabase = true };
        Volumes.WithoutFuse.UnionWith(World.Nodes.Skip(1));
        Processes.Programs["spoil"] = async process =>
        {
            Net.Apps.DatabaseOf(process).Fill(pages: 500, randomBytes: 16, World.Stream("migration"));
            await process.SleepAsync(5);
            return 1;
        };
        RollOut(Deploy(both));
        Write("a");
        var begun = BeginSnapshot();

        Assert.NotNull(Finish(Begin(Deploy(both with { Release = "spoil" }))).Error);
        Net.Run(10);

        Assert.Equal((begun, "a"), (Locate().Snapshot.Position, Restore(begun.Sequence)));
    }

    [Fact]
    public void Without_a_web_process_a_worker_holds_the_volume_and_a_branch_starts_none()
    {
        var workers = new Dictionary<string, string> { ["bot"] = "work", ["mail"] = "serve" };
        var bot = WithVolume with { Web = null, Workers = workers };
        RollOut(Deploy(bot));
        Net.Apps.DatabaseOf(Find("work")).Append("a");
        RollOut(Deploy(bot));
        Net.Apps.DatabaseOf(Find("serve")).Append("b");
        Net.Run(3);
        var (old, standby) = (Primary.Node, Standby);
        Assert.True(Net.Call(ProcessCalls.Scale(App, new Dictionary<string, int> { ["bot"] = 2 })).IsRefusal);

        World.After(TimeSpan.Zero, () => old.Crash(CrashMode.KeepJournal));
        Net.Run(25);

        Assert.Equal((standby, standby), (Find("work").Node, Find("serve").Node));
        Assert.Equal("a b", Net.Apps.DatabaseOf(Find("work")).Records);
        (Via, var started) = (standby.Index, Processes.Started.Count);
        var point = Net.Await(() => new BranchPlanner(Store, new byte[8]).PlanAsync(App, null));
        Net.Call(DatabaseToolCalls.Branch("copy", point), Via).Open();
        Net.Run(5);
        Assert.NotNull(AppCalls.ReadApp(Net.Call(AppCalls.Get("copy"), Via)).Plan!.Live);
        Assert.Equal(started, Processes.Started.Count);
    }

    /// <summary>Writes until a snapshot is under way, which takes a few seconds.</summary>
    DatabasePosition BeginSnapshot()
    {
        var (hasBegun, pages) = (false, 400);
        Volumes.DuringSnapshot = _ => hasBegun = true;
        while (!hasBegun)
        {
            Assert.InRange(++pages, 400, 420);
            Net.Apps.DatabaseOf(Primary).Fill(pages, randomBytes: 16, World.Stream("pages"));
            Net.Run(1.5);
        }
        return Locate().Database.Head;
    }

    void Start(AppProcess process)
    {
        RollOut(Deploy(process));
        Assert.Equal("a", Write("a").Text);
        Net.Run(3);
        Assert.Equal(process.HasVolumes, Live.Plan!.Standby?.IsReady == true);
        Volumes.Restores.Clear();
    }

    SimResponse Write(string record) => Net.Await(() => Processes.RequestAsync(World.Nodes[Via], App, record));

    RestorePlan Locate() => Net.Await(() => Store.CallAsync<RestorePlan>(DatabaseCalls.Locate(App, new())));

    string Restore(long sequence)
    {
        using var copy = new SimVolumeFile(Volumes, new(), World.Nodes[Via], World.Nodes[Via].System!);
        return Net.Await(async () =>
        {
            await copy.ReplayAsync(writer => DatabaseRestore.RunAsync(Store, App, new(sequence), writer));
            return copy.Content.Records;
        });
    }
}
