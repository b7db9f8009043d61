using System.Net;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Net;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>Runs the node's <see cref="Router"/>: feeds it peers and frames from /user/net, and emits frames, signature
/// checks and candidates. A single timer tracks the router's deadline.</summary>
sealed class RouterActor : ReceiveActor, IWithTimers
{
    const string DeadlineTimer = "deadline", HeldTimer = "held";

    readonly JoinedKeys _joined = new();
    readonly PendingRouterRequests _askers = new();
    readonly Dictionary<(PeerId, KeyFamily), IActorRef> _open = [];
    readonly ChannelTracker _channels = new();
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly TopicsSettings _settings;
    readonly IActorRef _net;
    readonly Router _router;
    readonly HeldFrames _held;
    readonly SignatureChecks _checks;
    Instant? _armed, _heldUntil;
    bool _mustReconnect, _flushing, _hasPenalties;

    public RouterActor(
        NodeIdentity identity, TopicsSettings settings, IActorRef net, IActorRef verifiers, int seed)
    {
        (_settings, _net) = (settings, net);
        _checks = new SignatureChecks(verifiers, settings.Signatures);
        var now = Now;
        var signer = settings.Router.Signed
            ? MessageSigner.Ed25519Key(identity.Seed.Span, now, settings.Signatures)
            : MessageSigner.None(identity.PeerId);
        _router = new Router(settings.Router, signer, new Random(seed), now);
        _held = new HeldFrames(settings, () => _router.ChecksPending, _router.ChecksPendingFrom);
        ReceiveOwnNode();
        ReceiveScores();
        ReceiveNet();
        Receive<SignaturesVerified>(OnVerified);
        Receive<VerdictsReached>(OnVerdicts);
        Receive<HeldTooLong>(_ =>
        {
            _heldUntil = null;
            TakeHeld();
        });
        Receive<DeadlineReached>(_ => OnDeadline());
        Receive<Flush>(_ => OnFlush());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>For the invariants of a simulation.</summary>
    public PeerScores Scores => _router.Scores;

    static Instant Now => Clock.Steady(Context.System);

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(PeerConnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerReconnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerIdentified));
        Context.System.EventStream.Subscribe(Self, typeof(WorkVerified));
        foreach (var version in WireVersion.All)
            _net.Tell(new RegisterChannelHandler(version.ProtocolId, Self, _settings.Router.RpcBytesMax));
        _net.Tell(new GetPeers());
        Context.Parent.Tell(new RouterStarted());
        Arm();
    }

    /// <summary>Reconnects all peers, because they send their subscriptions only once per connection.</summary>
    protected override void PostRestart(Exception reason)
    {
        _mustReconnect = true;
        base.PostRestart(reason);
    }

    void ReceiveOwnNode()
    {
        Receive<JoinKey>(join =>
        {
            _joined.Add(join);
            Give(new RouterInput.Join(join.Key, join.Score));
        });
        Receive<LeaveKey>(leave =>
        {
            _joined.Remove(leave.Key);
            Give(new RouterInput.Leave(leave.Key));
        });
        Receive<PublishKey>(publish => Give(_askers.Add(publish, Sender)));
        Receive<AwaitPeers>(wait =>
        {
            _askers.Add(wait, Sender, Now);
            FlushSoon();
        });
        Receive<GetTopics>(_ => Sender.Tell(RouterLists.TopicsOf(_router)));
    }

    void ReceiveScores()
    {
        Receive<SetApplicationScore>(set => Give(new RouterInput.ApplicationScored(set.Peer, set.Value)));
        Receive<WorkVerified>(verified => _router.Scores.Verified(verified.Peer, verified.Finding, Now));
        Receive<RestorePenalties>(restore =>
        {
            _router.Scores.Restore(restore.Items, _settings.Router.KeyScore, Now);
            _hasPenalties = true;
        });
        Receive<GetScores>(_ => Sender.Tell(RouterLists.ScoresOf(_router, Clock.Now(Context.System)) with
        {
            Penalties = _hasPenalties ? _router.Scores.Penalties() : null,
        }));
    }

    void ReceiveNet()
    {
        Receive<PeerConnected>(_ => _net.Tell(new GetPeers()));
        Receive<PeerIdentified>(_ => _net.Tell(new GetPeers()));
        Receive<PeerDisconnected>(gone => Forget(gone.Peer));
        Receive<PeerReconnected>(again =>
        {
            _channels.ResetRetries(again.Peer, Now);
            Arm();
        });
        Receive<PeerList>(OnPeers);
        Receive<FrameReceived>(OnFrame);
        Receive<ChannelOpened>(OnChannelOpened);
        Receive<ChannelFailed>(failed =>
        {
            if (WireVersion.Find(failed.ProtocolIds[0]) is { } version)
                OnChannelLost(failed.Peer, version.Family);
        });
        Receive<ChannelClosed>(closed =>
        {
            if (closed.Outbound && WireVersion.Find(closed.ProtocolId) is { } version)
                OnChannelLost(closed.Peer, version.Family);
        });
        Receive<FrameDropped>(OnDropped);
        Receive<FramesWritten>(written =>
        {
            if (WireVersion.Find(written.ProtocolId) is { } version)
                Give(new RouterInput.Written(written.To, version.Family, written.FrameBytes));
        });
    }

    /// <summary>Brings the router's peers in line with those of the net.</summary>
    void OnPeers(PeerList list)
    {
        if (_mustReconnect)
        {
            _mustReconnect = false;
            foreach (var peer in list.Items)
                _net.Tell(new DisconnectFrom(peer.Id, "the router restarted"));
            return;
        }
        foreach (var gone in _channels.Known.Except(list.Items.Select(peer => peer.Id)))
            Forget(gone);
        foreach (var peer in list.Items)
        {
            if (!_channels.IsKnown(peer.Id))
            {
                var early = _channels.Add(peer.Id, Now);
                Give(new RouterInput.PeerConnected(
                    peer.Id, peer.Direction == PeerDirection.Outbound, AddressesOf(peer)));
                foreach (var (version, frame) in early)
                    Give(new RouterInput.RpcReceived(peer.Id, version.Family, frame));
            }
            if (!peer.SignedRecord.IsEmpty)
                _router.On(new RouterInput.RecordKnown(peer.Id, peer.SignedRecord), Now);
            foreach (var ids in _channels.TakeWanted(peer.Id, peer.Protocols))
                _net.Tell(new OpenChannel(peer.Id, ids, Self));
        }
        Arm();
    }

    void Forget(PeerId peer)
    {
        _channels.Remove(peer);
        foreach (var family in Enum.GetValues<KeyFamily>())
            _open.Remove((peer, family));
        Give(new RouterInput.PeerDisconnected(peer));
    }

    void OnFrame(FrameReceived received)
    {
        if (!_held.TryHold(received, Now))
            TakeFrame(received);
        else if (_heldUntil is null)
            TakeHeld();
    }

    void TakeHeld()
    {
        var now = Now;
        while (_held.Take(now) is { } frame)
            TakeFrame(frame);
        // Deadlines only grow, so a timer that is already set is never late.
        if (_heldUntil is null && (_heldUntil = _held.Deadline) is { } until)
            Timers.StartSingleTimer(HeldTimer, new HeldTooLong(), until - now);
    }

    void TakeFrame(FrameReceived received)
    {
        received.Release();
        if (WireVersion.Find(received.ProtocolId) is not { } version)
            return;
        if (_channels.IsKnown(received.From))
            Give(new RouterInput.RpcReceived(received.From, version.Family, received.Frame));
        else if (!_channels.TryKeepEarly(received.From, version, received.Frame))
            _log.Debug("dropped a frame from {0}, which is not yet a known peer", received.From);
    }

    void OnVerified(SignaturesVerified verified)
    {
        foreach (var item in verified.Items)
            Give(new RouterInput.SignatureChecked(item.Ticket, item.Valid));
        TakeHeld();
    }

    void OnVerdicts(VerdictsReached reached)
    {
        foreach (var item in reached.Items)
            Give(new RouterInput.Validated(item.Ticket, item.Verdict));
        TakeHeld();
    }

    void OnChannelOpened(ChannelOpened opened)
    {
        if (WireVersion.Find(opened.ProtocolId) is not { } version || !_channels.IsKnown(opened.Peer))
            return;
        _channels.Opened(opened.Peer, version.Family);
        _open[(opened.Peer, version.Family)] = opened.Channel;
        Give(new RouterInput.ChannelOpened(opened.Peer, version));
    }

    void OnChannelLost(PeerId peer, KeyFamily family)
    {
        _channels.Lost(peer, family, Now);
        _open.Remove((peer, family));
        Give(new RouterInput.ChannelClosed(peer, family));
    }

    /// <summary>Gossip repairs a lost message, but not a lost control message. In that case the channel is reopened,
    /// with all subscriptions and an empty mesh.</summary>
    void OnDropped(FrameDropped dropped)
    {
        if (WireVersion.Find(dropped.ProtocolId) is not { } version || !_channels.IsOpen(dropped.To, version.Family))
            return;
        if (dropped.Priority != FramePriority.Control)
        {
            Give(new RouterInput.Written(dropped.To, version.Family, dropped.FrameBytes));
            return;
        }
        _log.Warning("the control queue to {0} is full; reopening its channel", dropped.To);
        _net.Tell(new CloseChannel(dropped.To, dropped.ProtocolId));
        OnChannelLost(dropped.To, version.Family);
    }

    void OnDeadline()
    {
        _armed = null;
        foreach (var (peer, ids) in _channels.TakeDue(Now))
            _net.Tell(new OpenChannel(peer, ids, Self));
        var begun = Now;
        _router.OnDeadline(begun);
        if (Now - begun is var took && took > _settings.SlowHeartbeatShare * _settings.Router.HeartbeatInterval)
            _log.Warning("a heartbeat of the router took {0:0} ms", took.TotalMilliseconds);
        FlushSoon();
    }

    void Give(RouterInput input)
    {
        _router.On(input, Now);
        FlushSoon();
    }

    /// <summary>Defers effects until after the messages now in the mailbox, so that a burst shares RPCs, checks and
    /// system calls.</summary>
    void FlushSoon()
    {
        if (_flushing)
            return;
        if (!_router.MayHaveEffects && !_askers.HasWaits)
        {
            Arm();
            return;
        }
        _flushing = true;
        Self.Tell(new Flush());
    }

    void OnFlush()
    {
        _flushing = false;
        do
        {
            while (_router.TryTake(out var effect))
                CarryOut(effect);
        }
        while (_checks.TryCheckLone(_router, Now));
        _checks.TellVerifiers();
        _joined.TellCandidates();
        if (_askers.HasWaits)
            _askers.AnswerWaits(_router, Now);
        Arm();
    }

    void CarryOut(RouterEffect effect)
    {
        switch (effect)
        {
            case RouterEffect.SendRpc send: Send(send); break;
            case RouterEffect.VerifySignature check: _checks.Add(check); break;
            case RouterEffect.Validate v: Validate(v); break;
            case RouterEffect.Deliver deliver: _joined.TellOthers(deliver); break;
            case RouterEffect.Published published: _askers.Answer(published); break;
            case RouterEffect.ResetChannel reset:
                _net.Tell(new DisconnectFrom(reset.Peer, reset.Reason));
                break;
            case RouterEffect.Disconnect disconnect:
                _net.Tell(new DisconnectFrom(disconnect.Peer, disconnect.Reason));
                break;
            case RouterEffect.Exchange exchange: DialExchanged(exchange); break;
            case RouterEffect.DialDirect dial: DialDirect(dial.Peer); break;
            case RouterEffect.Noted noted: RouterEventLog.Tell(Context.System.EventStream, _log, noted); break;
            default: throw new System.Diagnostics.UnreachableException();
        }
    }

    void Send(RouterEffect.SendRpc send)
    {
        var priority = send.Lane switch
        {
            RpcLane.Control => FramePriority.Control,
            RpcLane.Own => FramePriority.Own,
            _ => FramePriority.Forward,
        };
        var channel = _open.GetValueOrDefault((send.To, send.Version.Family), _net);
        channel.Tell(new SendFrame(send.To, send.Version.ProtocolId, send.Rpc, priority));
    }

    void Validate(RouterEffect.Validate validate)
    {
        if (_joined.TryAddCandidate(validate))
            return;
        // All its bits are joined, each by another mask: others rely on us to pass it on.
        var verdict = validate.Key.Family == KeyFamily.Mask ? Verdict.Accept : Verdict.LocalFault;
        _router.On(new RouterInput.Validated(validate.Ticket, verdict), Now);
    }

    void DialExchanged(RouterEffect.Exchange exchange)
    {
        if (SignedPeerRecord.TryOpen(exchange.SignedRecord.Span, out var record, _settings.Signatures)
            && record.Peer == exchange.Peer
            && record.Addresses.Where(address => address.IsFor(exchange.From)).ToArray() is { Length: > 0 } told)
            _net.Tell(new DialOnce([.. told.Select(address => address.WithPeer(record.Peer))], PeerSource.Exchange),
                ActorRefs.NoSender);
    }

    void DialDirect(PeerId peer)
    {
        foreach (var address in _settings.DirectAddresses.Where(address => address.Peer == peer))
            _net.Tell(new ConnectTo(address));
    }

    void Arm()
    {
        var router = _router.Deadline;
        var channels = _channels.Deadline;
        var next = channels is { } c && (router is null || c < router) ? c : router;
        if (_askers.Deadline is { } wait && !(next <= wait))
            next = wait;
        if (next == _armed)
            return;
        _armed = next;
        if (next is not { } deadline)
        {
            Timers.Cancel(DeadlineTimer);
            return;
        }
        var delay = deadline - Now;
        Timers.StartSingleTimer(
            DeadlineTimer, new DeadlineReached(), delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
    }

    static IReadOnlyList<IPAddress> AddressesOf(PeerInfo peer)
        => peer.Addresses.Count > 0 && IPAddress.TryParse(peer.Addresses[0].Host, out var ip) ? [ip] : [];

    sealed record HeldTooLong;

    sealed record Flush;

    sealed record DeadlineReached;
}
