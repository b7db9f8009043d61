using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Net;

/// <summary>On the event stream, every few seconds: how this node's clock compares with the other members'.</summary>
sealed record ClockCompared(ClockVerdict Verdict);

/// <summary>On the event stream: <see cref="Clock.Now"/> has stepped by more than the tolerance.</summary>
sealed record TimeStepped;

/// <summary>/user/clock: samples the clocks of the active members, answers their requests, and publishes the result of
/// the <see cref="QuorumClock"/> through <see cref="NetworkTime"/>.</summary>
sealed class ClockActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10), RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>The age at which a sample is renewed: normally, and while some clock is wrong.</summary>
    static readonly TimeSpan RenewAfter = TimeSpan.FromSeconds(55), RenewSoonAfter = TimeSpan.FromSeconds(2);

    /// <summary>A shorter dispute is not reported: the member with the wrong clock may just have replied first.
    /// </summary>
    static readonly TimeSpan DisputeGrace = TimeSpan.FromSeconds(3);

    readonly NetworkTime _time = NetworkTime.Of(Context.System);
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly IActorRef _net, _consensus;
    readonly QuorumClock _quorum;
    readonly PeerClocks _clocks;

    /// <summary>The connected peers that speak the protocol, members or not.</summary>
    readonly SortedDictionary<PeerId, Link> _links = [];
    ClockVerdict _verdict;
    TimeSpan? _disputedSince;

    ClockActor(IActorRef net, IActorRef consensus, PeerId self, Genesis genesis)
    {
        (_net, _consensus, _clocks) = (net, consensus, new PeerClocks(genesis.Profile.TimestampAheadMax));
        _quorum = new QuorumClock(self, _time.Origin);
        // The founders stand in until the chain has recovered. A single founder must not: the network may have grown.
        if (genesis.MemberKeys.Count > 1)
            SetMembers(genesis.MemberKeys);
        On<PeerList>(list =>
        {
            foreach (var peer in list.Items)
                OnPeer(peer.Id, peer.Protocols);
        });
        On<PeerIdentified>(fact => OnPeer(fact.Peer, fact.Protocols));
        On<PeerDisconnected>(fact =>
        {
            _links.Remove(fact.Peer);
            Forget(fact.Peer);
        });
        On<LookDue>(_ =>
        {
            _consensus.Tell(GetMembers.Instance);
            Context.System.EventStream.Publish(new ClockCompared(_verdict));
        });
        On<RenewDue>(static _ => { });
        On<NetworkTime.Wanted>(_ => _consensus.Tell(GetMembers.Instance));
        On<MembershipStatus>(standing => SetMembers([.. standing.Members
            .Where(fact => fact.Member.State == MemberState.Active).Select(fact => fact.Member.PublicKey)]));
        On<ResponseReceived>(response => OnReply(response.From, PeerProtocols.Clock.Read(response)));
        On<RequestFailed>(failed => OnReply(failed.To, null));
        Receive<RequestReceived>(request => Sender.Tell(new SendResponse(
            new ClockReply(_time.Wall, request.Payload.IsEmpty ? null : _quorum.Origin + _time.Monotonic).ToArray())));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="net">/user/net.</param>
    /// <param name="consensus">/user/consensus, which knows the members.</param>
    public static Props Props(IActorRef net, IActorRef consensus, PeerId self, Genesis genesis)
        => NodeProps.Of(() => new ClockActor(net, consensus, self, genesis));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["verdict"] = _verdict.Text,
        ["peers that tell the time"] = _links.Keys.Count(_quorum.Members.Contains),
        ["members"] = _quorum.Members.Count,
        ["time is agreed"] = _quorum.IsAgreed,
    };

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(PeerIdentified));
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        _net.Tell(PeerProtocols.Clock.ServedBy(Self));
        _net.Tell(new GetPeers());
        Timers.StartPeriodicTimer(nameof(LookDue), new LookDue(), LookInterval, LookInterval);
        Update();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    void On<T>(Action<T> input) => Receive<T>(message =>
    {
        input(message);
        Update();
        RequestSamples();
    });

    void SetMembers(IReadOnlyList<Bytes32> keys)
    {
        if (keys.Count == 0)
            return;
        var members = keys.Select(key => PeerId.FromEd25519(key.ToArray())).ToHashSet();
        foreach (var former in _quorum.Members.Except(members))
            Forget(former);
        _quorum.Members = members;
    }

    void Forget(PeerId peer)
    {
        _quorum.Forget(peer);
        _clocks.Forget(peer);
    }

    void OnPeer(PeerId peer, IReadOnlyList<string> protocols)
    {
        // A peer that restarts quickly is identified again without ever having been disconnected.
        if (protocols.Contains(ClockMessage.ProtocolId) && !_links.TryAdd(peer, new Link()))
            _links[peer].IsOutdated = true;
    }

    void RequestSamples()
    {
        var isUrgent = _quorum.IsUnsettled || _verdict.IsOff;
        var (now, ageMax) = (_time.Monotonic, isUrgent ? RenewSoonAfter : RenewAfter);
        if (isUrgent && _links.Count > 0 && !Timers.IsTimerActive(nameof(RenewDue)))
            Timers.StartSingleTimer(nameof(RenewDue), new RenewDue(), RetryInterval);
        foreach (var (peer, link) in _links)
        {
            if (now < link.NotBefore || !_quorum.Members.Contains(peer)
                || (!link.IsOutdated && _quorum.HasSample(peer, ageMax, now)))
                continue;
            // One request at a time, so that each reply is matched with the right one.
            (link.Asked, link.NotBefore) = (now, now + (2 * QuorumClock.RoundTripMax));
            _net.Tell(PeerProtocols.Clock.Request(peer, ClockReply.Request.ToArray(), QuorumClock.RoundTripMax));
        }
    }

    void OnReply(PeerId peer, ClockReply? reply)
    {
        if (!_links.TryGetValue(peer, out var link) || link.Asked is not { } asked)
            return;
        (link.Asked, link.NotBefore) = (null, asked + RetryInterval);
        if (reply is not { } times || !_quorum.Members.Contains(peer))
            return;
        link.IsOutdated = false;
        _quorum.Take(peer, times, asked, _time.Monotonic);
        _clocks.Take(peer, times.Wall, asked, _time.Monotonic);
    }

    void Update()
    {
        var (wall, monotonic) = (_time.Wall, _time.Monotonic);
        // Before the first agreement the actors have seen the wall clock as it was at the start.
        var before = _quorum.Origin ?? _time.Steady - monotonic;
        _quorum.Update(wall, monotonic);
        _time.Publish(_quorum.Origin, _quorum.IsAgreed, wall - monotonic, Self);
        if (_quorum.Origin - before is { } step && step.Duration() > QuorumClock.Tolerance)
        {
            _log.Warning("this node's time steps by {0} s to follow a majority of the members' clocks",
                Math.Round(step.TotalSeconds));
            Context.System.EventStream.Publish(new TimeStepped());
        }
        _disputedSince = _quorum.IsDisputed ? _disputedSince ?? monotonic : null;
        Report(Judge(wall, monotonic));
    }

    ClockVerdict Judge(Instant wall, TimeSpan monotonic)
    {
        var verdict = _clocks.Judge(wall, monotonic);
        if (monotonic - _disputedSince >= DisputeGrace)
            return verdict with { IsOff = true, Dispute = _quorum.Spread };
        if (!_quorum.IsAgreed)
            return verdict;
        // The median of two clocks cannot tell which one has jumped, but the agreed time can.
        var ahead = wall - monotonic - _quorum.Origin!.Value;
        return ahead.Duration() > QuorumClock.Tolerance ? verdict with { Ahead = ahead, IsOff = true } : verdict;
    }

    void Report(ClockVerdict verdict)
    {
        (var before, _verdict) = (_verdict, verdict);
        var isChanged = (verdict.IsOff, verdict.IsDisputed) != (before.IsOff, before.IsDisputed);
        if (isChanged && verdict.IsOff)
            _log.Warning("the clock is {0}", verdict.Text);
        else if (isChanged && _quorum.IsAgreed)
            _log.Info("the clock is right again");
        if (isChanged || verdict.Peers != before.Peers)
            Context.System.EventStream.Publish(new ClockCompared(verdict));
    }

    sealed record LookDue;

    sealed record RenewDue;

    sealed class Link
    {
        /// <summary>When the outstanding request was sent; null if there is none.</summary>
        public TimeSpan? Asked { get; set; }

        public TimeSpan NotBefore { get; set; }

        public bool IsOutdated { get; set; }
    }
}
