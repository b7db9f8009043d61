using System.Collections.Immutable;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using QuilActors.Protocols.Machines;

namespace QuilActors.Actors.Machines;

/// <summary>The Cluster Sharding allocation strategy, based on <see cref="ShardSpread"/>. The built-in strategies would
/// count groups that a merge has emptied, because the coordinator never forgets them.</summary>
sealed class EvenAllocationStrategy(Cluster cluster) : IShardAllocationStrategy
{
    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var away = cluster.State.Unreachable.Select(static one => one.Address).ToHashSet();
        var there = regions.Where(one => !away.Contains(one.Key.Path.Address)).ToList();
        var chosen = ShardSpread.HomeOf(Number(shardId), HomesOf(there.Count > 0 ? there : regions));
        return Task.FromResult(regions.Keys.First(region => NameOf(region) == chosen));
    }

    public Task<IImmutableSet<string>> Rebalance(
        IImmutableDictionary<IActorRef, IImmutableList<string>> regions, IImmutableSet<string> moving)
    {
        // A hand-off needs an acknowledgement from every machine.
        var groups = moving.Count > 0 || cluster.State.Unreachable.Count > 0 ? [] : ShardSpread.Moves(HomesOf(regions));
        return Task.FromResult<IImmutableSet<string>>(
            groups.Select(static group => group.ToString(CultureInfo.InvariantCulture)).ToImmutableHashSet());
    }

    static Dictionary<string, uint[]> HomesOf(IEnumerable<KeyValuePair<IActorRef, IImmutableList<string>>> regions)
        => regions.ToDictionary(static one => NameOf(one.Key), static one => one.Value.Select(Number).ToArray());

    static string NameOf(IActorRef region) => region.Path.ToStringWithUid();

    static uint Number(string group) => uint.Parse(group, CultureInfo.InvariantCulture);
}
