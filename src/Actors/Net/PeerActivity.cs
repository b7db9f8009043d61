namespace QuilActors.Actors.Net;

/// <summary>Counts incoming activity on all connections to a peer. Written by its session, read by the
/// manager.</summary>
sealed class PeerActivity
{
    volatile Sources _sources = new([], 0);

    /// <summary>Changes when data arrives, but not when a connection ends.</summary>
    internal long Count => _sources.Count;

    /// <summary>The connection that carries our streams, including pings, and its activity counter.</summary>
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
