namespace QuilActors.Actors.Net;

/// <summary>What comes from a peer, over all its connections. Its session writes the list, the peer manager reads the
/// count.</summary>
sealed class PeerEar
{
    volatile Sources _sources = new([], 0);

    /// <summary>Changes whenever something came, and not when a connection ends.</summary>
    internal long Count => _sources.Count;

    /// <summary>The connection that takes this node's streams, its pings too, and how much came over it.</summary>
    internal (long Id, long Heard)? InUse => _sources.Open is [var oldest, ..] ? (oldest.Id, oldest.Heard) : null;

    internal void ListenTo(IEnumerable<IPeerConnection> connections)
    {
        IPeerConnection[] open = [.. connections];
        _sources = new(open, _sources.OverEnded + _sources.Open.Except(open).Sum(static ended => ended.Heard));
    }

    sealed record Sources(IPeerConnection[] Open, long OverEnded)
    {
        public long Count => OverEnded + Open.Sum(static connection => connection.Heard);
    }
}
