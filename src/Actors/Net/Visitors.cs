using System.Collections.Immutable;
using Akka.Actor;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>To /user/net: like <see cref="SendRequest"/>, but dials these addresses if there is no connection. A
/// request to this node goes to its own handler, whose <see cref="SendResponse"/> is then the answer.</summary>
sealed record SendVisitorRequest(SendRequest Request, IReadOnlyList<string> Addresses)
{
    public ForeignPeer Foreign { get; init; }
}

/// <summary>What a dialled node is, if it does not belong to this network. It then stays a visitor whatever its
/// identify message says, and can send no requests.</summary>
enum ForeignPeer
{
    None,
    Holder,

    /// <summary>A node of another network, which is asked to treat this node as a visitor too.</summary>
    Network,
}

/// <summary>To /user/net of a visitor: this peer has authenticated, so the limits for strangers do not apply.</summary>
/// <param name="IsTrusted">False revokes it.</param>
sealed record TrustPeer(PeerId Peer, bool IsTrusted = true);

/// <summary>To /user/net of a node with open consensus: all peers but these are strangers, who share one memory budget
/// and give way at the limit of peers.</summary>
sealed record ReserveFor(ImmutableHashSet<PeerId> Peers);

/// <summary>To /user/net: at the limit of peers, other inbound peers give way to these members.</summary>
sealed record MakeRoomFor(ImmutableHashSet<PeerId> Members);

/// <summary>The peer manager's record of visitors: holders, and the nodes and clients of a market. They appear
/// in no peer list or event, so they take no part in gossip, sync or clock agreement.</summary>
sealed class Visitors(DialScheduler dials)
{
    /// <summary>Listed in a visitor's identify message. No stream uses it.</summary>
    public const string Marker = "/quilactors/visitor/1";

    /// <summary>The limit for connected visitors to which this node has never sent a request.</summary>
    public const int StrangersMax = 128;

    public static readonly TimeSpan IdleAfter = TimeSpan.FromMinutes(5);

    readonly SortedDictionary<PeerId, Instant> _lastUsed = [];
    readonly HashSet<PeerId> _expected = [];
    readonly Dictionary<PeerId, string> _lastFault = [];
    readonly Dictionary<PeerId, List<(SendRequest Request, IActorRef Asker)>> _waiting = [];

    public int Count => _lastUsed.Count;

    public bool Contains(PeerId peer) => _lastUsed.ContainsKey(peer);

    /// <summary>Whether a new connection counts as a visitor's until identify says otherwise.</summary>
    public bool Expects(PeerId peer) => _expected.Contains(peer);

    public void Add(PeerId peer, Instant now) => _lastUsed[peer] = now;

    /// <summary>The oldest strangers beyond the limit. Clients reconnect for their next request, so a market can have
    /// many more of them than connections.</summary>
    public IEnumerable<PeerId> Surplus() => _lastUsed.Where(pair => !Expects(pair.Key))
        .OrderByDescending(static pair => pair.Value).Skip(StrangersMax).Select(static pair => pair.Key);

    /// <summary>The node turned out to be an ordinary peer.</summary>
    public void Forget(PeerId peer)
    {
        _lastUsed.Remove(peer);
        _expected.Remove(peer);
    }

    /// <returns>Whether it was a visitor.</returns>
    public bool OnGone(PeerId peer)
    {
        Fail(peer, "connection lost");
        return _lastUsed.Remove(peer);
    }

    public void OnUsed(PeerId peer, Instant now)
    {
        if (!Contains(peer))
            return;
        _lastUsed[peer] = now;
        _expected.Add(peer);
    }

    public IEnumerable<PeerId> Idle(Instant now)
        => _lastUsed.Where(pair => now - pair.Value >= IdleAfter).Select(static pair => pair.Key);

    /// <summary>Queues a request until its peer has a session. True if it is the first that waits.</summary>
    public bool Enqueue(SendRequest request, IActorRef asker)
    {
        var isFirst = _waiting.TryAdd(request.To, []);
        if (_waiting[request.To] is { Count: < NetLimits.RequestsPerPeerMax } queue)
            queue.Add((request, asker));
        else
            asker.Tell(new RequestFailed(request.To, "too many requests under way"));
        return isFirst;
    }

    /// <summary>Leaves out texts that are not multiaddresses.</summary>
    public static Multiaddr[] AddressesOf(PeerId peer, IEnumerable<string> texts) => [.. texts
        .Select(text => Multiaddr.TryParse(text, out var address) ? address.WithPeer(peer) : null).OfType<Multiaddr>()];

    /// <param name="manager">Gets the <see cref="DialEnded"/>.</param>
    /// <returns>False if no dial was started.</returns>
    public bool Dial(PeerId peer, IReadOnlyList<string> texts, IActorRef manager, Instant now)
    {
        var addresses = AddressesOf(peer, texts);
        if (addresses.Length == 0)
        {
            Fail(peer, "not connected");
            return false;
        }
        _expected.Add(peer);
        // Only requests cause dials, and a holder that is back must be readable at once.
        var dial = new DialOnce(addresses, PeerSource.Configured) { BackoffMax = NetLimits.RedialMin };
        if (dials.AddOnce(dial, manager, now) is not { } refusal)
            return true;
        Fail(peer, _lastFault.GetValueOrDefault(peer, refusal));
        return false;
    }

    public void OnDialEnded(DialEnded ended)
    {
        if (ended is { Fault: { } fault, Address.Peer: { } peer })
            Fail(peer, _lastFault[peer] = fault);
    }

    public void OnSessionUp(SessionUp up)
    {
        _lastFault.Remove(up.Peer);
        foreach (var (request, asker) in _waiting.Remove(up.Peer, out var queue) ? queue : [])
            up.Session.Tell(request, asker);
    }

    void Fail(PeerId peer, string reason)
    {
        foreach (var (_, asker) in _waiting.Remove(peer, out var queue) ? queue : [])
            asker.Tell(new RequestFailed(peer, reason));
    }
}
