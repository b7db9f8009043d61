using QuilActors.Actors.Apps;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox.Volumes;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Only the primary's read-back notices a lost bulk object. Each race holds a job at one call to its copy, and
/// lets another one overtake it.</summary>
[Trait("speed", "slow")]
public sealed class BulkLossTests : IDisposable
{
    const string App = "shop", Film = "film";
    const int FilmBytes = 700_000, WriteBytes = 100_000;

    readonly VolumeSite _site = new(seed: 1, hasBulk: true);
    readonly byte[] _film = new byte[FilmBytes];

    RestorePlan Plan => _site.Locate(App);

    public void Dispose() => _site.Dispose();

    [LinuxFact]
    public void A_loss_is_reported_again_if_the_table_has_ignored_its_outdated_plan()
    {
        Deploy();
        var repair = PrepareRepair();
        var key = LoseFilm();
        var finishReadBack = Hold(request => IsReadBack(request, key));

        repair();
        finishReadBack();

        RequireFilmInHistory();
    }

    [LinuxFact]
    public void A_loss_outlasts_a_repair_that_began_before_its_batch()
    {
        Deploy();
        var damaged = PlanBeforeWrite();
        _site.Await(() => _site.Store.ReportDamageAsync(damaged));
        var finishRepair = Hold(static one => one is { Verb: ExtentVerb.Select, Choice: ObjectChoice.All });
        var key = LoseFilm();
        Hold(request => IsReadBack(request, key)).Invoke();
        var before = Plan.Snapshot;

        finishRepair();

        _site.Until("the earlier repair", () => Plan.Snapshot != before);
        Assert.True(Plan.Snapshot.Position.Sequence < Plan.Database.LastBulk);
        RequireFilmInHistory();
    }

    [LinuxFact]
    public void A_closing_copy_reports_a_loss_although_a_repair_has_overtaken_its_read_back()
    {
        Deploy();
        var repair = PrepareRepair();
        var (copy, key) = (VolumeSite.FileOf(_site.InApp(App, static _ => { })), LoseFilm());
        _site.Call(AppCalls.SetDisabled(App, true)).Open();
        var finishReadBack = Hold(request => IsReadBack(request, key));

        repair();
        finishReadBack();

        _site.Until("the copy to close", () => copy.IsClosed);
        Assert.True(Plan.HasDamage, "the copy has closed, and the table does not know of the loss");
        _site.Call(AppCalls.SetDisabled(App, false)).Open();
        Write();
        RequireFilmInHistory();
    }

    [LinuxFact]
    public void An_app_that_falls_asleep_during_a_snapshot_reports_a_loss()
    {
        Deploy(idle: TimeSpan.FromSeconds(10));
        Write();
        _site.World.LetPass(TimeSpan.FromDays(7.1));
        var finishSnapshot = Hold(static request => request.Verb == ExtentVerb.ReadSnapshot, after: Write);

        LoseFilm();

        _site.Until("the report", () => Plan.HasDamage);
        Assert.Empty(AppCalls.ReadApp(_site.Call(AppCalls.Get(App))).Plan!.Instances);
        finishSnapshot();
        Write();
        RequireFilmInHistory();
    }

    [LinuxFact]
    public void A_bulk_object_that_is_out_of_reach_is_read_back_later_and_is_not_lost()
    {
        Deploy();
        var (key, plan) = (AddFilm(), Plan);
        var (first, head) = (plan.Snapshot.Position.Sequence, plan.Database.Head.Sequence);
        var duringOutage = new DatabaseStore(_site.Net.Os(), new Outage(new(() => _site.Net.Os()), key), default);
        _site.WithTool(App, head, (file, _) =>
        {
            var state = new ExtentState(file.Extents);
            state.OnLoaded(new(first, IsAdopted: true, IndexedTo: first));

            var failure = Assert.Throws<DatabaseException>(
                () => _site.Await(() => new ExtentIndexer(duringOutage, state).RunAsync(plan, head)));

            Assert.True(failure.MayBeTemporary && state.AwaitsReadBack(plan.Database));
            _site.Await(() => new ExtentIndexer(_site.Store, state).RunAsync(plan, head));
            Assert.False(state.HasNewDamage || state.AwaitsReadBack(plan.Database));
        });
    }

    static bool IsReadBack(ExtentRequest request, string key) => request.Verb == ExtentVerb.Index && request.Key == key;

    void Deploy(TimeSpan? idle = null)
    {
        var process = new AppProcess { Web = "serve", Archives = [new("app", "", 0)], Volumes = ["/files"] };
        _site.Call(AppCalls.Deploy(new() { Name = App, Process = process with { Idle = idle } })).Open();
        Write();
        _site.Prune(App);
        Write();
        _site.AwaitStandby(App);
    }

    void Write() => _site.InApp(App, static tree => tree.ReplaceFile(["note"], new MemoryStream([1])));

    /// <summary>A snapshot at the new head ends a report with this plan.</summary>
    RestorePlan PlanBeforeWrite()
    {
        var plan = Plan;
        Write();
        return plan;
    }

    /// <returns>Reports other damage, and repairs it at the current head. The table then ignores reports with an older
    /// plan.</returns>
    Action PrepareRepair()
    {
        var (damaged, row) = (PlanBeforeWrite(), Plan.Database.SnapshotOf(ChunkObjects.None));
        return () =>
        {
            _site.Await(() => _site.Store.ReportDamageAsync(damaged));
            _site.Compact(App, row);
            Assert.True(Plan is { HasDamage: false, Snapshot.Shared.IsRepair: true });
            Assert.True(Plan.Snapshot.Position.Sequence < Plan.Database.LastBulk);
        };
    }

    /// <summary>Runs until a copy gets such a call, which then waits.</summary>
    /// <returns>Lets the call go on.</returns>
    Action Hold(Func<ExtentRequest, bool> matches, Action? after = null)
    {
        var (release, isHeld) = (new TaskCompletionSource(), false);
        _site.OnRequest = request => !isHeld && (isHeld = matches(request)) ? release.Task : Task.CompletedTask;
        after?.Invoke();
        _site.Until("the call", () => isHeld);
        return () => _site.World.After(TimeSpan.Zero, release.SetResult);
    }

    /// <returns>The key of its bulk object.</returns>
    string AddFilm()
    {
        new Random(1).NextBytes(_film);
        _site.InApp(App, tree =>
        {
            for (var at = 0; at < FilmBytes; at += WriteBytes)
                tree.Require(tree.Files.Write(VolumeCampaign.Open(tree, Film), at, _film.AsSpan(at, WriteBytes)), Film);
        });
        Assert.NotEqual(0, Plan.Database.LastBulk);
        return Assert.Single(_site.Objects(DatabaseObjects.PrefixOf(Plan.Database.Id) + DatabaseObjects.Batch)).Key;
    }

    string LoseFilm()
    {
        var key = AddFilm();
        _site.Await(() => _site.Store.DeleteAsync([key]));
        return key;
    }

    void RequireFilmInHistory()
    {
        _site.Until("a snapshot that replaces the batch",
            () => Plan is { HasDamage: false } plan && plan.Snapshot.Position.Sequence >= plan.Database.LastBulk);
        using var read = new MemoryStream();
        _site.WithTool(App, Plan.Database.Head.Sequence,
            (file, _) => _site.Await(() => file.UseAsync(tree => tree.CopyTo(tree.Find([Film])!, read))));
        Assert.Equal(_film, read.ToArray());
    }

    /// <summary>The members that have one object do not answer.</summary>
    sealed class Outage(SimAppObjects objects, string unreachable) : IAppObjects
    {
        public Task<AppObject?> GetAsync(
            AccessKeyOwner user, string bucket, string key, int bytesMax, CancellationToken cancel,
            Func<int, byte[]>? allocate = null)
            => key == unreachable
                ? throw new Refusal(Refusal.Unavailable, "no member answers") { Reason = BlockFailures.InDoubt }
                : objects.GetAsync(user, bucket, key, bytesMax, cancel, allocate);

        public Task<ReadOnlyMemory<byte>> GetRangeAsync(
            AccessKeyOwner user, string bucket, string key, int from, int length, CancellationToken cancel)
            => throw new NotSupportedException();

        public Task<bool> PutAsync(
            AccessKeyOwner user, string bucket, string key, ReadOnlyMemory<byte> content, bool onlyIfAbsent,
            CancellationToken cancel) => throw new NotSupportedException();

        public Task<IReadOnlyList<AppObjectInfo>> ListAsync(
            AccessKeyOwner user, string bucket, string prefix, string? after, CancellationToken cancel)
            => throw new NotSupportedException();

        public Task DeleteAsync(AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
            => throw new NotSupportedException();
    }
}
