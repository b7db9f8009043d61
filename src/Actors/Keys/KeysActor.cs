using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Keys;

/// <summary>/user/keys/history: runs the <see cref="KeyAgreement"/> and publishes the node's key ring. Journal:
/// <see cref="KeyJournal"/>. It sends and stores nothing while members and connections stay the same.</summary>
sealed class KeysActor : EventSourcedActor, IWithTimers, IInspectable
{
    const int EventsKept = 8, TickMilliseconds = 400;
    const string Subject = "keys", Overtaken = "a key was rotated or revoked meanwhile; get a new invitation";

    static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(15);

    readonly NodePorts _ports;
    readonly IActorRef _net, _consensus;
    readonly KeyAgreement _core;
    readonly IRandomSource _random = NodeRandomness.Of(Context.System).Random.Fork(Subject);
    readonly HashSet<Bytes32> _inFlight = [];

    /// <summary>The requests since the last tick. The same one is not repeated before the next.</summary>
    readonly Dictionary<Bytes32, KeyRequest> _sent = [];
    (KeyChange Change, IActorRef Caller, int? ExclusionsMax)? _open;
    bool _isStarted, _isMember, _isDegraded;

    KeysActor(NodePorts ports, IActorRef net, IActorRef consensus)
    {
        (_ports, _net, _consensus) = (ports, net, consensus);
        _core = new KeyAgreement(new KeyAcceptor(ports.Identity.PublicKey, ports.Identity.Seed, ports.Genesis.Filter,
            ports.Signatures, KeyRing.Of(ports.ClusterKey)));
        Recover<KeyState>(_core.Own.Restore);
        Recover<RecoveryCompleted>(_ => Start());
        Input<MembershipStatus>(OnMembers);
        Input<MembersChanged>(changed => OnMembers(changed.Standing));
        Input<ChangeKeys>(OnChange);
        Input<GiveUp>(_ => OnGiveUp());
        Input<Tick>(_ =>
        {
            _sent.Clear();
            _core.OnTick();
        });
        Command<GetKeyStatus>(_ => Sender.Tell(Status()));
        Connections();
        Requests();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => KeyJournal.Id;

    protected override bool BeginsAnywhere => true;

    KeyRing Ring => _core.Own.Ring;

    static EventStream Events => Context.System.EventStream;

    public static Props Props(NodePorts ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new KeysActor(ports, net, consensus));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["epoch"] = Ring.Epoch,
        ["changes"] = Ring.History.Changes.Count,
        ["revoked"] = Ring.History.Revoked.Select(static key => key.ToShortString()),
        ["confirmed"] = _ports.Keys.IsConfirmed,
        ["undecided"] = _core.IsUndecided,
    };

    /// <summary>The acceptor is ahead of the journal: its votes must not leave the node.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    protected override void PostStop()
    {
        _open?.Caller.Tell(new KeyOutcome(KeyResult.Unknown,
            "this node cannot use its journal now; repeat the command on another member, and see `quil log`"));
        if (_isStarted)
            _ports.Keys.Publish(_ports.Keys.Current, TrustView.Unknown);
        Events.Unsubscribe(Self);
        base.PostStop();
    }

    void Start()
    {
        if (Context.System.Events().IsCopy)
            return;
        _isStarted = true;
        foreach (var fact in (Type[])[typeof(MembersChanged), typeof(PeerIdentified), typeof(PeerDisconnected),
            typeof(PeerReconnected), typeof(PeerSilent)])
            Events.Subscribe(Self, fact);
        _consensus.Tell(GetMembers.Instance);
        _net.Tell(new GetPeers());
    }

    void Connections()
    {
        Input<PeerList>(list =>
        {
            foreach (var peer in list.Items)
                _core.Peers.OnConnected(KeyOf(peer.Id));
        });
        // Every member speaks the protocol, but one that is starting may not list it yet.
        Input<PeerIdentified>(fact => _core.Peers.OnConnected(KeyOf(fact.Peer)));
        Input<PeerDisconnected>(fact =>
        {
            _core.Peers.OnDisconnected(KeyOf(fact.Peer));
            _sent.Remove(KeyOf(fact.Peer));
        });
        Input<PeerSilent>(fact => _core.Peers.Forget(KeyOf(fact.Peer)));
        Input<PeerReconnected>(fact => _core.Peers.OnReconnected(KeyOf(fact.Peer)));
    }

    void Requests()
    {
        Command<RequestReceived>(received =>
        {
            if (!Canonical.TryRead<KeyRequest>(received.Payload.Span, out var request))
            {
                Sender.Tell(new RefuseRequest("the request is malformed"));
                return;
            }
            var before = _core.Own.State;
            var reply = _core.Answer(KeyOf(received.From), request);
            Store(before, () => Sender.Tell(new SendResponse(reply is null ? [] : Canonical.ToArray(reply))));
        });
        Input<ResponseReceived>(response =>
        {
            _inFlight.Remove(KeyOf(response.From));
            var reply = PeerProtocols.Keys.Read(response);
            if (reply is not null || response.Payload.IsEmpty)
                _core.OnReply(KeyOf(response.From), reply);
            if (response.Payload.IsEmpty)
                Timers.StartSingleTimer(nameof(RetryRefusals), new RetryRefusals(), RefusalPause);
        });
        Input<RetryRefusals>(_ => _core.Peers.RetryRefusals());
        Input<RequestFailed>(failed => _inFlight.Remove(KeyOf(failed.To)));
    }

    void OnMembers(MembershipStatus standing)
    {
        if (standing.Members.Count == 0)
            return;
        (_core.Own.Voters, _core.Peers.Members) = (standing.ActiveKeys, standing.CurrentKeys);
        _core.Peers.AreChangesAllowed = standing.Level >= ChainLevel.Safety;
        _isMember = standing.State is not (null or MemberState.Left);
    }

    void OnChange(ChangeKeys request)
    {
        var (self, random) = (_ports.Identity, _ports.RandomBytes);
        switch (request)
        {
            case AdmitNode admit when !SealedKey.IsNodeKey(admit.Key):
                Refuse($"{admit.Key} is not the public key of a node; `quil shard members -o wide` lists applicants");
                break;
            case AdmitNode admit when Ring.History.Exclusions > admit.ExclusionsMax:
                Refuse(Overtaken);
                break;
            case AdmitNode admit:
                Propose(Ring.AdmissionOf(admit.Key, random.Invoke), admit.ExclusionsMax);
                break;
            case RevokeNode revoke:
                Propose(new KeyChange.Revocation(revoke.Key));
                break;
            case RotateKey rotate
                when Ring.RotationOf(rotate.Rotation, self.PublicKey, self.Seed.Span, random.Invoke) is { } change:
                Propose(change);
                break;
            default:
                Refuse("the rotation does not confirm this node; ask a confirmed member with --node");
                break;
        }
    }

    void Refuse(string reason) => Sender.Tell(new KeyOutcome(KeyResult.Refused, reason));

    void Propose(KeyChange change, int? exclusionsMax = null)
    {
        if (_open is not null || _core.Own.Voters.Count == 0)
            Sender.Tell(new KeyOutcome(KeyResult.Unavailable, "this node is starting or changing keys; try again"));
        else if (_core.ObstacleTo(change) is { } obstacle)
            Refuse(obstacle);
        else
        {
            _open = (change, Sender, exclusionsMax);
            Timers.StartSingleTimer(nameof(GiveUp), new GiveUp(), ChangeKeys.WaitMax);
            _core.Propose(change);
        }
    }

    void OnGiveUp() => Close(_core.IsUndecided || _open?.Change.IsIn(Ring.History) == true
        ? new(KeyResult.Unknown, "no majority of the members confirmed the change, but it may still take effect; "
            + "start them and repeat the command")
        : new(KeyResult.Unavailable, "no majority of the members is reachable, not counting excluded ones, so "
            + "nothing was changed; start them and repeat the command"));

    void Close(KeyOutcome outcome)
    {
        _open?.Caller.Tell(outcome);
        _open = null;
        Timers.Cancel(nameof(GiveUp));
        _core.Withdraw();
    }

    void Input<T>(Action<T> take) => Command<T>(message =>
    {
        var before = _core.Own.State;
        take(message);
        Store(before);
    });

    void Store(KeyState before, Action? reply = null)
    {
        if (ReferenceEquals(before, _core.Own.State))
        {
            Act(reply);
            return;
        }
        Persist(_core.Own.State, _ =>
        {
            if (LastSequenceNr % EventsKept == 0)
                DeleteMessages(LastSequenceNr - 1);
            Act(reply);
        });
    }

    void Act(Action? reply)
    {
        Publish();
        reply?.Invoke();
        if (_open is var (change, _, exclusionsMax))
        {
            if (Ring.History.Exclusions > exclusionsMax)
                Close(new(KeyResult.Refused, Overtaken));
            else if (_core.IsSettled(change))
                Close(new(KeyResult.Done));
            else if (!_core.IsUndecided && _core.ObstacleTo(change) is { } obstacle)
                Close(new(KeyResult.Refused, obstacle));
        }
        foreach (var peer in _core.Peers.Connected)
        {
            if (_core.RequestFor(peer) is { } request && request != _sent.GetValueOrDefault(peer)
                && _inFlight.Add(peer))
            {
                _net.Tell(PeerProtocols.Keys.Request(PeerOf(peer), _sent[peer] = request, Deadlines.Replica));
            }
        }
        if (_core.HasWork && !Timers.IsTimerActive(nameof(Tick)))
        {
            Timers.StartSingleTimer(nameof(Tick), new Tick(),
                TimeSpan.FromMilliseconds(TickMilliseconds + (long)(_random.Next() % TickMilliseconds)));
        }
    }

    void Publish()
    {
        var (keys, history) = (_ports.Keys, Ring.History);
        var isNew = keys.Current.History.Hash != history.Hash;
        var refused = _core.Peers.Connected.Where(peer => !keys.Trusts(peer)).ToList();
        keys.Publish(Ring, _core.Peers.Review());
        if (isNew)
        {
            Log.Info("the key history has changed: epoch {0}, revoked nodes {1}", history.Epoch, history.Revoked.Count);
            Events.Publish(new KeysChanged(history));
            // This ends their open streams. When they reconnect, they learn that they are excluded.
            foreach (var peer in _core.Peers.Connected.Intersect(_core.Peers.Members).Where(history.Excludes))
                _net.Tell(new DisconnectFrom(PeerOf(peer), "the peer's key is excluded"));
        }
        foreach (var peer in refused.Where(keys.Trusts))
            Events.Publish(new PeerCleared(PeerOf(peer)));
        if (_isDegraded == (_isMember && keys.View.IsExcluded))
            return;
        _isDegraded = !_isDegraded;
        Events.Publish(!_isDegraded ? new SubjectRestored(Subject) : new SubjectDegraded(Subject,
            "the members have revoked this node's key, or rotated without it; ask one with `quil shard members`"));
    }

    KeyStatus Status() => new(Ring.History, [.. _core.Peers.Members.Select(key => new MemberKeyStatus(
        key, _ports.Admin.Names.GetValueOrDefault(NodeIdentity.AddressOf(key)), _core.Own.Voters.Contains(key),
        Ring.History.Excludes(key), _core.Peers.HistoryOf(key)?.Epoch))]);

    /// <summary>Zero, which is no member's key, for a peer with another type of key.</summary>
    static Bytes32 KeyOf(PeerId peer) => peer.Ed25519Key() ?? Bytes32.Zero;

    static PeerId PeerOf(Bytes32 key) => PeerId.FromEd25519(key.ToArray());

    sealed record Tick;

    sealed record GiveUp;

    sealed record RetryRefusals;
}
