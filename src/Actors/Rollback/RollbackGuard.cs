using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Rollback;

/// <summary>/user/rollback/guard: runs the <see cref="RollbackDetector"/> and publishes its verdicts. Journal:
/// <see cref="HistorySaved"/>; each event has the whole state.</summary>
sealed class RollbackGuard : EventSourcedActor, IWithTimers, IInspectable
{
    const int SlotsPerStamp = 10;
    const int EventsKept = 16;

    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly GuardSettings _ports;
    readonly IActorRef _net, _consensus;
    readonly RollbackDetector _detector;
    readonly RollbackStatus _status = RollbackStatus.Of(Context.System);
    readonly SortedSet<Bytes32> _peers = [], _due = [], _asked = [];
    StateMarker _marked;
    bool _isMarking, _hasMarkerFailed;

    RollbackGuard(GuardSettings ports, IActorRef net, IActorRef consensus)
    {
        (_ports, _net, _consensus) = (ports, net, consensus);
        var key = RollbackDetector.KeyOf(ports.Identity.Seed.Span, ports.Genesis.Filter);
        _detector = new RollbackDetector(ports.Identity.PublicKey, key, BitConverter.ToUInt64(ports.RandomBytes(8)),
            ports.DialsPeers)
        { NeedsWitness = ports.IsValidator };
        var stored = StateHistory.Empty;
        Recover<HistorySaved>(saved => stored = saved.History);
        Recover<RecoveryCompleted>(_ => Start(stored));
        Command<ChainRecovered>(_ => consensus.Tell(GetMembers.Instance));
        Input<MembershipStatus>(OnMembers);
        Input<LearnerCaughtUp>(OnCaughtUp);
        Input<DuplicateKey>(duplicate => _detector.OnDuplicate(duplicate.IsRunning));
        Input<Tick>(tick =>
        {
            if (tick.Advances)
                _detector.Advance();
            _due.UnionWith(_peers);
            consensus.Tell(GetMembers.Instance);
        });
        Command<MarkerWritten>(OnMarked);
        Peers();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => IdOf(_ports.Genesis);

    protected override bool BeginsAnywhere => true;

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static string IdOf(Protocols.Consensus.Genesis genesis) => $"rollback/{genesis.ShortFilter}";

    public static Props Props(GuardSettings ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new RollbackGuard(ports, net, consensus));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["check"] = $"{_status.Verdict.Check}",
        ["learners"] = $"{_detector.History.Learners}",
        ["reason"] = _detector.History.Reason,
        ["counter"] = _detector.History.Counter,
        ["witness for"] = _detector.History.Witnessed.Select(static one => one.Member.ToShortString()),
    };

    /// <summary>The detector is ahead of the journal: its stamp must not leave the node.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        base.PostStop();
    }

    void Start(StateHistory stored)
    {
        if (Context.System.Events().IsCopy)
            return;
        var marker = _ports.StateMarker;
        _detector.Start(
            stored, marker?.Marker ?? default, marker?.FolderIdentity ?? 0, Now, marker?.IsRestored == true);
        foreach (var fact in (Type[])
            [typeof(ChainRecovered), typeof(LearnerCaughtUp), typeof(PeerIdentified), typeof(PeerDisconnected)])
            Context.System.EventStream.Subscribe(Self, fact);
        if (!_ports.IsValidator)
            Context.System.EventStream.Subscribe(Self, typeof(DuplicateKey));
        _consensus.Tell(GetMembers.Instance);
        _net.Tell(new GetPeers());
        var interval = SlotsPerStamp * TimeSpan.FromMilliseconds(_ports.Genesis.Profile.SlotMilliseconds);
        Timers.StartPeriodicTimer(Tick.Stamp, Tick.Stamp, interval);
    }

    void Peers()
    {
        Input<PeerList>(list =>
        {
            foreach (var peer in list.Items)
                OnPeer(peer.Id, peer.Protocols);
        });
        Input<PeerIdentified>(fact => OnPeer(fact.Peer, fact.Protocols));
        Input<PeerDisconnected>(fact =>
        {
            if (fact.Peer.Ed25519Key() is { } key && _peers.Remove(key))
                _detector.OnDisconnected(key);
        });
        Input<RequestReceived>(received => Sender.Tell(
            _detector.KnowsMembers && received.From.Ed25519Key() is { } key
                && WitnessRequest.Decode(received.Payload.Span) is { } request
                ? new SendResponse(_detector.Answer(key, request).Encode())
                : new RefuseRequest("the node is starting, or the request is malformed")));
        Input<ResponseReceived>(response =>
        {
            var key = response.From.Ed25519Key()!.Value;
            if (_asked.Remove(key) && PeerProtocols.Witness.Read(response) is { } reply
                && _detector.OnReply(key, reply, Now))
                _due.Add(key);
        });
        Command<RequestFailed>(failed =>
        {
            _asked.Remove(failed.To.Ed25519Key()!.Value);
            if (!_detector.HasHeard(failed.To.Ed25519Key()!.Value))
                Retry();
        });
    }

    void OnPeer(PeerId peer, IReadOnlyList<string> protocols)
    {
        if (protocols.Contains(WitnessRequest.ProtocolId) && peer.Ed25519Key() is { } key && _peers.Add(key))
            _due.Add(key);
    }

    /// <summary>A finality learner repeats its report until the verdict changes.</summary>
    void OnCaughtUp(LearnerCaughtUp done)
    {
        if (!_ports.IsValidator && !(done.Part == StateParts.Finality && _detector.MayHaveDuplicate(Now)))
            _detector.OnCaughtUp(done.Part, done.Episode);
    }

    void OnMembers(MembershipStatus standing)
    {
        // The seats that a pending recovery has declared lost will never answer.
        var seats = _ports.Genesis.Recovery is { } recovery && standing.Head < recovery.From ? recovery.MemberKeys
            : [.. standing.Validators.Committee.Keys.Distinct()];
        if (_ports.IsValidator && standing.Validators.IsOpen)
            _detector.OnMembers(new Membership(seats, seats, standing.Changed));
        else if (standing.Members.Count > 0)
            _detector.OnMembers(new Membership(standing.ActiveKeys, standing.CurrentKeys, standing.Changed));
    }

    void Input<T>(Action<T> take) => Command<T>(message =>
    {
        take(message);
        _detector.OnCaughtUp(_ports.Absent, _detector.History.Episode);
        if (!_detector.TakeUnsaved())
        {
            Act();
            return;
        }
        Persist(new HistorySaved(_detector.History), _ =>
        {
            if (LastSequenceNr % EventsKept == 0)
                DeleteMessages(LastSequenceNr - 1);
            Mark();
            Act();
        });
    });

    void Act()
    {
        var (before, verdict) = (_status.Verdict, _detector.Judge(Now));
        // A restart of this actor alone, as on a full disk, does not take back the check.
        if (verdict.Episode == before.Episode && verdict.Check < before.Check && !_detector.AwaitsChain)
            verdict = verdict with { Check = before.Check };
        if (verdict.Learners != StateParts.None && verdict.Episode != before.Episode)
            Log.Warning("this node is a learner and does not vote until it has caught up: {0}", verdict.Reason);
        else if (verdict.Learners == StateParts.None && before.Learners != StateParts.None)
            Log.Info("this node has caught up and counts in quorums again");
        _status.Publish(verdict);
        if (verdict.Check == StateCheck.Pending || (verdict.Check == StateCheck.Local && _peers.Count > 0))
            Retry();
        if (!_detector.KnowsMembers)
            return;
        foreach (var peer in _due.Where(_peers.Contains))
        {
            if (_detector.RequestFor(peer) is { } request && _asked.Add(peer))
            {
                _net.Tell(
                    PeerProtocols.Witness.Request(PeerId.FromEd25519(peer.ToArray()), request, Deadlines.Replica));
            }
        }
        _due.Clear();
    }

    void Retry()
    {
        if (!Timers.IsTimerActive(Tick.Retry))
            Timers.StartSingleTimer(Tick.Retry, Tick.Retry, RetryAfter);
    }

    void Mark()
    {
        if (_ports.StateMarker is not { } store || _isMarking || _marked == _detector.Marker)
            return;
        (_isMarking, _marked) = (true, _detector.Marker);
        Background.Pipe(() => store.WriteAsync(_marked), Self, success: () => new MarkerWritten(null),
            failure: fault => new MarkerWritten(fault.Message));
    }

    void OnMarked(MarkerWritten written)
    {
        if (written.Fault is not null && !_hasMarkerFailed)
            Log.Warning("cannot write the state marker, so only peers can detect a lost disk: {0}", written.Fault);
        (_isMarking, _hasMarkerFailed) = (false, written.Fault is not null);
        Mark();
    }

    sealed record Tick(bool Advances)
    {
        public static readonly Tick Stamp = new(true), Retry = new(false);
    }

    sealed record MarkerWritten(string? Fault) : IDeadLetterSuppression;
}

sealed record HistorySaved(StateHistory History) : ICanonical<HistorySaved>
{
    public const string Manifest = "qa.state.history/1";

    public void Write(CanonicalWriter writer) => History.Write(writer);

    public static HistorySaved Read(ref CanonicalReader reader) => new(StateHistory.Read(ref reader));
}
