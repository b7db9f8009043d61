using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Validating;

/// <summary>Tells within ten seconds whether the peer of an address answers there, on a connection of its own.
/// </summary>
delegate Task<bool> AddressProbe(Multiaddr address);

/// <summary>Starts a check if one is due. Answer: <see cref="Reachability"/>, from those so far.</summary>
sealed record CheckReachability(ValidatorState Validators, PeerList Peers);

sealed record Reachability(string? Problem);

/// <summary>/user/seats/reachability of a ledger node: has other validators dial this one back, as in AutoNAT, and does
/// the same for them. It dials only addresses that the chain has for the asking validator.</summary>
sealed class ReachabilityActor : ReceiveActor
{
    const int WitnessesMax = 3, FailuresMin = 2;

    static readonly TimeSpan Interval = TimeSpan.FromMinutes(10), RetryInterval = TimeSpan.FromSeconds(30);
    static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    readonly Dictionary<PeerId, Instant> _served = [];
    readonly IActorRef _net;
    readonly OfferAddresses _rule;
    readonly AddressProbe _probe;
    ValidatorState _validators = ValidatorState.None;
    Multiaddr[] _own = [];
    Instant _due;
    bool _isChecking, _hadWitness;
    int _failures;
    uint _turn;

    public ReachabilityActor(IActorRef net, OfferAddresses rule, AddressProbe probe)
    {
        (_net, _rule, _probe) = (net, rule, probe);
        Receive<RequestReceived>(Serve);
        Receive<CheckReachability>(OnCheck);
        Receive<Checked>(done =>
        {
            _failures = done.IsReached switch { true => 0, false => _failures + 1, null => _failures };
            (_isChecking, _due) = (false, Now + (done.IsReached == true ? Interval : RetryInterval));
        });
    }

    static Instant Now => Clock.Steady(Context.System);

    string? Problem => _failures < FailuresMin ? null
        : $"it cannot be reached at {string.Join(" or ", _own.Select(static one => one.WithPeer(null)))}, which it "
            + "announces; open that port, or correct quil.validator.announce";

    protected override void PreStart() => _net.Tell(PeerProtocols.Reachability.ServedBy(Self));

    void Serve(RequestReceived request)
    {
        foreach (var (peer, _) in _served.Where(static one => Now - one.Value >= Deadline))
            _served.Remove(peer);
        if (AddressesOf(request.From) is [_, ..] addresses && _served.TryAdd(request.From, Now))
        {
            Background.Pipe(() => DialAsync(addresses), Sender,
                success: static isReached => new SendResponse(new[] { Convert.ToByte(isReached) }));
        }
        else
            Sender.Tell(new RefuseRequest("only for validators with a seat or a draw, and not this often"));
    }

    void OnCheck(CheckReachability check)
    {
        _validators = check.Validators;
        if (!_isChecking && AddressesOf(check.Peers.Self) is var own && !own.SequenceEqual(_own))
            (_own, _failures, _due) = (own, 0, default);
        Sender.Tell(new Reachability(Problem));
        if (_isChecking || _own is [])
            return;
        var able = check.Peers.Items.Where(peer => peer.Protocols.Contains(PeerProtocols.Reachability.Id)
            && AddressesOf(peer.Id) is [_, ..]).ToList();
        if (Now < _due && (_hadWitness || able is []))
            return;
        PeerId[] witnesses = [.. able.Take(WitnessesMax).Select(_ => able[(int)(_turn++ % able.Count)].Id)];
        var hasCallers = check.Peers.Items.Any(static peer => peer.Direction == PeerDirection.Inbound);
        (_isChecking, _hadWitness) = (true, able.Count > 0);
        Background.Pipe(() => CheckAsync(witnesses, hasCallers), Self, failure: static _ => new Checked(null));
    }

    /// <summary>Without a witness it dials itself. Many routers prevent that, so a caller counts as proof too.
    /// </summary>
    async Task<Checked> CheckAsync(PeerId[] witnesses, bool hasCallers)
    {
        if (witnesses is [])
            return new(hasCallers || await DialAsync(_own));
        bool? isReached = null;
        foreach (var witness in witnesses.TakeWhile(_ => isReached != true))
            isReached = await PeerProtocols.Reachability.AskAsync(_net, witness, default, Deadline) ?? isReached;
        return new(isReached);
    }

    async Task<bool> DialAsync(Multiaddr[] addresses)
        => (await Task.WhenAll(addresses.Select(_probe.Invoke))).Contains(true);

    Multiaddr[] AddressesOf(PeerId peer) => peer.Ed25519Key() is { } key
        ? [.. SeatList.AddressesOf(_validators.Needed.Where(one => one.Key == key), _rule.Accepts)] : [];

    /// <param name="IsReached">Null if no witness answered.</param>
    sealed record Checked(bool? IsReached);
}
