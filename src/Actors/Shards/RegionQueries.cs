using Akka.Actor;
using QuilActors.Actors.Contracts;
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

    public static async Task<AtomList> AtomsAsync(IReadOnlyList<(uint Number, IActorRef Actor)> shards, ListAtoms list)
    {
        var items = new List<AtomInfo>();
        foreach (var (number, shard) in shards)
        {
            var rest = list with { Limit = list.Limit - items.Count };
            var page = rest.AddressPrefix.Length == 0
                ? await shard.Ask<AtomList>(new GetAtoms(rest.TypePrefix, rest.Limit), Patience)
                : await SearchAsync(number, shard, rest);
            items.AddRange(page.Items);
            if (page.IsTruncated)
                return new AtomList(items, IsTruncated: true);
        }
        return new AtomList(items, IsTruncated: false);
    }

    // The search may read all keys, so it runs on the immutable map and blocks neither the shard nor the region.
    static async Task<AtomList> SearchAsync(uint number, IActorRef shard, ListAtoms list)
    {
        var answer = await shard.Ask<object>(new GetAtomMap(number), Patience)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.ForceYielding);
        var atoms = answer as AtomMap ?? throw new AskTimeoutException($"shard {number} is busy");
        var found = AtomListing.Take(atoms, list.TypePrefix, list.AddressPrefix, list.Limit + 1);
        var page = await shard.Ask<AtomList>(
            new DescribeAtoms([.. found.Take(list.Limit).Select(static atom => atom.Key)]), Patience);
        return page with { IsTruncated = found.Count > list.Limit };
    }
}
