using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Net;

/// <summary>/user/net: meets peers and routes to their sessions. Children: listener, peers/&lt;id&gt;. It takes
/// <see cref="RegisterProtocol"/>, <see cref="RegisterChannelHandler"/>, <see cref="SendRequest"/>,
/// <see cref="OpenChannel"/>, <see cref="SendFrame"/>, <see cref="CloseChannel"/>, <see cref="ConnectTo"/>,
/// <see cref="DisconnectFrom"/> and <see cref="GetPeers"/>.</summary>
sealed class PeerManager : ReceiveActor, IWithTimers, IInspectable
{
    readonly NetState _state;
    readonly Dictionary<PeerId, SessionUp> _sessions = [];
    readonly Dictionary<PeerId, PeerInfo> _infos = [];
    readonly Dictionary<PeerId, int> _renewalsAtStart = [];
    readonly ConnectionEnds _ends = new(), _refused = new();
    readonly IRandomSource _random;
    readonly PeerLivenessMonitor _watch;
    readonly DuplicateKeyDetector _duplicateKey = new();
    readonly Visitors _visitors;
    int _renewals;
    IActorRef _peers = ActorRefs.Nobody;
    IActorRef _discovery = ActorRefs.Nobody;

    internal PeerManager(NetState state)
    {
        _state = state;
        _random = NodeRandomness.Of(Context.System).Random.Fork("net");
        _watch = new PeerLivenessMonitor(state.Settings.SilentAfter);
        _visitors = new Visitors(state.Dials);
        Receive<ConnectionUp>(OnConnectionUp);
        Receive<DialFailed>(OnDialFailed);
        Receive<InboundFailed>(OnInboundFailed);
        Receive<ConnectionOver>(over => _ends.Add(over.Reason));
        Receive<RedialDue>(_ => Redial());
        Receive<LookDue>(_ =>
        {
            if (_watch.Poll(Context.System, _state.Dials))
                Redial();
            foreach (var idle in _visitors.Idle(Clock.Steady(Context.System)))
                Disconnect(idle, "the visitor is idle");
        });
        Receive<ListenerBound>(OnListenerBound);
        Receive<InterfacesFound>(OnInterfaces);
        Receive<DuplicateKeyReported>(OnDuplicateKey);
        Receive<DuplicateKeyGone>(_ => _duplicateKey.OnGone(Context.System));
        Receive<SessionUp>(OnSessionUp);
        Receive<EndSession>(end =>
        {
            _sessions.Remove(end.Peer);
            end.Session.Tell(PoisonPill.Instance);
        });
        Receive<SessionGone>(OnSessionGone);
        Receive<PeerInfoChanged>(OnPeerInfo);
        Receive<RegisterProtocol>(r => Register(new ProtocolEntry(
            r.ProtocolId, r.Handler, false, Math.Min(r.RequestBytesMax, NetLimits.MessageBytesMax),
            Math.Min(r.ResponseBytesMax, NetLimits.MessageBytesMax), r.AllowsVisitors, r.KeepsStreams)));
        Receive<RegisterChannelHandler>(r => Register(new ProtocolEntry(
            r.ProtocolId, r.Handler, true, Math.Min(r.FrameBytesMax, NetLimits.MessageBytesMax), 0)));
        Receive<SendRequest>(OnSendRequest);
        Receive<SendVisitorRequest>(OnVisitorRequest);
        Receive<DialEnded>(OnVisitorDialEnded);
        Receive<TrustPeer>(trust => _state.Trust(trust.Peer, trust.IsTrusted));
        Receive<ReserveFor>(reserve => _state.Reserve(reserve.Peers));
        Receive<MakeRoomFor>(room => _state.Members = room.Members);
        Receive<OpenChannel>(OnOpenChannel);
        Receive<SendFrame>(OnSendFrame);
        Receive<CloseChannel>(close => SessionOf(close.Peer)?.Forward(close));
        Receive<ConnectTo>(OnConnectTo);
        Receive<DialOnce>(OnDialOnce);
        Receive<DialDuplicate>(OnDialDuplicate);
        Receive<DisconnectFrom>(disconnect => SessionOf(disconnect.Peer)?.Tell(disconnect));
        Receive<GetPeers>(_ => Sender.Tell(List()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    IEnumerable<PeerInfo> Peers => _infos.Values.Where(info => !_visitors.Contains(info.Id));

    int PeerCount => _infos.Count - _visitors.Count;

    /// <summary>The props of /user/net. The actor starts the transport; the caller disposes it.</summary>
    public static Props Props(NetSettings settings, ITransport transport, NodeIdentity identity)
    {
        var state = new NetState(transport, settings, identity);
        return NodeProps.Of(() => new PeerManager(state));
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["self"] = $"{_state.Identity}",
        ["listening"] = _state.Listening.Select(address => $"{address}"),
        ["told on site"] = _state.AddressesFor(Reach.Site).Select(address => $"{address}"),
        ["told everywhere"] = _state.AddressesFor(Reach.Everywhere).Select(address => $"{address}"),
        ["peers"] = Peers.OrderBy(info => info.Id).Select(info => $"{info.Id} {info.Direction}"),
        ["visitors"] = _visitors.Count,
        ["peers at most"] = _state.Settings.PeersMax,
        ["addresses kept"] = _state.Dials.Count,
        ["dials under way"] = _state.Dials.InFlight,
        ["block links open"] = _state.BlockLinks?.Counts.Open ?? 0,
        ["protocols"] = _state.Protocols,
    };

    protected override void PreStart()
    {
        var now = Clock.Steady(Context.System);
        // Sessions answer these requests themselves.
        if (_state.BlockLinks is not null && PeerProtocols.BlockLink is var link)
            _state.Register(new(link.Id, ActorRefs.Nobody, false, link.RequestBytesMax, link.ResponseBytesMax));
        _state.Renew((ulong)now.UnixMilliseconds);
        foreach (var address in _state.Settings.Bootstrap)
            _state.Dials.Add(address, now, PeerSource.Bootstrap);
        _peers = Context.ActorOf(PeerSessions.Props(_state, Self), "peers");
        if (!_state.TransportStarted)
            _state.Transport.Start(new ToManager(Self));
        _state.TransportStarted = true;
        Context.ActorOf(Listener.Props(_state), "listener");
        if (_state.Settings.Discovery.Mode != DiscoveryMode.Off)
            _discovery = Context.ActorOf(
                DiscoveryActor.Props(_state.Settings.Discovery, _state.Identity.PeerId, Self), "discovery");
        Timers.StartPeriodicTimer(nameof(LookDue), new LookDue(), _watch.Interval, _watch.Interval);
        Redial();
    }

    protected override void PreRestart(Exception reason, object? message)
    {
        foreach (var peer in _sessions.Keys)
            _state.Dials.OnPeerGone(peer, Clock.Steady(Context.System), NextJitter());
        base.PreRestart(reason, message);
    }

    void OnConnectionUp(ConnectionUp up)
    {
        var connection = up.Connection;
        var isSelf = connection.Remote == _state.Identity.PeerId;
        var source = up.Attempt is { } attempt
            ? _state.Dials.OnReached(attempt, connection.Remote, connection.IsOwn)
            : up.Source;
        if (isSelf)
            OnSelf(connection);
        else if (!_infos.ContainsKey(connection.Remote) && !HasRoomFor(connection.Remote))
        {
            const string Reason = "too many peers";
            connection.Close(Reason);
            if (up.Attempt is null)
                _refused.Add(Reason);
            _state.Dials.OnPeerGone(connection.Remote, Clock.Steady(Context.System), NextJitter());
        }
        else
        {
            var now = Clock.Steady(Context.System);
            _state.Dials.OnPeerConnected(connection.Remote, now, connection.Direction == PeerDirection.Inbound);
            if (!_infos.ContainsKey(connection.Remote) && _visitors.Expects(connection.Remote))
                _visitors.Add(connection.Remote, now);
            _infos.TryAdd(connection.Remote, new PeerInfo(
                connection.Remote, [connection.RemoteAddress], connection.Direction, [], "",
                Clock.Now(Context.System), null)
            { Source = source });
            _renewalsAtStart.TryAdd(connection.Remote, _renewals);
            _peers.Tell(new Attach(connection, source) { Replaces = _watch.SilentSession(connection.Remote) });
        }
        Redial();
    }

    /// <summary>At the limit, evicts the newest other inbound peer to admit a configured one or a member. A visitor
    /// evicts its oldest stranger for anyone, so that idle connections cannot lock its account out.</summary>
    bool HasRoomFor(PeerId peer)
    {
        if (PeerCount < _state.Settings.PeersMax || _visitors.Expects(peer))
            return true;
        if (Peers.Where(info => _state.IsStranger(info.Id)).OrderBy(info => (info.ConnectedSince, info.Id))
            .ElementAtOrDefault(PeerCount - _state.Settings.PeersMax) is { } oldest)
        {
            Disconnect(oldest.Id, "too many peers");
            return true;
        }
        if (!_state.HasPriority(peer) || Dispensable is not { } stranger)
            return false;
        Disconnect(stranger.Id, "a kept peer needs its place");
        return true;
    }

    PeerInfo? Dispensable => Peers.Where(info => info.Source == PeerSource.Inbound && !_state.HasPriority(info.Id))
        .MaxBy(static info => (info.ConnectedSince, info.Id));

    /// <summary>Handles a connection to this process or to another node with our key. The latter is redialled to check
    /// whether it is still running.</summary>
    void OnSelf(IPeerConnection connection)
    {
        connection.Close(connection.IsOwn ? "that is ourselves" : "another node has this node's key");
        if (connection.IsOwn)
            return;
        _state.Dials.OnPeerGone(connection.Remote, Clock.Steady(Context.System), NextJitter());
        _duplicateKey.OnMet(Context.System, connection.RemoteAddress);
        Timers.StartSingleTimer(nameof(DuplicateKeyGone), new DuplicateKeyGone(), NetLimits.TwinGoneAfter);
    }

    /// <summary>Dials the reported duplicate, which confirms it to both nodes.</summary>
    void OnDuplicateKey(DuplicateKeyReported told)
    {
        Context.GetLogger().Warning("{0} says that another node has this node's key, at {1}", told.By, told.At.Host);
        var address = told.At.WithPeer(_state.Identity.PeerId);
        _state.Dials.AddOnce(
            new DialOnce(address, PeerSource.Exchange), ActorRefs.Nobody, Clock.Steady(Context.System));
        Redial();
    }

    void OnDialDuplicate(DialDuplicate duplicate)
    {
        var dial = new DialOnce(duplicate.Addresses, PeerSource.Configured);
        if (_state.Dials.AddOnce(dial, Sender, Clock.Steady(Context.System)) is { } fault)
            Sender.Tell(new DialEnded(dial.Addresses[0], fault));
        Redial();
    }

    /// <summary>Pushes identify if it changed while the session was starting.</summary>
    void OnSessionUp(SessionUp up)
    {
        _sessions[up.Peer] = up;
        _visitors.OnSessionUp(up);
        if (_renewalsAtStart.Remove(up.Peer, out var atStart) && atStart != _renewals)
            up.Session.Tell(new PushIdentify());
        if (!_visitors.Contains(up.Peer))
            Announce(up);
    }

    void Announce(SessionUp up)
    {
        _watch.OnSessionUp(up);
        Context.System.EventStream.Publish(new PeerConnected(up.Peer));
    }

    void Withdraw(PeerId peer)
    {
        _discovery.Tell(new SessionGone(peer));
        _watch.OnGone(peer);
        _state.Observed.Forget(peer);
        Context.System.EventStream.Publish(new PeerDisconnected(peer));
    }

    /// <summary>Makes a peer a visitor, or the reverse, if its identify message says so.</summary>
    void Classify(PeerInfo info)
    {
        var isVisitor = _state.IsForeign(info.Id) || info.Protocols.Contains(Visitors.Marker);
        if (info.Protocols.Count == 0 || isVisitor == _visitors.Contains(info.Id))
            return;
        if (isVisitor)
        {
            Withdraw(info.Id);
            _visitors.Add(info.Id, Clock.Steady(Context.System));
            foreach (var oldest in _visitors.Surplus())
                Disconnect(oldest, "too many visitors");
            return;
        }
        _visitors.Forget(info.Id);
        if (_sessions.TryGetValue(info.Id, out var up))
            Announce(up);
        if (PeerCount > _state.Settings.PeersMax && !_state.HasPriority(info.Id))
            Disconnect(info.Id, "too many peers");
    }

    void OnDialFailed(DialFailed failed)
    {
        var now = Clock.Steady(Context.System);
        if (_state.Dials.OnFailed(failed.Attempt, now, NextJitter(), failed.Reason) is { } address)
        {
            Context.GetLogger().Debug("dial to {0}: {1}", address, failed.Reason);
            _ends.Add(failed.Reason);
        }
        Redial();
    }

    void OnInboundFailed(InboundFailed failed)
    {
        Context.GetLogger().Debug("a connection from {0} failed: {1}", failed.Remote, failed.Reason);
        _ends.Add(failed.Reason);
        _refused.Add(failed.Reason);
    }

    void OnPeerInfo(PeerInfoChanged changed)
    {
        var info = changed.Info;
        _infos[info.Id] = info;
        Classify(info);
        if (_visitors.Contains(info.Id))
            return;
        _discovery.Tell(changed);
        _state.Dials.Learn(info.Id, info.DialAddresses, Clock.Steady(Context.System));
        if (_state.TryLearn(info))
            Renew();
    }

    /// <summary>Published by the actor that also sends peer lists, so no stale list can follow the event.</summary>
    void OnSessionGone(SessionGone gone)
    {
        _sessions.Remove(gone.Peer);
        _infos.Remove(gone.Peer);
        _state.SetForeign(gone.Peer, ForeignPeer.None);
        _renewalsAtStart.Remove(gone.Peer);
        _state.Dials.OnPeerGone(gone.Peer, Clock.Steady(Context.System), NextJitter());
        if (!_visitors.OnGone(gone.Peer))
            Withdraw(gone.Peer);
        Redial();
    }

    void OnListenerBound(ListenerBound bound)
    {
        _state.Listening.Add(bound.Address);
        Renew();
        Context.System.EventStream.Publish(new Listening(bound.Address.WithPeer(_state.Identity.PeerId)));
    }

    void OnInterfaces(InterfacesFound found)
    {
        if (_state.Interfaces.ToHashSet().SetEquals(found.Addresses))
            return;
        _state.Interfaces = found.Addresses;
        Renew();
    }

    void Register(ProtocolEntry entry)
    {
        if (_state.Register(entry))
            Renew();
        else
            Context.GetLogger().Error("cannot register protocol {0}: the limit is {1} protocols",
                entry.Id, NetLimits.ProtocolsMax);
    }

    void Renew()
    {
        _renewals++;
        _state.Renew((ulong)Clock.Now(Context.System).UnixMilliseconds);
        foreach (var up in _sessions.Values)
            up.Session.Tell(new PushIdentify());
    }

    void OnSendRequest(SendRequest request)
    {
        if (SessionOf(request.To) is { } session)
            session.Forward(request);
        else
            Sender.Tell(new RequestFailed(request.To, "not connected"));
    }

    void OnVisitorRequest(SendVisitorRequest visit)
    {
        var (request, now) = (visit.Request, Clock.Steady(Context.System));
        _visitors.OnUsed(request.To, now);
        if (request.To == _state.Identity.PeerId)
            SendToOwnHandler(request);
        else if (SessionOf(request.To) is { } session)
            session.Forward(request);
        else if (_visitors.Enqueue(request, Sender) && !_infos.ContainsKey(request.To))
        {
            // A holder must still serve the market's own account, and a market file must not cut off a member.
            var mayBeForeign = !_state.Settings.IsVisitor && !_state.Dials.IsKept(request.To);
            if (_visitors.Dial(request.To, visit.Addresses, Self, now) && mayBeForeign)
                _state.SetForeign(request.To, visit.Foreign);
            Redial();
        }
    }

    void OnVisitorDialEnded(DialEnded ended)
    {
        if (ended is { Fault: not null, Address.Peer: { } peer } && !_infos.ContainsKey(peer))
            _state.SetForeign(peer, ForeignPeer.None);
        _visitors.OnDialEnded(ended);
    }

    void SendToOwnHandler(SendRequest request)
    {
        byte[] payload = [.. request.Payload.Span, .. request.Rest.Span];
        if (_state.Find(request.ProtocolId) is { } protocol)
            protocol.Handler.Forward(new RequestReceived(request.To, protocol.Id, payload));
        else
            Sender.Tell(new RequestFailed(request.To, $"this node does not serve {request.ProtocolId}"));
    }

    void OnOpenChannel(OpenChannel open)
    {
        if (SessionOf(open.Peer) is { } session)
            session.Forward(open);
        else
            open.Owner.Tell(new ChannelFailed(open.Peer, open.ProtocolIds, "not connected"));
    }

    void OnSendFrame(SendFrame send)
    {
        if (SessionOf(send.To) is { } session)
            session.Forward(send);
        else
            Sender.Tell(new FrameDropped(send.To, send.ProtocolId, send.Priority, send.Frame.Length));
    }

    void OnConnectTo(ConnectTo connect)
    {
        _state.Dials.Add(connect.Address, Clock.Steady(Context.System));
        Redial();
    }

    void OnDialOnce(DialOnce dial)
    {
        var address = dial.Addresses[0];
        if (address.Peer is { } peer && (peer == _state.Identity.PeerId || _infos.ContainsKey(peer)))
            Sender.Tell(new DialEnded(address, null));
        else if (PeerCount >= _state.Settings.PeersMax && !(address.Peer is { } wanted
            && (_state.IsReserved(wanted) || (_state.Members.Contains(wanted) && Dispensable is not null))))
            Sender.Tell(new DialEnded(address, "too many peers"));
        else if (_state.Dials.AddOnce(dial, Sender, Clock.Steady(Context.System)) is { } fault)
            Sender.Tell(new DialEnded(address, fault));
        Redial();
    }

    /// <summary>Performs the dial scheduler's due actions and sets the timer for its next deadline.</summary>
    void Redial()
    {
        var now = Clock.Steady(Context.System);
        foreach (var attempt in _state.Dials.TakeRedundant())
            _state.Transport.StopDial(attempt);
        foreach (var (wish, fault) in _state.Dials.TakeFinished())
            wish.Asker.Tell(new DialEnded(wish.Address, fault));
        foreach (var (address, attempt) in _state.Dials.TakeDue(now))
            _state.Transport.Dial(address, attempt);
        if (_state.Dials.Deadline is { } next)
            Timers.StartSingleTimer(nameof(RedialDue), new RedialDue(), next > now ? next - now : TimeSpan.Zero);
        else
            Timers.Cancel(nameof(RedialDue));
    }

    PeerList List() => new([.. Peers.OrderBy(i => i.Id)
        .Select(info => info with { Silence = _watch.SilenceOf(info.Id) })])
    {
        Self = _state.Identity.PeerId,
        Listening = [.. _state.Listening.Select(a => a.WithPeer(_state.Identity.PeerId))],
        Advertised = [.. _state.AddressesFor(Reach.Machine).Select(a => a.WithPeer(_state.Identity.PeerId))],
        Ends = _ends.Counts,
        Refused = _refused.Counts,
    };

    IActorRef? SessionOf(PeerId peer) => _sessions.GetValueOrDefault(peer)?.Session;

    void Disconnect(PeerId peer, string reason) => SessionOf(peer)?.Tell(new DisconnectFrom(peer, reason));

    /// <summary>A random number in [0, 1).</summary>
    double NextJitter() => (_random.Next() >> 11) * (1.0 / (1ul << 53));

    /// <summary>Called on threads of the transport.</summary>
    sealed class ToManager(IActorRef manager) : ITransportEvents
    {
        public void OnConnection(IPeerConnection connection, long? attempt)
            => manager.Tell(new ConnectionUp(connection, attempt), ActorRefs.NoSender);

        public void OnDialFailed(long attempt, string reason)
            => manager.Tell(new DialFailed(attempt, reason), ActorRefs.NoSender);

        public void OnInboundFailed(Multiaddr remote, string reason)
            => manager.Tell(new InboundFailed(remote, reason), ActorRefs.NoSender);
    }
}
