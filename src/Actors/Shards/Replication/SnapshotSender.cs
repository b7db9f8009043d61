using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Sends snapshots to other members page by page. A snapshot stays available while its receiver keeps
/// requesting pages, however far the shard advances.</summary>
sealed class SnapshotSender(ShardReplica replica)
{
    /// <summary>The idle timeout, which is long because the receiver fetches blobs between pages.</summary>
    const int SilentFramesMax = 600;

    readonly SortedDictionary<Bytes32, (PastPages Pages, int Silent)> _transfers = [];

    public HgReply Answer(Bytes32 member, GetPast get)
    {
        _transfers.Remove(member, out var told);
        var pages = get.From == 0 && replica.Has(get.Cut) ? replica.PagesAt(get.Cut) : told.Pages;
        if (pages is null || pages.Told != get.From || !pages.Versions.Equals(get.Cut))
            return new HgRefused(HgRefusal.Unavailable, "this replica cannot serve that snapshot page");
        var page = pages.Next(ReplicationLimits.PageBytesMax);
        if (pages.HasMore)
            _transfers.Add(member, (pages, 0));
        return new PastReply(pages.Told + (pages.HasMore ? 1u : 0), page.ToArray());
    }

    public void OnFrame()
    {
        foreach (var (member, (pages, silent)) in _transfers.ToList())
        {
            if (silent < SilentFramesMax) _transfers[member] = (pages, silent + 1);
            else _transfers.Remove(member);
        }
    }
}
