using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>An operator who raises the level, adds the holders and splits shards. Each request goes through random
/// members until it succeeds, also during incidents.</summary>
sealed class StorageOperator
{
    public const string Split = "shards-split", Pruned = "pieces-pruned";

    readonly Cluster _cluster;
    readonly Scenario _scenario;
    readonly SimRandom _random;
    readonly UpgradeOperator _upgrade;
    Task _last = Task.CompletedTask;
    string? _activity, _waitsFor;

    StorageOperator(ScenarioRun run)
    {
        (_cluster, _scenario, _random) = (Cluster.Of(run), run.Scenario, run.World.Stream("operator"));
        Network = run.Part<HouseNetwork>();
        _upgrade = UpgradeOperator.Of(run);
        Ledger = new BlockLedger(run.World, Network.Holders);
        Market = MarketFaults.AreIn(_scenario) ? new MarketFaults(_cluster, this) : null;
    }

    public HouseNetwork Network { get; }

    /// <summary>Null unless the holders are rented.</summary>
    public MarketFaults? Market { get; }

    public ErasureCode Code => _scenario.Code;

    public BlockLedger Ledger { get; }

    /// <summary>The holders that have not been stopped for good.</summary>
    public SimHolder[] Holders => [.. Network.Holders.Where(holder => !holder.Node.IsRemoved)];

    public bool IsSetUp { get; private set; }

    public static StorageOperator Of(ScenarioRun run) => run.Part(_ => new StorageOperator(run));

    public void Start()
    {
        _cluster.RolledBack += Ledger.Forget;
        _cluster.World.Explain = Explained(_cluster.World.Explain!);
        Ledger.Watch();
        _cluster.Spawn(() => ExclusivelyAsync("the setup", async () =>
        {
            if (_scenario.Level < ChainLevel.Stripes)
            {
                await _cluster.SleepAsync(4 + _random.Below(8));
                await _upgrade.UpgradeAsync();
            }
            foreach (var holder in Network.Holders)
                await CommandAsync(holder.Addition);
            if (Market is not null)
                await CommandAsync(await Market.OpenAsync(_scenario.Holders));
            await CommandAsync(new SetStorageCode($"{Code}"));
            _cluster.Note($"the code is {Code}");
            IsSetUp = true;
        }));
    }

    /// <summary>Runs the setup, a fault of holders or an incident of the whole account, after the earlier ones.
    /// </summary>
    public async Task ExclusivelyAsync(string activity, Func<Task> work)
    {
        var done = new TaskCompletionSource();
        (var earlier, _last) = (_last, done.Task);
        await earlier;
        (_activity, _waitsFor) = (activity, null);
        await work();
        _activity = null;
        done.SetResult();
    }

    /// <summary>Repeats <c>quil account backup</c> until it omits nothing.</summary>
    /// <returns>The recovery point, which must have all that was acknowledged before the start.</returns>
    public async Task<(RecoveryPointView View, TimeSpan Start)> MakeRecoveryPointAsync(bool force = false)
    {
        var start = _cluster.World.Now;
        var status = (AccountStatusView)(await RepeatAsync(actors => actors.Storage, new MakeRecoveryPoint(force),
            answer => answer is AccountStatusView { RecoveryPoint.OmittedObjects: 0 }))!;
        _cluster.Note($"the operator has made recovery point {status.RecoveryPoint!.Number}");
        return (status.RecoveryPoint, start);
    }

    /// <summary>Splits the shards at a random time after the holders have been added.</summary>
    public async Task SplitAsync(SimRandom random)
    {
        while (_scenario.Holders > 0 && !IsSetUp)
            await _cluster.SleepAsync(1 + random.Below(40));
        await RepeatAsync(actors => actors.Shards, new ChangeShards(IsSplit: true), answer => answer is ShardChange);
        _cluster.Note("split the shards");
        await RepeatAsync(actors => actors.Shards, new GetShardChange(),
            answer => answer is ShardChange { Step: ShardChangeStep.Steady });
        _cluster.World.Hit(Split);
    }

    public Task CommandAsync(StorageCommand command, Func<StorageStatusView, bool>? until = null)
        => RepeatAsync(actors => actors.Storage, command,
            answer => answer is StorageCheckView or PurchaseView
                || (answer is StorageStatusView view && until?.Invoke(view) != false));

    /// <summary>Waits until no striped block lacks a piece, and prunes if the status advises it. Audits only sample, so
    /// it orders a full check after a minute.</summary>
    public async Task AwaitRepairsAsync()
    {
        for (var seconds = 1; (_waitsFor = Ledger.Degraded()) is not null; seconds++)
            await (seconds % 60 == 0 ? CommandAsync(new CheckStorage(ReadsAll: true)) : _cluster.SleepAsync(1));
        var check = await RepeatAsync(actors => actors.Storage, new CheckStorage(),
            answer => answer is StorageCheckView { Status.DegradedStripes: 0 }, pauseSeconds: 5);
        if (!Says(((StorageCheckView)check!).Status, "`quil storage prune`"))
            return;
        _cluster.Note("prune the unknown pieces");
        await RepeatAsync(actors => actors.Storage, new DropUnknownPieces(),
            answer => answer is StorageStatusView { UnknownPieces: 0 }, pauseSeconds: 5);
        _cluster.World.Hit(Pruned);
    }

    /// <returns>Null once every block is in a whole stripe and on no member, and the steward agrees.</returns>
    public async Task<string?> UnsettledAsync()
    {
        if (_scenario.Holders == 0)
            return "the scenario has no holders";
        var answer = await AskAsync(actors => actors.Storage, new GetStorageStatus());
        var unmet = _activity is not null ? $"{_activity} waits for: {_waitsFor}"
            : Ledger.Degraded() ?? Ledger.Unreleased() ?? Market?.Unsettled();
        return unmet is null
            && answer is StorageStatusView { Steward: not null, Fence: null, DegradedStripes: 0, UnstripedBytes: 0 }
            ? null : $"{unmet ?? "the disks are in order"}; status: {Describe(answer)}";
    }

    public static bool Says(StorageStatusView status, string text)
        => status.Problems.Any(problem => problem.Contains(text, StringComparison.Ordinal));

    public static string Describe(object? answer) => answer is StorageCheckView check ? Describe(check.Status)
        : answer is not StorageStatusView view ? $"{answer ?? "no answer"}"
        : string.Join("; ", (string[])[
            $"steward {view.Steward}, {view.DegradedStripes} of {view.Stripes} stripes degraded",
            $"{view.UnstripedBytes} bytes unstriped", .. view.Holders.Select(one => $"{one.Name} {one.State}"),
            .. view.Work.Select(work => $"{work}"), .. view.Problems]);

    Func<IEnumerable<string>> Explained(Func<IEnumerable<string>> report)
        => () => _activity is null ? report() : report().Prepend($"{_activity} last waited for: {_waitsFor}");

    async Task<object?> RepeatAsync(
        Func<NodeActors, IActorRef> target, object request, Func<object?, bool> isDone, int pauseSeconds = 1)
    {
        object? answer;
        while (!isDone(answer = await AskAsync(target, request)))
        {
            _waitsFor = $"{request}, which got {Describe(answer)}";
            await _cluster.SleepAsync(pauseSeconds);
        }
        return answer;
    }

    Task<object?> AskAsync(Func<NodeActors, IActorRef> target, object request)
        => _cluster.AskAsync(_cluster.Pick(_random), target, request);
}
