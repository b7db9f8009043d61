using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Resharding churn, the <c>shards</c> workload: repeatedly splits and merges the shards, even during
/// faults.</summary>
sealed class ReshardingChurn
{
    /// <summary>More would only cost time.</summary>
    const uint ShardsMax = 8;

    const int FilesMax = 10_000;

    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(10);

    readonly World _world;

    internal ReshardingChurn(World world) => _world = world;

    /// <summary>Requests resharding through random nodes at random times, until the given time.</summary>
    internal void Add(WorkloadSettings settings, TimeSpan until)
        => Arm(settings, until, _world.Stream("workload:shards"));

    /// <summary>Whether resharding happened and all nodes now serve the same shards with the same files.</summary>
    internal bool AllAreSteady() => _world.Await(AllAreSteadyAsync, TimeSpan.FromMinutes(1));

    void Arm(WorkloadSettings settings, TimeSpan until, SimRandom random) => _world.After(
        random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            if (_world.Now >= until)
                return;
            _ = WantAsync(random.Below(_world.Nodes.Count), isSplit: random.Below(2) == 0);
            Arm(settings, until, random);
        });

    async Task WantAsync(int node, bool isSplit)
    {
        if (_world.Nodes[node] is not { IsUp: true, View: HouseView view })
            return;
        try
        {
            var known = await view.Actors.Shards.Ask<ShardChange>(new GetShardChange(), AskMax);
            await view.Actors.Shards.Ask<object>(new ChangeShards(isSplit && known.Now.ShardCount < ShardsMax), AskMax);
        }
        catch (AskTimeoutException)
        {
            // A later request will follow.
        }
    }

    async Task<bool> AllAreSteadyAsync()
    {
        IActorRef[] regions = [.. _world.Core.Where(node => node.IsUp).Select(
            node => ((HouseView)node.View!).Actors.Shards)];
        try
        {
            var said = await Task.WhenAll(regions.Select(one => one.Ask<ShardChange>(new GetShardChange(), AskMax)));
            if (!said.All(one => one is { Step: ShardChangeStep.Steady, Now.Generation: > 0 } && one == said[0]))
                return false;
            // Compare only files: other atoms may be deleted and already purged on some nodes.
            var files = new ListAtoms(null, Vocabulary.File, FilesMax);
            // Skip nodes that cannot sync, such as an expelled member.
            var synced = await Task.WhenAll(regions.Select(one => one.Ask<object>(new SyncShards(), Deadlines.Shards)));
            var held = await Task.WhenAll(regions.Where((_, i) => synced[i] is ShardsSynced)
                .Select(one => one.Ask<AtomList>(files, AskMax)));
            return held.Length > regions.Length / 2 && held.All(one => Names(one).SequenceEqual(Names(held[0])));
        }
        catch (AskTimeoutException)
        {
            return false;
        }

        static IEnumerable<object> Names(AtomList files)
            => files.Items.Select(static file => (object)(file.ShardId, file.Address, file.Visible));
    }
}
