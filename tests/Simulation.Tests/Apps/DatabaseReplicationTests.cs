using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class DatabaseReplicationTests : ProcessTest
{
    public DatabaseReplicationTests()
    {
        Processes.Programs["serve"] = process => process.ServeAsync(record =>
        {
            if (record.Length > 0)
                Net.Apps.DatabaseOf(process).Append(record);
            return Task.FromResult(Net.Apps.DatabaseOf(process).Records);
        });
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
        RollOut(Deploy(Web with { HasDatabase = true }));
        Assert.Equal("a", Write("a").Text);
    }

    SimInstance Primary => Find("serve");

    SimPages File => Net.Apps.DatabaseOf(Primary);

    DatabaseStore Store => new(Net.Os(Via), new SimAppObjects(() => Net.Os(Via)), default);

    RestorePlan Plan => Net.Await(() => Store.CallAsync<RestorePlan>(DatabaseCalls.Locate(App, new())));

    [Fact]
    public void Output_shares_a_round_and_only_commits_cause_one_without_output()
    {
        var (app, rounds) = (Primary, 0);
        World.On<MakeCall>((_, made) => rounds += made.Call.Service == DatabaseCalls.Service ? 1 : 0);
        Net.Run(2);
        Assert.Equal(0, rounds);

        File.Append("b");
        Net.Run(0.2);
        var perRound = rounds;
        Net.Await(() => Task.WhenAll(Enumerable.Range(0, 32).Select(number => app.RespondAsync($"{number}"))));

        Assert.Equal((2 * perRound, 3), (rounds, Plan.Database.Head.Sequence));
    }

    [Fact]
    public void A_primary_that_is_cut_off_answers_no_read_and_is_stopped()
    {
        var app = Primary;
        World.Net.Partition([app.Node], [.. World.Nodes.Except([app.Node])], false);

        var read = Get(app.Node.Index);
        Net.Run(5);

        Assert.Matches("database is unavailable: no majority", read.Text);
        Assert.False(app.IsRunning);
        Assert.Equal("a b", Write("b").Text);
    }

    [Fact]
    public void Unreplicable_use_shuts_the_gate_and_the_app_restarts_from_the_log()
    {
        File.Failure = DatabaseException.WrittenDirectly();

        Assert.Matches("cannot be replicated", Write("b").Text);

        Net.Run(3);
        Assert.Equal("a c", Write("c").Text);
        Assert.Matches("^DatabaseUnreplicable", Live.Plan!.Instances[0].Status.Error);
    }

    [Fact]
    public void A_long_transfer_that_makes_progress_keeps_the_gate_working()
    {
        foreach (var node in World.Nodes)
            node.Blobs.WriteDelay = TimeSpan.FromSeconds(3);
        File.Fill(pages: 1_400, randomBytes: 1_200, World.Stream("pages"));
        var began = World.Now;

        Assert.Equal("a b", Write("b").Text);

        Assert.True(World.Now - began > DatabaseLimits.StallMax, $"it took only {World.Now - began}");
    }

    [Fact]
    public void Every_position_is_restored_from_snapshots_segments_and_rows()
    {
        var history = new List<(DatabasePosition Position, string Records)>();
        for (var step = 0; step < 12; step++)
        {
            File.Fill(pages: step % 3 == 2 ? 2 : 90, randomBytes: 16, World.Stream("pages"));
            var records = Write($"{step}").Text;
            history.Add((Plan.Database.Head, records));
            Net.Run(6);
        }
        Assert.True(Plan is { Snapshot.Position.Sequence: > 0, RowBytes: > 0 and < 2_000 }, $"{Plan}");

        Assert.All(history, then => Assert.Equal(then, Restore(new(Time: then.Position.Time + 1))));
        var node = Primary.Node;
        World.After(TimeSpan.Zero, () => node.Crash(CrashMode.KeepJournal));
        Net.Run(1);
        Assert.Equal(history[^1].Records, Get(Via).Text);
    }

    [Fact]
    public void A_missing_object_is_named_and_no_partial_database_results()
    {
        RollOut(ProcessCalls.Restart(App));
        var id = Plan.Database.Id;
        var segment = Assert.Single(Net.Await(() => Store.CallAsync<LogPage>(DatabaseCalls.Read(id, 0))).Segments);
        Net.Ask<ObjectDeleted>(new DeleteObject(AppNames.Bucket, segment.Key));

        Assert.Matches($"damaged.*{segment.Key} is missing", Assert.ThrowsAny<Exception>(() => Restore(new())).Message);
    }

    [Fact]
    public void The_local_copy_is_deleted_only_with_its_app()
    {
        Net.Run(35);
        Assert.Single(Net.Apps.DatabaseFolders);

        Net.Call(AppCalls.Remove(App, withData: true, purges: true)).Open();
        Net.Run(35);

        Assert.Empty(Net.Apps.DatabaseFolders);
    }

    [Fact]
    public void An_idle_primary_replaces_a_log_with_a_lost_block()
    {
        WriteAndDamage();

        Assert.NotEmpty(Net.Ask<CheckPage>(new CheckRequest(AppNames.Bucket), Via).Items);
        Net.Run(20);

        Assert.Equal(("a b", null), (Restore(new()).Item2, Plan.Database.DamagedUpTo));
    }

    [Fact]
    public void An_app_with_a_damaged_log_returns_to_the_member_that_has_its_working_copy()
    {
        var home = Primary.Node;
        WriteAndDamage();
        World.After(TimeSpan.Zero, () => home.Crash(CrashMode.KeepJournal));
        Net.Run(20);
        Assert.Equal("", Running);

        World.After(TimeSpan.Zero, home.Start);
        Assert.True(World.RunUntil(() => Running != "", TimeSpan.FromMinutes(3)));

        Assert.Same(home, Primary.Node);
        Assert.Equal("a b c", Write("c").Text);
    }

    [Fact]
    public void Pruning_keeps_the_newest_state_and_needs_no_space()
    {
        for (var step = 0; step < 8; step++)
        {
            File.Fill(pages: 100, randomBytes: 16, World.Stream("pages"));
            Net.Run(1);
        }
        var kept = Plan.Snapshot.Position.Sequence;
        foreach (var node in World.Nodes)
            node.Blobs.IsAtReserve = true;

        Assert.True(Net.Await(() => HistoryPruner.PruneAsync(Store, App, sequence: null)) > 0);

        Assert.Matches("begins at", Assert.ThrowsAny<Exception>(() => Restore(new(kept - 1))).Message);
        Assert.Equal(("a b", "a b"), (Write("b").Text, Restore(new()).Item2));
    }

    [Fact]
    public void A_restore_is_refused_while_only_the_primary_has_the_state_that_it_would_replace()
    {
        WriteAndDamage();

        Assert.Matches("nothing was changed.*app disable", Assert.ThrowsAny<Exception>(() => CanUndo()).Message);

        Net.Run(20);
        Assert.True(CanUndo());
    }

    [Fact]
    public void A_disabled_app_with_a_damaged_log_may_be_restored_without_an_undo()
    {
        WriteAndDamage();
        Net.Call(AppCalls.SetDisabled(App, true)).Open();
        Net.Run(3);

        Assert.False(CanUndo());
    }

    [Fact]
    public void An_undo_needs_no_space_and_survives_a_prune()
    {
        var (undo, before) = (new HistoryUndo(Store, App), Plan.Database.Head.Sequence);
        Assert.Null(Net.Await(() => undo.TryLinkAsync(before)));
        ImportEmptyFile();
        Assert.Equal("b", Write("b").Text);
        foreach (var node in World.Nodes)
            node.Blobs.IsAtReserve = true;

        Assert.NotNull(Net.Await(() => undo.TryLinkAsync(before)));
        Net.Run(5);
        Net.Await(() => HistoryPruner.PruneAsync(Store, App, sequence: null));

        Assert.Equal(("a c", "a c"), (Write("c").Text, Restore(new()).Item2));
    }

    [Fact]
    public void A_prune_waits_for_an_export_that_outlasts_a_lease()
    {
        var (store, before, file) = (Store, Plan.Database.Head.Sequence, new SimPages());
        using var writer = new SimDatabaseFiles.Writer(file, new());
        ImportEmptyFile();
        Task<long>? pruning = null;

        World.Await(() => new HistoryReader(store, App, "export").ReadAsync(before, async plan =>
        {
            pruning = HistoryPruner.PruneAsync(store, App, sequence: null);
            await store.DelayAsync(HistoryReads.Lease * 1.1);
            return await DatabaseRestore.RunAsync(store, plan, new(before), writer);
        }), HistoryReads.Lease * 2);
        Net.Run(3);

        Assert.Equal(("a", true), (file.Records, pruning!.IsCompletedSuccessfully));
        Assert.Matches("begins at", Assert.ThrowsAny<Exception>(() => Restore(new(before))).Message);
    }

    [Fact]
    public void A_prune_gives_a_backup_time_to_fix_its_journals()
    {
        ImportEmptyFile();
        var began = World.Now;

        Net.Await(() => HistoryPruner.PruneAsync(Store, App, sequence: null, isBackingUp: () => true));

        Assert.InRange((World.Now - began).TotalSeconds, 15, 18);
    }

    bool CanUndo() => Net.Await(new HistoryUndo(Store, App).IsPossibleAsync);

    void ImportEmptyFile()
    {
        var import = DatabaseToolCalls.Read<DatabaseDeletion>(Net.Call(DatabaseToolCalls.BeginImport(App)));
        Net.Call(DatabaseToolCalls.Replace(new(App, import, default, new(import.Import!, 0, 0)))).Open();
        Net.Run(5);
    }

    void WriteAndDamage()
    {
        var earlier = World.Nodes.SelectMany(node => node.Blobs.Hashes).ToHashSet();
        File.Fill(pages: 90, randomBytes: 1_200, World.Stream("pages"));
        Write("b");
        Net.Run(2);
        foreach (var node in World.Nodes)
            node.Blobs.Hashes.Except(earlier).ToList().ForEach(hash => node.Blobs.Damage(hash, World.Stream("rot")));
    }

    SimResponse Write(string record) => Net.Await(() => Processes.RequestAsync(World.Nodes[Via], App, record));

    (DatabasePosition, string) Restore(RestoreTarget target)
    {
        var file = new SimPages();
        using var writer = new SimDatabaseFiles.Writer(file, new());
        return (Net.Await(() => DatabaseRestore.RunAsync(Store, App, target, writer)), file.Records);
    }
}
