using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>An operator who raises the level, adds the holders and splits shards. Each request goes through random
/// members until it succeeds, also during incidents.</summary>
sealed class StorageOperator
{
    public const string Split = "shards-split";

    const string Setup = "the setup";

    readonly Cluster _cluster;
    readonly Scenario _scenario;
    readonly SimRandom _random;
    readonly BlockLedger _ledger;
    readonly UpgradeOperator _upgrade;
    string? _waitsFor;

    StorageOperator(ScenarioRun run)
    {
        (_cluster, _scenario, _random) = (Cluster.Of(run), run.Scenario, run.World.Stream("operator"));
        Network = run.Part<HouseNetwork>();
        _upgrade = UpgradeOperator.Of(run);
        _ledger = new BlockLedger(run.World, Network.Holders);
        Market = MarketFaults.AreIn(_scenario) ? new MarketFaults(_cluster, this) : null;
    }

    public HouseNetwork Network { get; }

    /// <summary>Null unless the holders are rented.</summary>
    public MarketFaults? Market { get; }

    public ErasureCode Code => _scenario.Code;

    /// <summary>The setup or holder fault in progress; null if there is none.</summary>
    public string? Activity { get; set; }

    public static StorageOperator Of(ScenarioRun run) => run.Part(_ => new StorageOperator(run));

    public void Start()
    {
        Activity = Setup;
        _ledger.Watch();
        _cluster.Spawn(async () =>
        {
            if (_scenario.Level < (Market is null ? ChainLevel.Stripes : ChainLevel.Market))
            {
                await _cluster.SleepAsync(4 + _random.Below(8));
                await _upgrade.UpgradeAsync();
            }
            foreach (var holder in Network.Holders)
                await CommandAsync(holder.Addition);
            if (Market is not null)
            {
                await RepeatAsync(actors => actors.Storage, await Market.OpenAsync(_scenario.Holders),
                    answer => answer is PurchaseView);
            }
            await CommandAsync(new SetStorageCode($"{Code}"));
            _cluster.Note($"the code is {Code}");
            Activity = null;
        });
    }

    /// <summary>Splits the shards at a random time after the holders have been added.</summary>
    public async Task SplitAsync(SimRandom random)
    {
        while (Activity == Setup)
            await _cluster.SleepAsync(1 + random.Below(40));
        await RepeatAsync(actors => actors.Shards, new ChangeShards(IsSplit: true), answer => answer is ShardChange);
        _cluster.Note("split the shards");
        await RepeatAsync(actors => actors.Shards, new GetShardChange(),
            answer => answer is ShardChange { Step: ShardChangeStep.Steady });
        _cluster.World.Hit(Split);
    }

    public Task CommandAsync(StorageCommand command, Func<StorageStatusView, bool>? until = null)
        => RepeatAsync(actors => actors.Storage, command,
            answer => answer is StorageCheckView || (answer is StorageStatusView view && until?.Invoke(view) != false));

    /// <summary>Waits until no striped block lacks a piece. Audits only sample, so it orders a full check after a
    /// minute.</summary>
    public async Task AwaitRepairsAsync()
    {
        for (var seconds = 1; (_waitsFor = _ledger.Degraded()) is not null; seconds++)
            await (seconds % 60 == 0 ? CommandAsync(new CheckStorage(ReadsAll: true)) : _cluster.SleepAsync(1));
    }

    /// <returns>Null once every block is in a whole stripe and on no member, and the steward agrees.</returns>
    public async Task<string?> UnsettledAsync()
    {
        if (_scenario.Holders == 0)
            return "the scenario has no holders";
        var answer = await AskAsync(actors => actors.Storage, new GetStorageStatus());
        var unmet = Activity is not null ? $"{Activity} waits for: {_waitsFor}"
            : _ledger.Degraded() ?? _ledger.Unreleased() ?? Market?.Unsettled();
        return unmet is null && answer is StorageStatusView { Steward: not null, DegradedStripes: 0, UnstripedBytes: 0 }
            ? null : $"{unmet ?? "the disks are in order"}; status: {Describe(answer)}";
    }

    static string Describe(object? answer) => answer is not StorageStatusView view ? $"{answer ?? "no answer"}"
        : string.Join("; ", (string[])[
            $"steward {view.Steward}, {view.DegradedStripes} of {view.Stripes} stripes degraded",
            $"{view.UnstripedBytes} bytes unstriped", .. view.Holders.Select(one => $"{one.Name} {one.State}"),
            .. view.Work.Select(work => $"{work}"), .. view.Problems]);

    async Task RepeatAsync(Func<NodeActors, IActorRef> target, object request, Func<object?, bool> isDone)
    {
        while (await AskAsync(target, request) is var answer && !isDone(answer))
        {
            _waitsFor = $"{request}, which got {Describe(answer)}";
            await _cluster.SleepAsync(1);
        }
    }

    Task<object?> AskAsync(Func<NodeActors, IActorRef> target, object request)
        => _cluster.AskAsync(_cluster.Pick(_random), target, request);
}
