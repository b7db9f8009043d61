using Akka.Actor;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Detects that a projection is far behind a shard's feed, as it is for minutes after a large snapshot. Each
/// queued change retains a map of atoms, so the shard then takes no batches from other members. The probe is Akka's
/// <see cref="Identify"/>, which every actor answers in the order of its mailbox.</summary>
sealed class FeedBacklog
{
    public const int FactsPerProbe = 1024;

    /// <summary>An append of this many batches is part of a catch-up, unless its sender knows better.</summary>
    public const int CatchUpBatches = 64;

    public static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(5);

    readonly HashSet<IActorRef> _awaited = [];
    long _told, _toldAtProbe;
    Instant _probedAt;

    bool IsProbeDue => _told - _toldAtProbe >= FactsPerProbe;

    /// <summary>Whether to pause a catch-up, which queues changes much faster than writers do.</summary>
    public bool IsBehind => _awaited.Count > 0 && IsProbeDue;

    public bool IsFull(Instant now) => IsBehind && now - _probedAt >= DelayMax;

    /// <summary>Whether to refuse an append of so many batches.</summary>
    /// <param name="isCatchUp">The sender's mark, if it has one.</param>
    public bool Refuses(int batches, Instant now, bool? isCatchUp = null)
        => (isCatchUp ?? batches >= CatchUpBatches) ? IsBehind : IsFull(now);

    /// <summary>The sender's mark: the replica is far behind, and no write waits for these batches.</summary>
    /// <param name="last">The last batch that fits into the append.</param>
    /// <param name="awaited">The first one for which a write waits.</param>
    public static bool IsCatchUp(SendAppend send, ulong last, ulong awaited)
        => last < awaited && (last < send.To || last + 1 >= send.From + CatchUpBatches);

    /// <param name="facts">All that the feed has sent so far.</param>
    public void OnTold(long facts, IEnumerable<IActorRef> projections, Instant now)
    {
        _told = facts;
        if (_awaited.Count > 0 || !IsProbeDue)
            return;
        (_toldAtProbe, _probedAt) = (facts, now);
        foreach (var projection in projections)
        {
            _awaited.Add(projection);
            projection.Tell(new Identify(projection));
        }
    }

    /// <summary>It has answered the probe, or stopped.</summary>
    public void OnDrained(IActorRef projection) => _awaited.Remove(projection);
}
