using System.Text;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>To /user/market. Answer: <see cref="FinalMarketRead"/>.</summary>
sealed record GetFinalMarket;

/// <param name="Final">Null until the node has seen a final frame.</param>
sealed record FinalMarketRead(FinalMarket? Final);

/// <summary>To /user/market: signs a request with this node's key. Answered like <see cref="SubmitRequest"/>.</summary>
sealed record SubmitOwn(IMarketRequest Body, ulong FinalFrame);

/// <summary>/user/market: serves the market of this node's chain to light clients. It reads the chain only when it is
/// asked, and at most once in a slot.</summary>
sealed class MarketServer : ReceiveActor, IInspectable
{
    /// <summary>The most calls that wait for the final frame, and the most that wait for the request pool.</summary>
    const int WaitingMax = 512;

    /// <summary>The most calls that read stored frames at once. Each is charged as a response of this size.</summary>
    const int SearchesMax = 4, SearchBytes = 64 << 10;

    static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(8);

    static readonly byte[] Busy = MarketWire.Encode(MarketReply.Unavailable, "it is busy");

    readonly Genesis _genesis;
    readonly NodeIdentity _identity;
    readonly IActorRef _net, _consensus;
    readonly TimeSpan _slot;
    readonly VisitorQuota _quota = new();
    readonly List<Action> _waiting = [];
    FinalMarket? _final;
    Instant _readAt;
    long _served, _throttled;
    int _submitting, _searches;

    MarketServer(Genesis genesis, NodeIdentity identity, IActorRef net, IActorRef consensus)
    {
        (_genesis, _identity, _net, _consensus) = (genesis, identity, net, consensus);
        _slot = TimeSpan.FromMilliseconds(genesis.Profile.SlotMilliseconds);
        Receive<RequestReceived>(OnCall);
        Receive<GetFinalMarket>(_ =>
        {
            var asker = Sender;
            WhenCurrent(() => asker.Tell(new FinalMarketRead(_final)));
        });
        Receive<FinalMarketRead>(OnRead);
        Receive<Submitted>(submitted =>
        {
            _submitting--;
            submitted.Asker.Tell(new SendResponse(submitted.Response));
        });
        Receive<Searched>(searched =>
        {
            _searches--;
            _quota.Charge(searched.From, isBonded: false, SearchBytes + searched.Response.Length, Now);
            searched.Asker.Tell(new SendResponse(searched.Response));
        });
        Receive<SubmitOwn>(own => consensus.Forward(new SubmitRequest(
            new PricedRequest(own.Body)
                .ToRequest(genesis.Filter, 0, own.FinalFrame + MarketHead.RequestFrames, identity.PublicKey)
                .Signed(identity.Seed))));
    }

    static Instant Now => Clock.Steady(Context.System);

    public static Props Props(Genesis genesis, NodeIdentity identity, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new MarketServer(genesis, identity, net, consensus));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["final frame"] = _final?.Header.Number ?? 0,
        ["recent clients"] = _quota.Peers,
        ["served"] = _served,
        ["throttled"] = _throttled,
    };

    protected override void PreStart() => _net.Tell(PeerProtocols.Market.ServedBy(Self));

    void OnCall(RequestReceived call)
    {
        var (asker, isOwn) = (Sender, call.From == _identity.PeerId);
        var from = PeerOrigin.Of(call.From, call.Address);
        var isBonded = call.From.Ed25519Key() is { } key && _final?.State.Market.OfferOf(key) is not null;
        if (!isOwn && (_waiting.Count >= WaitingMax || !_quota.TryAdmit(from, isBonded, call.Payload.Length, Now)))
        {
            _throttled++;
            asker.Tell(new SendResponse(Busy));
            return;
        }
        WhenCurrent(() =>
        {
            _served++;
            if (Serve(call.Payload.Span, from, asker) is not { } response)
                return;
            if (!isOwn)
                _quota.Charge(from, isBonded, response.Length, Now);
            asker.Tell(new SendResponse(response));
        });
    }

    /// <returns>Null if the response follows later.</returns>
    byte[]? Serve(ReadOnlySpan<byte> call, PeerOrigin from, IActorRef asker)
    {
        if (_final is null)
            return MarketWire.Encode(MarketReply.Unavailable, "it has no final frame yet");
        if (_final.State.Level < ChainLevel.Market)
            return MarketWire.Encode(MarketReply.Unavailable, "its network needs `quil upgrade finish` for a market");
        switch (MarketWire.ReadCall(call))
        {
            case MarketCall.Genesis:
                return [(byte)MarketReply.Ok, .. Encoding.UTF8.GetBytes(new MarketFile(_genesis, []).ToJson())];
            case MarketCall.Level:
                return [(byte)MarketReply.Ok, .. Canonical.ToArray(_final.Level)];
            case MarketQuery query:
                return _final.Respond(query);
            case TrailQuery trail:
                return _final.Respond(trail);
            case OriginQuery when _searches >= SearchesMax:
                return Busy;
            case OriginQuery origins:
                _searches++;
                Background.Pipe(() => OriginFinder.FindAsync(_consensus, origins), Self,
                    success: found => new Searched(asker, from, [(byte)MarketReply.Ok, .. Canonical.ToArray(found)]),
                    failure: _ => new Searched(asker, from, Busy));
                return null;
            case Request when _submitting >= WaitingMax:
                return Busy;
            case Request request when _final.Admits(request):
                _submitting++;
                var submit = new SubmitRequest(request) { From = from };
                Background.Pipe(() => _consensus.Ask<object>(submit, AskTimeout), Self,
                    success: answer => new Submitted(asker, ResponseTo(answer)),
                    failure: _ => new Submitted(asker, Busy));
                return null;
            default:
                return MarketWire.Encode(MarketReply.Refused, "the request is malformed, or not for visitors");
        }
    }

    void WhenCurrent(Action answer)
    {
        if (Now - _readAt < _slot)
        {
            answer();
            return;
        }
        _waiting.Add(answer);
        if (_waiting.Count == 1)
            Background.Pipe(() => ReadAsync(_final?.Header.Number ?? 0), Self,
                failure: static _ => new FinalMarketRead(null));
    }

    /// <summary>Finds nothing in the moment between a new certificate and its frame's promotion.</summary>
    async Task<FinalMarketRead> ReadAsync(ulong known)
    {
        var proof = await _consensus.Ask<FinalProof>(GetFinalProof.Instance, AskTimeout);
        if (proof.Certificate is not { } certificate || certificate.Source.Number <= known)
            return new FinalMarketRead(null);
        var light = await _consensus.Ask<LightRead>(new GetLight(Bytes32.Zero, certificate), AskTimeout);
        if (light.Final is not { } final)
            return new FinalMarketRead(null);
        return new FinalMarketRead(new FinalMarket(certificate, final.Header, final.State, light.Trail)
        {
            Owners = light.Coins,
            SeatTrail = light.Seats,
            Branch = [.. (await _consensus.Ask<FrameNode[]>(new GetBranch(0), AskTimeout))
                .SkipWhile(node => node.Selector != final.Selector)],
            Level = final.State.Validators.IsOpen
                ? await _consensus.Ask<LevelStanding>(new GetLevelStanding(), AskTimeout) : LevelStanding.Unknown,
        });
    }

    void OnRead(FinalMarketRead read)
    {
        (_final, _readAt) = (read.Final ?? _final, Now);
        foreach (var answer in _waiting)
            answer();
        _waiting.Clear();
    }

    static byte[] ResponseTo(object answer) => answer is RequestRefused refused
        ? MarketWire.Encode(MarketReply.Refused, refused.Reason)
        : [(byte)MarketReply.Ok];

    sealed record Searched(IActorRef Asker, PeerOrigin From, byte[] Response);

    sealed record Submitted(IActorRef Asker, byte[] Response);
}
