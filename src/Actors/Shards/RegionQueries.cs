using Akka.Actor;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.Actors.Shards;

/// <summary>Scatter-gather queries over all shards of a region.</summary>
static class RegionQueries
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="placement">The generation to query.</param>
    /// <param name="shards">By number; null for one that does not run here.</param>
    public static async Task<ShardList> InfosAsync(ShardPlacement placement, IReadOnlyList<IActorRef?> shards)
        => new(await Task.WhenAll(shards.Select((shard, number)
            => shard?.Ask<ShardInfo>(new GetShardInfo(), Patience)
                ?? Task.FromResult(
                    ShardViews.NotHere(new ShardName(placement.App, placement.First + (uint)number))))));

    /// <summary>Combines the shards' answers for each blob.</summary>
    /// <param name="shards">By number; null for one that does not run here.</param>
    /// <param name="question">Which blobs.</param>
    /// <param name="serving">How many of the shards serve. The rest are being filled by resharding.</param>
    public static async Task<object> StandingsAsync(
        IReadOnlyList<IActorRef?> shards, FindStandings question, int serving)
    {
        if (shards.Contains(null))
            return new ShardFailed(ShardFault.Busy, "some shards are not running");
        try
        {
            var answers = await Task.WhenAll(shards.Select(shard => shard!.Ask<BlobStandings>(question, Patience)));
            return new BlobStandings([.. question.Hashes.Select((_, i) => BlobStandingRules.MergeGenerations(
                    Merge(answers.Take(serving), i), Merge(answers.Skip(serving), i)))],
                answers.Min(answer => answer.Begun));
        }
        catch (AskTimeoutException e)
        {
            return new ShardFailed(ShardFault.Busy, e.Message);
        }

        static BlobStanding Merge(IEnumerable<BlobStandings> answers, int blob)
            => answers.Select(answer => answer.Items[blob]).Aggregate(BlobStanding.Unknown, BlobStandingRules.Merge);
    }

    public static async Task<AtomList> AtomsAsync(IReadOnlyList<IActorRef> shards, ListAtoms list)
    {
        var items = new List<AtomInfo>();
        var more = false;
        foreach (var shard in shards)
        {
            var page = await shard.Ask<AtomList>(new GetAtoms(list.TypePrefix, list.Limit - items.Count), Patience);
            items.AddRange(page.Items);
            more |= page.IsTruncated;
        }
        return new AtomList(items, more);
    }
}
