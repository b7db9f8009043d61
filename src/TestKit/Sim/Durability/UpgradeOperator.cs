using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>An operator who runs <c>quil upgrade finish</c> through random members until the level has risen. It does
/// not wait for faults to end.</summary>
sealed class UpgradeOperator(Cluster cluster, Scenario scenario)
{
    public const string Upgraded = "level-raised", Finishes = "upgrade-finishes";

    readonly SimRandom _random = cluster.World.Stream("upgrade");
    Task? _upgrade;
    object? _answer;

    public static UpgradeOperator Of(ScenarioRun run)
        => run.Part(_ => new UpgradeOperator(Cluster.Of(run), run.Scenario));

    /// <summary>Upgrades at a random time in the first two thirds of the faults.</summary>
    public void Schedule() => cluster.Spawn(async () =>
    {
        await cluster.SleepAsync(_random.Uniform(TimeSpan.Zero, scenario.Horizon * 2 / 3).TotalSeconds);
        await UpgradeAsync();
    });

    /// <summary>The upgrade is repeated if an old backup undoes it.</summary>
    public Task UpgradeAsync()
    {
        if (_upgrade is null)
            cluster.RolledBack += () => cluster.Spawn(RepeatAsync);
        return _upgrade ??= RepeatAsync();
    }

    /// <returns>Null if no upgrade was started, or all nodes run at the highest level.</returns>
    public string? Unfinished() => _upgrade is null || (_upgrade.IsCompleted
        && cluster.Nodes.All(node => node.IsUp && LevelStatus.Of(node.System!).Level == ChainLevel.Highest))
        ? null : $"a node is below level {ChainLevel.Highest}; the last answer was {_answer}";

    async Task RepeatAsync()
    {
        cluster.Note("finish the upgrade");
        while (true)
        {
            var node = cluster.Pick(_random);
            _answer = await cluster.AskAsync(node, actors => actors.Upgrade, new FinishUpgrade([]));
            if (_answer is UpgradeView { Level: ChainLevel.Highest })
                break;
            // As with --without. That needs direct connections to a quorum, which large simulated networks lack.
            if (_answer is UpgradeRefusal)
                await cluster.AskAsync(node, actors => actors.Consensus, new VoteForLevel(ChainLevel.Highest));
            await cluster.SleepAsync(scenario.Pace == Pace.Slow ? 15 : 1);
        }
        cluster.World.Hit(Upgraded);
        cluster.Note($"the level has risen to {ChainLevel.Highest}");
    }
}
