namespace QuilActors.Actors.Net;

/// <summary>The connections to one peer, oldest first. A connection to a different process than the newest is suspect:
/// the peer restarted or moved, or two nodes share its key. It is kept only while it responds. Pure.</summary>
sealed class PeerConnections
{
    readonly List<IPeerConnection> _all = [];
    readonly Dictionary<long, long> _heard = [];

    internal IReadOnlyList<IPeerConnection> All => _all;

    internal IPeerConnection? Oldest => _all.Count > 0 ? _all[0] : null;

    internal IReadOnlyList<IPeerConnection> Suspects
        => [.. _all.Where(connection => connection.RemoteProcess != _all[^1].RemoteProcess)];

    /// <summary>False when there are too many.</summary>
    /// <param name="yields">The connection evicted for the new one, if any.</param>
    internal bool TryAdd(IPeerConnection connection, out IPeerConnection? yields)
    {
        yields = null;
        if (_all.Count >= NetLimits.ConnectionsPerPeerMax)
        {
            yields = _all.Find(older => older.RemoteProcess != connection.RemoteProcess);
            if (yields is null)
                return false;
            _all.Remove(yields);
        }
        _all.Add(connection);
        _all.Sort((left, right) => left.Id.CompareTo(right.Id));
        return true;
    }

    internal void Remove(long id) => _all.RemoveAll(connection => connection.Id == id);

    /// <summary>Starts a probe by recording each connection's activity counter.</summary>
    internal void StartProbe()
    {
        _heard.Clear();
        foreach (var connection in _all)
            _heard.Add(connection.Id, connection.Heard);
    }

    /// <summary>Removes and returns the suspect connections that have been silent since the probe started.</summary>
    internal IReadOnlyList<IPeerConnection> TakeSilent()
    {
        var silent = Suspects.Where(connection => !HasSpoken(connection)).ToArray();
        _all.RemoveAll(silent.Contains);
        return silent;
    }

    /// <summary>Two responsive connections to different processes; null if there is only one process.</summary>
    internal (IPeerConnection One, IPeerConnection Other)? Twins()
        => Suspects is [var other, ..] && HasSpoken(_all[^1]) ? (other, _all[^1]) : null;

    bool HasSpoken(IPeerConnection connection)
        => _heard.TryGetValue(connection.Id, out var heard) && heard != connection.Heard;
}
