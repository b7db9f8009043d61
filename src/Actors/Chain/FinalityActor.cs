using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/finality: hosts <see cref="Finality"/>. It votes on the checkpoints of the head's branch
/// and counts the members' votes. Its journal holds this node's <see cref="Vote"/>s, each stored before it is sent,
/// every <see cref="FinalityCertificate"/> that justified a higher checkpoint, <see cref="Evidence"/> of equivocation,
/// and the <see cref="VoteFloor"/> with which a learner ended its catch-up.</summary>
sealed class FinalityActor : CompactingActor, IWithTimers, IInspectable, ISnapshotting, IStateHash
{
    /// <summary>In slots: how long a frame counts as recent, and how often a vote is resent.</summary>
    const int RecentSlots = 32, ReminderSlots = 16;

    /// <summary>Frames by which a node that follows the chain may trail its peers.</summary>
    const ulong BehindMax = 2;

    readonly ChainSettings _settings;
    readonly IActorRef _reel;
    readonly Finality _finality;
    readonly Instant _started = Clock.Steady(Context.System);
    readonly string _topic;
    readonly RecentHashes _known = new(ConsensusLimits.ReelFrames);
    FrameNode? _head;
    FinalityLearner? _learner;

    /// <summary>The rollback episode that this node is catching up from; null unless it is a learner.</summary>
    ulong? _episode;
    Instant _episodeBegan;
    bool _isBehind;

    public FinalityActor(ChainSettings settings, IActorRef reel)
    {
        (_settings, _reel) = (settings, reel);
        _topic = TopicNames.Votes(settings.Genesis);
        _finality = new Finality(
            settings.Genesis, settings.Signatures, settings.Identity.Address, settings.Identity.Seed)
        { ReelFrames = settings.ReelFrames };
        if (!settings.Keep.IsAll)
            Release();
        Recover<SnapshotOffer>(offer =>
        {
            OnOffer(offer);
            foreach (var stored in ((FinalitySnapshot)offer.Snapshot).Stored)
                _finality.Apply(stored);
        });
        Recover<Vote>(_finality.Apply);
        Recover<FinalityCertificate>(_finality.Apply);
        Recover<VoteFloor>(_finality.Apply);
        Recover<Evidence>(_finality.Apply);
        Recover<RecoveryCompleted>(_ => NotifyReel());
        Command<ReelReady>(Begin);
        Command<FollowHead>(head => Follow(head.Change));
        Command<EquivocationFound>(twins =>
        {
            _finality.On(twins.Evidence);
            PersistPending();
        });
        Command<FrameSeen>(seen =>
        {
            _finality.OnFrame(seen.Node);
            PersistPending();
        });
        Command<Candidate>(OnCandidate);
        Command<GetFinalProof>(_ => Sender.Tell(new FinalProof(_finality.FinalProof)));
        Command<Reminder>(_ => PublishVote());
        Command<Published>(_ => { });
        Command<PublishFailed>(_ => { });
        Command<GetVotes>(query => Sender.Tell(new VotesReply(
            _head is null ? default : new Checkpoint(_head.Number, _head.Selector), _finality.Proof,
            _finality.NewestOf(query.Voter))));
        Learning();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => IdOf(_settings.Genesis);

    protected override bool IsStrict => true;

    public static string IdOf(Genesis genesis) => $"finality/{genesis.ShortFilter}";

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["final"] = $"{_finality.Final}",
        ["justified"] = $"{_finality.Justified}",
        ["own vote"] = $"{_finality.Own?.Target}",
        ["breaches"] = $"{_finality.Breaches.Count}",
    };

    public object TakeSnapshot() => new FinalitySnapshot(_finality.Stored());

    public void WriteState(IBufferWriter<byte> to) => ((FinalitySnapshot)TakeSnapshot()).Write(new CanonicalWriter(to));

    void Learning()
    {
        Command<StateVerdict>(verdict =>
        {
            OnVerdict(verdict);
            PersistPending();
        });
        Command<SyncState>(sync => _isBehind = sync.IsStuck || sync.FramesBehind > BehindMax);
        Command<PollDue>(_ => Poll());
        Command<PeerList>(peers =>
        {
            var question = new GetVotes(_settings.Genesis.Filter, _settings.Identity.Address);
            foreach (var peer in _learner?.Poll([.. peers.Items.Select(one => one.Id)]) ?? [])
                _settings.Net.Tell(PeerProtocols.Sync.Request(peer, question, ChainSync.RequestDeadline));
            CheckLearner();
        });
        Command<ResponseReceived>(response =>
        {
            if (PeerProtocols.Sync.Read(response) is VotesReply reply)
                _learner?.OnReply(response.From, reply);
            CheckLearner();
        });
        Command<RequestFailed>(_ => { });
    }

    void OnVerdict(StateVerdict verdict)
    {
        _finality.IsTrusted = verdict.IsTrusted(StateParts.Finality);
        ulong? episode = verdict.IsLearner(StateParts.Finality) && verdict.Check != StateCheck.Pending
            ? verdict.Episode : null;
        if (episode == _episode)
            return;
        (_episode, _episodeBegan) = (episode, Clock.Steady(Context.System));
        _learner = episode is null ? null : new FinalityLearner(
            _settings.Genesis, _settings.Identity.Address, _finality, _known);
        Poll();
    }

    /// <summary>Repeats until the verdict changes.</summary>
    void Poll()
    {
        if (_episode is not { } episode)
            return;
        if (_learner is null)
            RollbackStatus.Of(Context.System).CaughtUp(StateParts.Finality, episode);
        else
            _settings.Net.Tell(new GetPeers());
        Timers.StartSingleTimer(nameof(PollDue), PollDue.Instance, Slot);
    }

    void CheckLearner()
    {
        if (_learner is null)
            return;
        var floor = _learner.Check(_head!, IsRecent(_head!), _isBehind, TimeOf(_episodeBegan));
        Context.Parent.Tell(new LearnerWaits(_learner.Reason));
        PersistPending(floor);
    }

    void Begin(ReelReady ready)
    {
        _head = ready.Head;
        foreach (var held in ready.Nodes.Values.OrderBy(held => held.Number))
            _known.Add(held.Selector);
        OnVerdict(RollbackStatus.Of(Context.System).Subscribe(Self));
        var branch = new Stack<FrameNode>();
        for (var node = ready.Head; node is not null; node = ready.Nodes.GetValueOrDefault(node.Header.ParentSelector))
            branch.Push(node);
        _settings.Topics.Tell(new JoinTopic(_topic, Self));
        _finality.Follow(0, branch, ready.Head, MayVoteOn(ready.Head));
        foreach (var node in ready.Nodes.Values)
            _finality.OnFrame(node);
        // Stored, but perhaps not sent before the end of the last process.
        PublishVote();
        PersistPending();
    }

    void Follow(HeadChange change)
    {
        _head = change.To;
        foreach (var applied in change.Applied)
            _known.Add(applied.Selector);
        _finality.Follow(change.Fork, change.Applied, change.To, MayVoteOn(change.To));
        _finality.OnIncluded(change.Applied.Where(IsRecent).SelectMany(node => node.Frame.Body.Votes));
        PersistPending();
    }

    void OnCandidate(Candidate candidate)
    {
        var verdict = Canonical.TryRead<ProvedVote>(candidate.Data.Span, out var news)
            ? _finality.On(news) : Verdict.Reject;
        Sender.Tell(new Validated(candidate.Ticket, verdict));
        if (verdict == Verdict.Accept)
            PersistPending();
    }

    /// <summary>Persists pending records one by one. Commands are stashed meanwhile, so nothing is decided
    /// twice.</summary>
    /// <param name="floor">Stored last, so that the head is held to every certificate before the node leads.</param>
    void PersistPending(VoteFloor? floor = null)
    {
        if ((_finality.Next() ?? floor) is not { } next)
        {
            Context.Parent.Tell(_finality.State());
            Context.Parent.Tell(new VotesKnown(_finality.Votes(), [.. _finality.Breaches.Values]));
            return;
        }
        Persist(next, stored =>
        {
            _finality.Apply(stored);
            OnStored(stored);
            if (LastSequenceNr % _settings.SnapshotEvents == 0)
                SaveSnapshot(TakeSnapshot());
            Trim();
            PersistPending(stored is VoteFloor ? null : floor);
        });
    }

    void OnStored(object stored)
    {
        switch (stored)
        {
            case Vote:
                PublishVote();
                break;
            case FinalityCertificate:
                NotifyReel();
                break;
            case VoteFloor floor:
                ChainLog.VotesResume(Context, floor.Target);
                _learner = null;
                Poll();
                break;
            case Evidence evidence:
                ChainLog.Equivocation(Context, evidence.Accused()!.Value, evidence.Kind);
                break;
        }
    }

    void NotifyReel() => _reel.Tell(new AnchorHead(_finality.Justified, _finality.Final));

    /// <summary>Publishes this node's vote, and repeats it until it is superseded: others may have been offline or on
    /// another branch.</summary>
    void PublishVote()
    {
        if (_finality.ToTell is not { } vote)
            return;
        _settings.Topics.Tell(new Publish(_topic, Canonical.ToArray(vote)));
        Timers.StartSingleTimer(nameof(Reminder), Reminder.Instance, ReminderSlots * Slot);
    }

    TimeSpan Slot => TimeSpan.FromMilliseconds(_settings.Genesis.Profile.SlotMilliseconds);

    bool IsRecent(FrameNode node) => Clock.Now(Context.System) - node.Header.Timestamp <= RecentSlots * Slot;

    // Without a floor the node may have lost its journal undetected, and have voted on all frames before its start.
    bool MayVoteOn(FrameNode head)
        => IsRecent(head) && (_finality.Floor is not null || head.Header.Timestamp >= TimeOf(_started));

    /// <summary>The timestamp of a steady instant; the clock may have been corrected since.</summary>
    static Instant TimeOf(Instant steady) => Clock.Now(Context.System) - (Clock.Steady(Context.System) - steady);

    sealed record PollDue
    {
        public static PollDue Instance { get; } = new();
    }

    sealed record Reminder
    {
        public static Reminder Instance { get; } = new();
    }
}

/// <summary>The finality actor's snapshot: the journal records that are still needed.</summary>
/// <param name="Stored">Certificates, the newest own vote, the floor, evidence: in the order to apply it.</param>
sealed record FinalitySnapshot(IReadOnlyList<object> Stored) : ICanonical<FinalitySnapshot>
{
    const int BytesMin = 1 + 4, BytesMax = 16 * 1024;

    public void Write(CanonicalWriter writer)
    {
        writer.Count(Stored.Count);
        foreach (var item in Stored)
        {
            var (kind, bytes) = item switch
            {
                Vote vote => ((byte)1, Canonical.ToArray(vote)),
                FinalityCertificate certificate => ((byte)2, Canonical.ToArray(certificate)),
                VoteFloor floor => ((byte)4, Canonical.ToArray(floor)),
                _ => ((byte)3, Canonical.ToArray((Evidence)item)),
            };
            writer.U8(kind);
            writer.Bytes(bytes);
        }
    }

    public static FinalitySnapshot Read(ref CanonicalReader reader)
        => new(reader.List(FrameLimits.VotersMax + 4, BytesMin, static (ref r) =>
        {
            var kind = r.U8();
            var bytes = r.Bytes(BytesMax);
            object? item = kind switch
            {
                1 => Canonical.TryRead<Vote>(bytes, out var vote) ? vote : null,
                2 => Canonical.TryRead<FinalityCertificate>(bytes, out var certificate) ? certificate : null,
                4 => Canonical.TryRead<VoteFloor>(bytes, out var floor) ? floor : null,
                _ => Canonical.TryRead<Evidence>(bytes, out var evidence) ? evidence : null,
            };
            if (item is null)
                r.Fail();
            return item!;
        }));
}
