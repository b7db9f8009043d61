using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Os;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Operators who have the shards split and merged again and again, whatever else goes on.</summary>
public sealed class ShardTides
{
    /// <summary>More would only cost time.</summary>
    const uint ShardsMax = 8;

    const int FilesMax = 10_000;

    static readonly TimeSpan AskMax = TimeSpan.FromSeconds(10);

    readonly World _world;

    internal ShardTides(World world) => _world = world;

    /// <summary>Has random nodes ask at random times until the given one.</summary>
    internal void Add(WorkloadSettings settings, TimeSpan until)
        => Arm(settings, until, _world.Stream("workload:shards"));

    /// <summary>Whether all nodes serve the same shards, which are not those of the genesis, with the same files.
    /// </summary>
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
            // Its operator asks again one day.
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
            // Other atoms may be gone and forgotten by some only.
            var files = new ListAtoms(null, Vocabulary.File, FilesMax);
            // Nor does one get any that was thrown out.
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
