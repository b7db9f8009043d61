using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Gives the shard at a cut to members that have no past, page by page. What one has begun to ask for stays
/// while it goes on asking, however far the shard has come meanwhile.</summary>
sealed class PastTeller(ShardReplica replica)
{
    /// <summary>Between two pages it fetches their blobs.</summary>
    const int SilentFramesMax = 600;

    readonly SortedDictionary<Bytes32, (PastPages Pages, int Silent)> _told = [];

    public HgReply Answer(Bytes32 member, GetPast get)
    {
        _told.Remove(member, out var told);
        var pages = get.From == 0 && replica.Has(get.Cut) ? replica.PagesAt(get.Cut) : told.Pages;
        if (pages is null || pages.Told != get.From || !pages.Versions.Equals(get.Cut))
            return new HgRefused(HgRefusal.Unavailable, "this cut cannot be told here");
        var page = pages.Next(ReplicationLimits.PageBytesMax);
        if (pages.HasMore)
            _told.Add(member, (pages, 0));
        return new PastReply(pages.Told + (pages.HasMore ? 1u : 0), page.ToArray());
    }

    public void OnFrame()
    {
        foreach (var (member, (pages, silent)) in _told.ToList())
        {
            if (silent < SilentFramesMax) _told[member] = (pages, silent + 1);
            else _told.Remove(member);
        }
    }
}
