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

    readonly SortedDictionary<Bytes32, Transfer> _transfers = [];

    public HgReply Answer(Bytes32 member, GetSnapshotPage get)
    {
        var known = _transfers.GetValueOrDefault(member);
        // The reply was lost or late.
        if (get.From > 0 && known?.Request == get)
            return known.Reply;
        var pages = get.From == 0 && replica.Has(get.Cut) ? replica.PagesAt(get.Cut) : known?.Rest;
        if (pages is null || pages.Told != get.From || !pages.Versions.Equals(get.Cut))
            return new HgRefused(HgRefusal.Unavailable, "this replica cannot serve that snapshot page");
        var page = pages.Next(ReplicationLimits.PageBytesMax);
        var reply = new SnapshotPageReply(pages.Told + (pages.HasMore ? 1u : 0), page.ToArray());
        if (pages.HasMore || get.From > 0) _transfers[member] = new Transfer(get, reply, pages.HasMore ? pages : null);
        else _transfers.Remove(member);
        return reply;
    }

    public void OnFrame()
    {
        foreach (var (member, transfer) in _transfers.ToList())
        {
            if (++transfer.SilentFrames > SilentFramesMax)
                _transfers.Remove(member);
        }
    }

    /// <param name="Rest">Null after the last page.</param>
    sealed record Transfer(GetSnapshotPage Request, SnapshotPageReply Reply, SnapshotPages? Rest)
    {
        public int SilentFrames { get; set; }
    }
}
