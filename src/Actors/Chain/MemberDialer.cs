using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>/user/member-dialer: connects this node to active members that its settings do not name, since quorums need
/// direct connections. It asks a connected member for the signed peer record of a missing one. It runs while the node
/// is a learner, changes its membership or hears too few members to trust them, and once the members differ from those
/// of the genesis.</summary>
sealed class MemberDialer : ReceiveActor, IWithTimers
{
    const int SlotsPerRound = 8;
    const int LookupsPerRound = 8;

    readonly NodePorts _ports;
    readonly IActorRef _net;
    MembershipStatus _standing = MembershipStatus.None;
    Dictionary<PeerId, PeerInfo> _peers = [];

    MemberDialer(NodePorts ports, IActorRef net, IActorRef consensus)
    {
        (_ports, _net) = (ports, net);
        Receive<RoundDue>(_ => consensus.Tell(GetMembers.Instance));
        Receive<MembershipStatus>(standing =>
        {
            _standing = standing;
            net.Tell(new MakeRoomFor(
                [.. standing.CurrentKeys.Select(static key => PeerId.FromEd25519(key.ToArray()))]));
            net.Tell(new GetPeers());
        });
        Receive<PeerList>(OnPeers);
        Receive<RequestReceived>(request => Sender.Tell(new SendResponse(
            request.Payload.Length == Bytes32.Length && IsMember(request.From)
                && _peers.GetValueOrDefault(PeerId.FromEd25519(request.Payload.Span)) is { } peer && IsMember(peer.Id)
                && peer.SignedRecord.Length <= PeerProtocols.Locate.ResponseBytesMax ? peer.SignedRecord : default)));
        Receive<ResponseReceived>(Dial);
        // The next round asks again.
        Receive<RequestFailed>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new MemberDialer(ports, net, consensus));

    protected override void PreStart()
    {
        _net.Tell(PeerProtocols.Locate.ServedBy(Self));
        Timers.StartPeriodicTimer(nameof(RoundDue), new RoundDue(),
            SlotsPerRound * TimeSpan.FromMilliseconds(_ports.Genesis.Profile.SlotMilliseconds));
    }

    void OnPeers(PeerList list)
    {
        _peers = list.Items.ToDictionary(static peer => peer.Id);
        var needsAll = _standing is not { Changed: 0, WaitsFor: null }
            || RollbackStatus.Of(Context.System).Verdict.Learners != StateParts.None;
        if (_standing.Validators.IsOpen)
        {
            var scope = list.Advertised.Select(static own => own.Reach).DefaultIfEmpty(Reach.Everywhere).Max();
            SeatDialer.Connect(_net, NodeRandomness.Of(Context.System).Random, _standing, list, new(scope, false), []);
        }
        if (!IsMember(list.Self) || !(needsAll || _ports.Keys.View.LacksWitnesses))
            return;
        var random = NodeRandomness.Of(Context.System).Random;
        var guides = list.Items
            .Where(peer => peer.Silence is null && peer.Protocols.Contains(PeerProtocols.Locate.Id)).ToList();
        var missing = _standing.ActiveKeys.Where(key => key != _ports.Identity.PublicKey)
            .Select(static key => key.ToArray())
            .Where(key => guides.Count > 0 && !_peers.ContainsKey(PeerId.FromEd25519(key)));
        foreach (var key in missing.OrderBy(_ => random.Next()).Take(needsAll ? LookupsPerRound : 1))
        {
            var guide = guides[(int)(random.Next() % (ulong)guides.Count)];
            _net.Tell(PeerProtocols.Locate.Request(guide.Id, key, Deadlines.Replica));
        }
    }

    void Dial(ResponseReceived response)
    {
        if (_peers.GetValueOrDefault(response.From) is { Addresses: [var guide, ..] }
            && SignedPeerRecord.TryOpen(response.Payload.Span, out var record, _ports.Signatures)
            && IsMember(record.Peer) && record.Addresses.Where(address => address.IsFor(guide.Reach))
                .Select(address => address.WithPeer(record.Peer)).ToArray() is { Length: > 0 } addresses)
            _net.Tell(new DialOnce(addresses, PeerSource.Exchange), ActorRefs.NoSender);
    }

    bool IsMember(PeerId peer) => peer.Ed25519Key() is { } key && _standing.CurrentKeys.Contains(key);

    sealed record RoundDue;
}
