using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>A relay's admission rules for connections (links), reservations and circuits. Every circuit has a served
/// peer at one end. Pure, and not thread-safe.</summary>
sealed class RelayTable(int circuitsMax)
{
    /// <summary>Links with neither a reservation nor a circuit.</summary>
    public const int IdleLinksMax = 256;

    public static readonly TimeSpan ReservationLifetime = TimeSpan.FromHours(1);

    readonly SortedDictionary<long, Link> _links = [];
    readonly Dictionary<PeerId, (Link Link, Instant Expires)> _targets = [];
    readonly List<(Link Source, Link Target)> _circuits = [];
    HashSet<PeerId> _served = [];

    public int Circuits => _circuits.Count;

    public int Reservations => _targets.Keys.Count(Serves);

    public bool Serves(PeerId peer) => _served.Contains(peer);

    /// <summary>Replaces the served peers. Returns the links to close, whose circuits have no served end now.</summary>
    public long[] Serve(IEnumerable<PeerId> peers)
    {
        _served = [.. peers];
        return [.. _circuits.Where(circuit => !Serves(circuit.Source.Peer) && !Serves(circuit.Target.Peer))
            .Select(static circuit => circuit.Target.Id).Distinct()];
    }

    /// <summary>Returns a link to close if too many are idle: the oldest of the host that has the most.</summary>
    /// <param name="id">Higher for newer links.</param>
    public long? Add(long id, PeerId peer, IPAddress from)
    {
        _links.Add(id, new Link(id, peer, IpReach.NetOfHost(from)));
        var idle = _links.Values.Where(link => link.Circuits == 0 && !(IsTarget(link) && Serves(link.Peer))).ToList();
        if (idle.Count <= IdleLinksMax)
            return null;
        var evicted = idle.GroupBy(static link => link.Host).MaxBy(static host => host.Count())!.First().Id;
        Remove(evicted);
        return evicted;
    }

    /// <summary>Forgets a link and its reservation. Its circuits count until they are released.</summary>
    public void Remove(long id)
    {
        if (_links.Remove(id, out var link) && IsTarget(link))
            _targets.Remove(link.Peer);
    }

    /// <summary>A refused peer stays reachable for served peers only, because a member must contact a new holder
    /// before it adds it to the account.</summary>
    public RelayStatus Reserve(long id, Instant now)
    {
        if (!_links.TryGetValue(id, out var link))
            return RelayStatus.ReservationRefused;
        _targets[link.Peer] = (link, now + ReservationLifetime);
        return Serves(link.Peer) ? RelayStatus.Ok : RelayStatus.PermissionDenied;
    }

    /// <summary>Admits a circuit, which counts until <see cref="Release"/>.</summary>
    public RelayStatus Connect(long sourceId, PeerId peer, Instant now, out long targetId)
    {
        targetId = 0;
        if (!_links.TryGetValue(sourceId, out var source) || !_targets.TryGetValue(peer, out var target)
            || target.Expires <= now || !(Serves(peer) || Serves(source.Peer)))
            return RelayStatus.NoReservation;
        if (!HasRoomFor(source))
            return RelayStatus.ResourceLimitExceeded;
        _circuits.Add((source, target.Link));
        source.Circuits++;
        target.Link.Circuits++;
        targetId = target.Link.Id;
        return RelayStatus.Ok;
    }

    public void Release(long sourceId, long targetId)
    {
        var at = _circuits.FindIndex(circuit => circuit.Source.Id == sourceId && circuit.Target.Id == targetId);
        var (source, target) = _circuits[at];
        _circuits.RemoveAt(at);
        source.Circuits--;
        target.Circuits--;
    }

    bool IsTarget(Link link) => _targets.TryGetValue(link.Peer, out var target) && target.Link == link;

    /// <summary>A served peer may open half of the circuits. Strangers share three quarters, and since keys are free,
    /// their quota of an eighth applies per host.</summary>
    bool HasRoomFor(Link source)
    {
        if (_circuits.Count >= circuitsMax)
            return false;
        if (Serves(source.Peer))
            return _circuits.Count(circuit => circuit.Source.Peer == source.Peer) < circuitsMax / 2;
        var strangers = _circuits.FindAll(circuit => !Serves(circuit.Source.Peer));
        return strangers.Count < circuitsMax * 3 / 4
            && strangers.Count(circuit => circuit.Source.Host.Equals(source.Host)) < circuitsMax / 8;
    }

    sealed class Link(long id, PeerId peer, IPAddress host)
    {
        public long Id { get; } = id;

        public PeerId Peer { get; } = peer;

        public IPAddress Host { get; } = host;

        public int Circuits { get; set; }
    }
}
