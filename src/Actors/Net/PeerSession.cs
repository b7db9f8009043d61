using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Net;

/// <summary>/user/net/peers/&lt;id&gt;: owns all connections, requests and channels to one peer, which end with it. New
/// streams use the oldest connection.</summary>
sealed class PeerSession : ReceiveActor, IWithTimers, IInspectable, IDisposable, IHasBriefTurns
{
    const string Elsewhere = "the peer runs elsewhere now", NoStream = "connection takes no more streams";
    const string NotAllowed = "the peer is revoked, or too few members are reachable to rule that out";

    readonly NetState _state;
    readonly PeerId _peer;
    readonly IActorRef _manager;
    readonly PeerActivity _activity;
    readonly IRandomSource _random;
    readonly Instant _since;
    readonly PeerConnections _connections = new();
    readonly Dictionary<long, Pending> _requests = [];
    readonly List<Responder> _responders = [];
    readonly List<OutboundChannel> _channels = [];
    readonly IdleStreams _idle = new();
    readonly InboundLimits _limits = new();
    readonly BlockLinks? _links;
    readonly LevelGate _gate;

    IdentifyInfo _identified = new();
    ulong _recordSequence;
    TimeSpan? _roundTrip;
    Instant _pingSent, _twinTold;
    PingSink? _ping;
    PeerInfo? _info;
    PeerSource _source;
    long _lastRequest, _requestBytes;
    long? _oldestId;
    int _attached, _looks;
    bool _missesLevel;

    internal PeerSession(NetState state, PeerId peer, IActorRef manager, PeerActivity ear)
    {
        _state = state;
        _peer = peer;
        _manager = manager;
        _activity = ear;
        _gate = new LevelGate(state.Settings);
        _random = NodeRandomness.Of(Context.System).Random.Fork("net/" + peer);
        _since = Clock.Now(Context.System);
        Receive<Attach>(OnAttach);
        Receive<ConnectionEnded>(OnConnectionEnded);
        Receive<IdentifyReceived>(OnIdentify);
        Receive<PushIdentify>(_ => Push());
        Receive<ConnectionProbeDue>(_ => OnProbeDeadline());
        Receive<DuplicateKeyReported>(OnDuplicateKey);
        Receive<LevelOverdue>(_ => ReleaseHeld());
        Receive<PingTick>(_ => OnPingTick());
        Receive<PingReturned>(_ => OnPong());
        Receive<ProbePeer>(_ =>
        {
            if (_ping?.IsOut != true)
                Ping();
        });
        Receive<SendRequest>(request => OnSendRequest(request, Sender));
        Receive<RequestEnded>(OnRequestEnded);
        Receive<RequestLate>(OnRequestLate);
        Receive<SweepIdleStreams>(_ =>
        {
            _idle.Sweep();
            PlanSweep();
        });
        Receive<InboundRequest>(OnInboundRequest);
        Receive<ResponseLate>(_ => OnResponseLate());
        Receive<InboundFrame>(OnInboundFrame);
        Receive<InboundChannelEnded>(OnInboundChannelEnded);
        Receive<OpenChannel>(OnOpenChannel);
        Receive<ChannelReady>(OnChannelReady);
        Receive<ChannelWritable>(writable => Pump(writable.Channel));
        Receive<ChannelEnded>(OnChannelEnded);
        Receive<SendFrame>(OnSendFrame);
        Receive<CloseChannel>(OnCloseChannel);
        Receive<DisconnectFrom>(OnDisconnect);
        if (state.BlockLinks is { } links)
            ServeBlockLinks(_links = new BlockLinks(state, links, peer, _connections, _limits, Context));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    IPeerConnection? Oldest => _connections.Oldest;

    internal static Props Props(NetState state, PeerId peer, IActorRef manager, PeerActivity ear)
        => NodeProps.Of(() => new PeerSession(state, peer, manager, ear));

    public IReadOnlyDictionary<string, object?> Inspect()
    {
        var values = new Dictionary<string, object?>
        {
            ["connections"] = _connections.All.Select(static one => $"{one.RemoteAddress} {one.Direction}"),
            ["requests under way"] = _requests.Count,
            ["bytes of those requests"] = _requestBytes,
        };
        _links?.Describe(values);
        return values;
    }

    public void Dispose() => _links?.Dispose();

    protected override void PostStop()
    {
        // A failed request frees its buffer, which a link must no longer read.
        Dispose();
        foreach (var open in _gate.EndWait().OfType<OpenChannel>())
            open.Owner.Tell(new ChannelFailed(_peer, open.ProtocolIds, "connection lost"));
        foreach (var connection in _connections.All)
            connection.Close("session ended");
        foreach (var pending in _requests.Values.Where(one => !one.Sender.Equals(Self)))
            pending.Sender.Tell(new RequestFailed(_peer, "connection lost"));
        foreach (var channel in _channels)
            TellEnded(channel, "connection lost");
    }

    void ServeBlockLinks(BlockLinks links)
    {
        Receive<ResponseReceived>(_ => links.OnOfferEnded(isAccepted: true));
        Receive<RequestFailed>(_ => links.OnOfferEnded(isAccepted: false));
        Receive<BlockLinkReceived>(received =>
        {
            var meaning = links.OnReceived(received.Link, received.Message);
            if (meaning is InboundRequest request) OnInboundRequest(request);
            else if (meaning is RequestEnded ended) OnRequestEnded(ended);
        });
        Receive<BlockLinkEnded>(ended =>
        {
            foreach (var (number, request) in links.OnEnded(ended.Link))
            {
                if (!Allows(request.ProtocolId) || !TrySendOnStream(number, request, _requests[number]))
                    OnRequestEnded(new RequestEnded(number, null, "connection lost"));
            }
            if (!links.IsActive)
                Timers.Cancel(nameof(BlockLinkTick));
        });
        Receive<BlockLinkTick>(_ => links.Tick());
    }

    bool TrySendOnLink(long number, SendRequest request)
    {
        if (!request.MovesBlocks || _links is null)
            return false;
        if (_links.TryOffer(_identified.Protocols) is { } offer)
        {
            PlanLinkTicks();
            OnSendRequest(offer, Self);
        }
        return _links.TrySend(number, request);
    }

    void OnLinkOffered(InboundRequest offer)
    {
        if (!_links!.TryAccept(offer.Payload.Span))
        {
            offer.Call.Reset("no block link");
            return;
        }
        PlanLinkTicks();
        offer.Call.Respond(new SendResponse(default));
    }

    void PlanLinkTicks()
    {
        if (!Timers.IsTimerActive(nameof(BlockLinkTick)))
            Timers.StartPeriodicTimer(nameof(BlockLinkTick), new BlockLinkTick(), BlockLinkLimits.Tick);
    }

    void OnAttach(Attach attach)
    {
        _attached++;
        var connection = attach.Connection;
        if (!_connections.TryAdd(connection, out var yields))
        {
            connection.Close("too many connections of one peer");
            return;
        }
        yields?.Close(Elsewhere);
        _activity.ListenTo(_connections.All);
        connection.Start(new InboundStreams(_state, connection, _limits, Self));
        // A peer that we dialled keeps that source, even if it dialled us first.
        if (_source == PeerSource.Inbound)
            _source = attach.Source;
        TellInfo();
        if (_connections.Suspects.Count > 0)
        {
            _looks = 0;
            ProbeConnections(NetLimits.DoubtedSpeakWithin);
        }
        if (_connections.All.Count > 1)
            return;
        AskIdentify(connection);
        if (_gate.IsWaiting)
            Timers.StartSingleTimer(nameof(LevelOverdue), new LevelOverdue(), OlderMembers.Grace);
        Timers.StartPeriodicTimer(
            nameof(PingTick), new PingTick(), TimeSpan.FromSeconds(1), NetLimits.PingInterval);
    }

    void OnConnectionEnded(ConnectionEnded ended)
    {
        var level = ended.IsOurFault ? LogLevel.ErrorLevel : LogLevel.DebugLevel;
        Context.GetLogger().Log(level, null, "connection {0} to {1} ended: {2}", ended.Id, _peer, ended.Reason);
        _manager.Tell(new ConnectionOver(ended.Reason));
        _connections.Remove(ended.Id);
        _activity.ListenTo(_connections.All);
        if (_connections.All.Count == 0)
            Context.Parent.Tell(new SessionEmpty(_peer, _attached));
        else
            TellInfo();
    }

    void AskIdentify(IPeerConnection connection) => connection.OpenStream(
        [IdentifyInfo.IdentifyId], stream => new IdentifySink(stream, isPush: false, Self));

    /// <summary>Probes every connection with identify and schedules a check of the responses.</summary>
    void ProbeConnections(TimeSpan wait)
    {
        _connections.StartProbe();
        foreach (var connection in _connections.All)
            AskIdentify(connection);
        Timers.StartSingleTimer(nameof(ConnectionProbeDue), new ConnectionProbeDue(), wait);
    }

    /// <summary>Closes silent connections to a machine that the peer has left. One that answers two probes indicates a
    /// second node with the same key, unless the peer is another implementation, whose single node may look like
    /// several.</summary>
    void OnProbeDeadline()
    {
        foreach (var silent in _connections.TakeSilent())
            silent.Close(Elsewhere);
        _activity.ListenTo(_connections.All);
        TellInfo();
        if (_connections.Suspects.Count == 0)
            return;
        if (++_looks > 1 && _identified.Agent?.Split('/')[0] == _state.Settings.Agent.Split('/')[0]
            && _connections.Twins() is var (one, other))
        {
            Context.GetLogger().Warning("two nodes have the key of {0}, at {1} and {2}",
                _peer, one.RemoteAddress.Host, other.RemoteAddress.Host);
            DuplicateKeyDetector.Introduce(one, other, _identified.Listening);
        }
        ProbeConnections(_looks > 1 ? NetLimits.TwinsInterval : NetLimits.DoubtedSpeakWithin);
    }

    /// <summary>Rate-limited, because each report causes a dial.</summary>
    void OnDuplicateKey(DuplicateKeyReported told)
    {
        var now = Clock.Steady(Context.System);
        if (now - _twinTold < NetLimits.TwinsInterval / 2 || Oldest is not { } oldest
            || !told.At.IsFor(oldest.RemoteAddress.Reach))
            return;
        _twinTold = now;
        _manager.Tell(told);
    }

    void OnDisconnect(DisconnectFrom disconnect)
    {
        foreach (var connection in _connections.All)
            connection.Close(disconnect.Reason);
    }

    void OnIdentify(IdentifyReceived received)
    {
        if (!IdentifyInfo.TryRead(received.Message, out var info)
            || (info.Key is not null && PeerId.FromPublicKey(info.Key) != _peer))
        {
            OnDisconnect(new DisconnectFrom(_peer, "malformed or foreign identify"));
            return;
        }
        if (info.SignedRecord is { } envelope && !TryTakeRecord(envelope.Span))
            info = info with { SignedRecord = null };
        _identified = received.IsPush ? _identified.With(info) : info;
        TellInfo();
        _gate.OnIdentified(_identified.Protocols ?? []);
        if (_gate.IsOpen)
            ReleaseHeld();
        _limits.IsVisitor = _state.IsForeign(_peer) || _identified.Protocols?.Contains(Visitors.Marker) == true;
        if (_limits.IsVisitor)
            return;
        Context.System.EventStream.Publish(
            new PeerIdentified(_peer, _identified.Agent ?? "", _identified.Protocols ?? []));
    }

    /// <summary>Handles the messages that waited for the peer's level, or refuses them if it is too low.</summary>
    void ReleaseHeld()
    {
        Timers.Cancel(nameof(LevelOverdue));
        foreach (var message in _gate.EndWait())
        {
            if (message is HeldRequest held) SendHeld(held.Number, held.Request);
            else if (message is InboundRequest request) OnInboundRequest(request);
            else if (message is InboundFrame frame) OnInboundFrame(frame);
            else if (message is InboundChannelEnded ended) OnInboundChannelEnded(ended);
            else OnOpenChannel((OpenChannel)message);
        }
    }

    void SendHeld(long number, SendRequest request)
    {
        // After its deadline, the sender may have reused the request's buffer.
        if (!_requests.TryGetValue(number, out var pending))
            return;
        if (RefusalOf(request.ProtocolId) is { } refusal)
            OnRequestEnded(new RequestEnded(number, null, refusal));
        else if (!TrySendOnStream(number, request, pending))
            OnRequestEnded(new RequestEnded(number, null, NoStream));
    }

    bool TryTakeRecord(ReadOnlySpan<byte> envelope)
    {
        if (!SignedPeerRecord.TryOpen(envelope, out var record, _state.Settings.Signatures) || record.Peer != _peer
            || record.Sequence < _recordSequence)
            return false;
        _recordSequence = record.Sequence;
        return true;
    }

    void Push()
    {
        if (Oldest is { } oldest && _identified.Protocols?.Contains(IdentifyInfo.PushId) == true)
            oldest.OpenStream([IdentifyInfo.PushId],
                stream => new OneWriteSink(stream, _state.IdentifyFor(oldest.RemoteAddress, _peer)));
    }

    void OnPingTick()
    {
        // The identify message with the level may have been lost.
        if (_missesLevel && Oldest is { } oldest)
            AskIdentify(oldest);
        _missesLevel = false;
        Ping();
    }

    void Ping()
    {
        var payload = new byte[PingProtocol.PayloadBytes];
        for (var at = 0; at < payload.Length; at += sizeof(ulong))
            BitConverter.TryWriteBytes(payload.AsSpan(at), _random.Next());
        _pingSent = Clock.Steady(Context.System);
        if (_ping?.TrySend(payload) == true)
            return;
        _ping?.GiveUp();
        _ping = null;
        Oldest?.OpenStream([PingProtocol.Id], stream => _ping = new PingSink(stream, payload, Self));
    }

    void OnPong()
    {
        _roundTrip = Clock.Steady(Context.System) - _pingSent;
        if (_info is not null)
            _manager.Tell(new PeerInfoChanged(_info = _info with { RoundTrip = _roundTrip }));
    }

    void OnSendRequest(SendRequest request, IActorRef sender)
    {
        var number = ++_lastRequest;
        var bytesMax = request.Rest.IsEmpty ? NetLimits.RequestBytesPerPeerMax : NetLimits.BlockBytesPerPeerMax;
        var isHeld = _gate.Delays(request.ProtocolId);
        var fault = !isHeld && RefusalOf(request.ProtocolId) is { } refusal ? refusal
            : request.Bytes > NetLimits.MessageBytesMax ? "request too long"
            : _requests.Count >= NetLimits.RequestsPerPeerMax ? "too many requests under way"
            : _requestBytes + request.Bytes > bytesMax ? "too many bytes under way"
            : request.Deadline <= TimeSpan.Zero ? "no time left" : null;
        if (fault is null)
        {
            var pending = new Pending(sender, request.Bytes, StartSpan(ref request));
            if (isHeld ? _gate.TryHold(request.ProtocolId, new HeldRequest(number, request))
                : TrySendOnLink(number, request) || TrySendOnStream(number, request, pending))
            {
                InspectedActors.Of(Context.System).CountPeerRequest();
                _requests.Add(number, pending);
                _requestBytes += pending.Bytes;
                Timers.StartSingleTimer(number, new RequestLate(number), request.Deadline);
                return;
            }
            fault = NoStream;
        }
        sender.Tell(new RequestFailed(_peer, fault));
    }

    bool TrySendOnStream(long number, SendRequest request, Pending pending)
        => Oldest is { } oldest && (pending.Sink = Send(oldest, number, request)) is not null;

    /// <returns>Null if the connection takes no more streams.</returns>
    ResponseSink? Send(IPeerConnection connection, long number, SendRequest request)
    {
        if (_idle.Take(connection, request.ProtocolId) is { } idle)
        {
            idle.Send(number, request);
            return idle;
        }
        var responseMax = _state.Find(request.ProtocolId)?.ResponseBytesMax is > 0 and var max
            ? max : NetLimits.MessageBytesMax;
        var keptId = request.ProtocolId + IdleStreams.Suffix;
        var keptOn = _identified.Protocols?.Contains(keptId) == true ? connection : null;
        ResponseSink? sink = null;
        return connection.OpenStream([keptOn is null ? request.ProtocolId : keptId], stream
            => sink = new ResponseSink(stream, number, request, responseMax, Self) { KeptOn = keptOn }) ? sink : null;
    }

    void PlanSweep()
    {
        if (!_idle.IsEmpty && !Timers.IsTimerActive(nameof(SweepIdleStreams)))
            Timers.StartSingleTimer(nameof(SweepIdleStreams), new SweepIdleStreams(), IdleStreams.SweepInterval);
    }

    /// <summary>Starts the span of a request, and adds its context if the peer is of this network and traces too.
    /// </summary>
    TraceSpan? StartSpan(ref SendRequest request)
    {
        if (TraceSpan.Current?.StartChild(request.ProtocolId, ActivityKind.Client) is not { } span)
            return null;
        span.Activity.SetTag("quil.peer", _peer.ToString());
        if (!_state.IsForeign(_peer) && TracedProtocol.IdOf(request.ProtocolId) is { } id
            && _identified.Protocols?.Contains(id) == true)
            request = request with { ProtocolId = id, Payload = TracedProtocol.AddHeader(span, request.Payload.Span) };
        return span;
    }

    void OnRequestEnded(RequestEnded ended)
    {
        if (TakeRequest(ended.Number, hasFailed: ended.Payload is null) is not { } pending)
            return;
        Timers.Cancel(ended.Number);
        if (ended.Payload is not null && pending.Sink is { KeptOn: not null } kept)
        {
            _idle.Add(kept);
            PlanSweep();
        }
        pending.Sender.Tell(ended.Payload is { } payload
            ? new ResponseReceived(_peer, payload) { Lent = ended.Lent }
            : new RequestFailed(_peer, ended.Fault ?? "torn"));
    }

    void OnRequestLate(RequestLate late)
    {
        if (TakeRequest(late.Number, hasFailed: true) is not { } pending)
            return;
        pending.Sink?.Reset("deadline");
        _links?.Cancel(late.Number);
        pending.Sender.Tell(new RequestFailed(_peer, "no response before the deadline"));
    }

    Pending? TakeRequest(long number, bool hasFailed)
    {
        if (!_requests.Remove(number, out var pending))
            return null;
        _requestBytes -= pending.Bytes;
        using var span = TraceSpan.Current = pending.Span;
        span?.Activity.SetStatus(hasFailed ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
        return pending;
    }

    void OnInboundRequest(InboundRequest request)
    {
        if (_gate.TryHold(request.Protocol.Id, request, request.Payload.Length))
            return;
        // The peer may have been revoked since it opened the stream.
        if (RefusalOf(request.Protocol.Id) is { } refusal)
        {
            request.Call.Reset(refusal);
            return;
        }
        if (request.Protocol.Id == BlockLinkLimits.ProtocolId)
        {
            OnLinkOffered(request);
            return;
        }
        _responders.RemoveAll(static responder => responder.IsEnded);
        if (_responders.Count >= NetLimits.InboundRequestsPerPeerMax
            || NodeRandomness.Of(Context.System).Faults.Chance(FaultPointNames.RequestRefused, 0.02))
        {
            request.Call.Reset("too many requests under way");
            return;
        }
        var (protocol, payload) = (request.Protocol, request.Payload);
        _responders.Add(new Responder(Context.System, request.Call, protocol.ResponseBytesMax,
            Clock.Steady(Context.System) + NetLimits.ResponseDeadline)
        { Span = TracedProtocol.Enter(protocol, ref payload) });
        // A kept stream can outlast the handler that it was opened for.
        (_state.Find(protocol.Id) ?? protocol).Handler.Tell(
            new RequestReceived(_peer, protocol.Id, payload) { Lent = request.Lent, Address = Oldest?.RemoteAddress },
            _responders[^1]);
        if (!Timers.IsTimerActive(nameof(ResponseLate)))
            Timers.StartSingleTimer(nameof(ResponseLate), new ResponseLate(), NetLimits.ResponseDeadline);
    }

    void OnResponseLate()
    {
        var now = Clock.Steady(Context.System);
        foreach (var responder in _responders.TakeWhile(responder => responder.Deadline <= now))
            responder.Refuse("not answered in time");
        _responders.RemoveAll(static responder => responder.IsEnded);
        if (_responders is [var oldest, ..])
            Timers.StartSingleTimer(nameof(ResponseLate), new ResponseLate(), oldest.Deadline - now);
    }

    void OnInboundFrame(InboundFrame inbound)
    {
        if (_gate.TryHold(inbound.Protocol.Id, inbound, inbound.Frame.Length))
            return;
        if (RefusalOf(inbound.Protocol.Id) is { } refusal)
        {
            inbound.Stream.Reset(refusal);
            return;
        }
        // A replacement handler needs the channel from its start. The peer reopens a channel that is reset.
        if (_state.Find(inbound.Protocol.Id)?.Handler.Equals(inbound.Protocol.Handler) != true)
        {
            inbound.Stream.Reset("another handler took over");
            return;
        }
        ReadOnlyMemory<byte> frame = inbound.Frame;
        using var span = TracedProtocol.Enter(inbound.Protocol, ref frame);
        inbound.Protocol.Handler.Tell(new FrameReceived(_peer, inbound.Protocol.Id, frame)
        {
            Stream = inbound.Stream,
            CreditBytes = inbound.Credit,
        });
    }

    void OnInboundChannelEnded(InboundChannelEnded ended)
    {
        if (!_gate.TryHold(ended.Protocol.Id, ended))
            ended.Protocol.Handler.Tell(new ChannelClosed(_peer, ended.Protocol.Id, Outbound: false, ended.Reason));
    }

    void OnOpenChannel(OpenChannel open)
    {
        if (open.ProtocolIds.Any(id => _gate.TryHold(id, open)))
            return;
        if (open.ProtocolIds.Select(RefusalOf).FirstOrDefault(static one => one is not null) is { } refusal)
        {
            open.Owner.Tell(new ChannelFailed(_peer, open.ProtocolIds, refusal));
            return;
        }
        var existing = _channels.Find(c => !c.Closing && c.Serves(open.ProtocolIds));
        if (existing is not null)
        {
            existing.Owner = open.Owner;
            if (existing.ProtocolId is { } spoken)
                open.Owner.Tell(new ChannelOpened(_peer, spoken, Self));
            return;
        }
        var channel = new OutboundChannel(open.ProtocolIds, open.Owner);
        if (_channels.Count < NetLimits.OutboundChannelsPerPeerMax
            && Oldest?.OpenStream(TracedProtocol.Offer(open.ProtocolIds), stream =>
            {
                channel.Stream = stream;
                return new OutboundChannel.Sink(channel, stream, Self);
            }) == true)
            _channels.Add(channel);
        else
            open.Owner.Tell(new ChannelFailed(_peer, open.ProtocolIds, NoStream));
    }

    void OnChannelReady(ChannelReady ready)
    {
        var id = TracedProtocol.PlainIdOf(ready.ProtocolId);
        (ready.Channel.ProtocolId, ready.Channel.IsTraced) = (id, id != ready.ProtocolId);
        ready.Channel.Owner.Tell(new ChannelOpened(_peer, id, Self));
        Pump(ready.Channel);
    }

    void OnChannelEnded(ChannelEnded ended)
    {
        var channel = ended.Channel;
        // An owner that has opened a replacement would mistake this for the replacement's end.
        if (_channels.Remove(channel) && !(channel.Closing && _channels.Exists(c => c.Serves(channel.ProtocolIds))))
            TellEnded(channel, ended.Fault ?? "closed");
    }

    void TellEnded(OutboundChannel channel, string reason)
        => channel.Owner.Tell(channel.ProtocolId is { } id
            ? new ChannelClosed(_peer, id, Outbound: true, reason)
            : new ChannelFailed(_peer, channel.ProtocolIds, reason));

    void OnSendFrame(SendFrame send)
    {
        var channel = Channel(send.ProtocolId);
        if (channel is not null && Allows(send.ProtocolId)
            && !NodeRandomness.Of(Context.System).Faults.Chance(FaultPointNames.LaneFull, 0.002)
            && channel.TryQueue(send.Frame, send.Priority))
            Pump(channel);
        else
            (channel?.Owner ?? Sender).Tell(
                new FrameDropped(_peer, send.ProtocolId, send.Priority, send.Frame.Length));
    }

    void OnCloseChannel(CloseChannel close)
    {
        if (Channel(close.ProtocolId) is not { } channel)
            return;
        channel.Closing = true;
        Pump(channel);
    }

    bool Allows(string protocolId) => RefusalOf(protocolId) is null;

    string? RefusalOf(string protocolId)
    {
        if (!_gate.Blocks(protocolId))
            return _state.Settings.Allows(_peer, protocolId) ? null : NotAllowed;
        _missesLevel = true;
        return LevelGate.TooOld;
    }

    void Pump(OutboundChannel channel)
    {
        if (channel.Pump() is var bytes and > 0)
            channel.Owner.Tell(new FramesWritten(_peer, channel.ProtocolId!, bytes));
    }

    /// <summary>The channel that accepts frames. A closing one may still be draining.</summary>
    OutboundChannel? Channel(string protocolId) => _channels.Find(c => !c.Closing && c.ProtocolId == protocolId);

    void TellInfo()
    {
        if (Oldest is not { } oldest)
            return;
        if (_oldestId is { } before && before != oldest.Id)
        {
            _links?.Close("the peer connection has ended");
            Context.System.EventStream.Publish(new PeerReconnected(_peer));
        }
        _oldestId = oldest.Id;
        var partner = oldest.RemoteAddress.Reach;
        var told = (_identified.Listening ?? []).Select(address => address.WithPeer(null))
            .Where(address => address != oldest.RemoteAddress && address.IsFor(partner));
        _info = new PeerInfo(
            _peer, [oldest.RemoteAddress, .. told], oldest.Direction, _identified.Protocols ?? [],
            _identified.Agent ?? "", _since, _roundTrip)
        {
            Source = _source,
            Observed = _identified.Observed,
            SignedRecord = _identified.SignedRecord ?? default,
        };
        _manager.Tell(new PeerInfoChanged(_info));
    }

    sealed record SweepIdleStreams;

    sealed record BlockLinkTick;

    sealed record LevelOverdue;

    sealed record HeldRequest(long Number, SendRequest Request);

    sealed class Pending(IActorRef sender, int bytes, TraceSpan? span)
    {
        public TraceSpan? Span { get; } = span;

        public IActorRef Sender { get; } = sender;

        /// <summary>The size of the request.</summary>
        public int Bytes { get; } = bytes;

        public ResponseSink? Sink { get; set; }
    }
}
