using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Net;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;: hosts the <see cref="Round"/> of one chain, and routes messages between the chain's
/// actors. If any child fails, all of them restart from the journal.</summary>
sealed class RoundCoordinator : ReceiveActor, IWithTimers, IInspectable, IHasPools
{
    readonly ActorSystem _system = Context.System;
    readonly ChainSettings _settings;
    readonly ChainRules _rules;
    readonly ConsensusProfile _profile;
    readonly VdfProfile _vdf;
    readonly IActorRef _master;
    readonly Round _round;
    readonly Bytes32 _first;
    Children? _children;
    IActorRef? _seeds, _level, _tickets;
    HashSet<Bytes32> _members = [];
    PulseWindow? _line;
    FinalityState? _finality;
    Instant? _timer;
    VdfProgress _progress;
    string? _notResumable;
    string _learnerWaits = "asking its peers";
    double _perSecond;
    bool _arePulsesPaused;

    public RoundCoordinator(ChainSettings settings, IActorRef master)
    {
        _settings = settings;
        _master = master;
        _rules = new ChainRules(settings.Genesis, settings.Rewards, settings.Signatures);
        _profile = settings.Genesis.Profile;
        _first = settings.Genesis.FirstSelector();
        _vdf = VdfLink.Profile(_profile);
        _round = new Round(_rules, settings.Identity.Address, _profile.PeersToLeadMin)
        { Pace = settings.SlowsWhenIdle ? new FramePace(settings.Genesis) : null };
        Facts();
        Leading();
        Requests();
        Queries();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["phase"] = $"{_round.Phase.Phase}",
        ["reason"] = _round.Phase.Reason,
        ["head"] = $"{_round.Head?.Number}",
        ["peers"] = $"{_round.Peers}",
        ["requests"] = $"{_round.Requests.Count}",
        ["verified requests"] = $"{_rules.Verified.Checks}",
        ["executed requests"] = $"{_rules.Executions.Requests}",
    };

    public void Measure(PoolGauge gauge)
    {
        gauge("requests", _round.Requests.Count, ConsensusLimits.RequestPoolMax);
        gauge("bytes of requests", _round.Requests.Bytes, ConsensusLimits.RequestPoolBytesMax);
        gauge("cached signatures", _rules.Verified.Count, VerifiedRequests.Max);
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new AllForOneStrategy(static _ => Directive.Escalate);

    protected override void PreStart()
    {
        _round.OnVerdict(RollbackStatus.Of(Context.System).Subscribe(Self));
        _master.Tell(GetPulseWindow.Instance);
        Context.System.EventStream.Subscribe(Self, typeof(PeerConnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerDisconnected));
        Context.System.EventStream.Subscribe(Self, typeof(PeerSilent));
        Context.System.EventStream.Subscribe(Self, typeof(PeerHeard));
        Context.System.EventStream.Subscribe(Self, typeof(ClockCompared));
        if (_settings.SlowsWhenIdle)
            Context.System.EventStream.Subscribe(Self, typeof(FramesWanted));
        _settings.Net.Tell(new GetPeers());
    }

    // There is no Context when the actor is stopped while a restart waits for its children.
    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    void Facts()
    {
        On<MasterAdvanced>(OnMaster);
        Receive<MasterGap>(gap => _children?.Sync.Tell(gap));
        On<ReelReady>(OnReady);
        On<FollowHead>(OnHead);
        Receive<AwaitStored>(wait =>
        {
            _children!.Ledger.Tell(wait);
            _children.Scores.Tell(wait);
        });
        Receive<FrameFinal>(final =>
        {
            _children!.Ledger.Tell(final);
            _children.Anchor.Tell(final);
            _children.Voters.Tell(final);
        });
        Receive<EquivocationFound>(twins => _children!.Finality.Tell(twins));
        Receive<FrameSeen>(seen => _children!.Finality.Tell(seen));
        Receive<SeedStepKnown>(known => _round.OnSeedStep(known.Step));
        Receive<LevelForkKnown>(known => _round.OnLevelFork(known.Fork));
        Receive<FinalityState>(state =>
        {
            _finality = state;
            _children!.Sync.Tell(state);
        });
        Receive<ParentMissing>(missing => _children?.Sync.Tell(missing));
        On<VotesKnown>(known => _round.OnVotes(known.Votes, known.Breaches));
        On<MemberRequestsKnown>(known => _round.OnWishes(known.Wishes));
        On<MeshReportsKnown>(known => _round.OnMesh(known.Reports));
        Receive<ProofRejected>(rejected => _children?.Scores.Tell(rejected));
        On<SyncState>(state =>
        {
            _round.OnSync(state);
            InformLearner();
        });
        On<StateVerdict>(verdict =>
        {
            _round.OnVerdict(verdict);
            InformLearner();
        });
        Receive<LearnerWaits>(waits => _learnerWaits = waits.Reason);
        Receive<ImportMasters>(_master.Forward);
        Receive<ForgetMasters>(_master.Forward);
        Receive<HistoryRetained>(kept =>
        {
            _master.Tell(kept);
            _children!.Sync.Tell(kept);
        });
        Receive<InstallChainStart>(begin => _children!.Reel.Tell(begin));
        Receive<RequeueRequests>(left => AddAll(left.Requests));
        Receive<RestartChain>(_ => Context.Parent.Tell(new RestartChain([.. _round.Requests.All])));
        On<PeerList>(list => _round.OnAround(around =>
        {
            foreach (var peer in list.Items)
            {
                if (peer.Silence is null)
                    around.OnConnected(peer.Id);
                else
                    around.OnSilent(peer.Id);
            }
        }));
        On<FramesWanted>(_ => _round.Wake());
        On<PeerConnected>(fact =>
        {
            // It may be a learner, which cannot make the frames that it waits for.
            _round.Wake();
            _round.OnAround(around => around.OnConnected(fact.Peer));
        });
        On<PeerDisconnected>(fact => _round.OnAround(around => around.OnGone(fact.Peer)));
        On<PeerSilent>(fact => _round.OnAround(around => around.OnSilent(fact.Peer)));
        On<PeerHeard>(fact => _round.OnAround(around => around.OnHeard(fact.Peer)));
        On<ClockCompared>(fact => _round.OnAround(around => around.OnClock(fact.Verdict)));
        Receive<Terminated>(ended => throw new ChainStoppedException(
            $"{ended.ActorRef.Path.Name} stopped: its journal could not be read or written"));
    }

    void InformLearner()
    {
        if (_round.Verdict.IsLearner(StateParts.Finality))
            _children?.Finality.Tell(_round.Sync);
    }

    /// <summary>Also at each pulse: a recovery may be decided while the head stands still.</summary>
    void CountMembers()
    {
        if (_round.Head is { } head)
            _round.OnMembers(ExpectedMembers.PeersOf(_settings.Identity.Address, _settings.Genesis, head));
    }

    void OnMaster(MasterAdvanced advanced)
    {
        _line = advanced.Line;
        _round.OnPulse(_line);
        CountMembers();
        _children ??= Start();
        _children.Reel.Tell(advanced);
        _children.Sync.Tell(advanced);
    }

    Children Start()
    {
        var work = Child("work", () => new WorkActor(_settings));
        var reel = Child("reel", () => new ReelActor(_settings, _rules, _line!, work));
        var branch = Child("branch", () => new BranchLog(_settings));
        var ledger = Child("ledger", () => new RewardLedger(_settings));
        var scores = Child("scores", () => new ProofCountsActor(_settings, ledger));
        var finality = Child("finality", () => new FinalityActor(_settings, reel));
        var voters = Child("voters", () => new VoterLog(_settings));
        var queries = Child("queries", () => new ChainQueryActor(_profile, reel, scores, finality, voters));
        var chain = Child("chain", () => new ProofChain(_settings, _rules, _line!, reel, branch, queries));
        var anchor = Child("anchor", () => new AnchorLog(_settings, chain, _master, scores));
        Context.Parent.Tell(new QueriesServed(queries));
        return new Children(
            Context.Watch(Context.ActorOf(_settings.Prover, "vdf")), Child("ring", () => new RingActor(_settings)),
            reel, chain, work, scores, ledger,
            Child("sync", () => new FrameSync(_settings, _line!, _master, reel, chain, work, scores, anchor, finality)),
            Child("mesh", () => new MeshActor(_settings, _rules.Mesh)),
            finality, anchor,
            Child("members", () => new MembersActor(_settings, _rules.Members)),
            voters, queries, Context.Watch(Context.ActorOf(RequestVerifier.Props(_rules.Verified), "requests")));
    }

    static IActorRef Child<T>(string name, Func<T> make) where T : ActorBase
        => Context.Watch(Context.ActorOf(NodeProps.Of(make), name));

    void AddAll(IReadOnlyList<Request> requests)
    {
        foreach (var request in requests)
            _round.Requests.Add(request);
    }

    void OnReady(ReelReady ready)
    {
        UnsupportedLevelException.ThrowIfAbove(ready.Head.State.Level);
        if (ready.Begun is { Start: var start })
            _master.Tell(new BeginMasters(start.Pulse));
        foreach (var child in _children!.Followers)
            child.Tell(ready);
        Context.System.EventStream.Publish(new ChainRecovered(
            ready.Head.Header, ready.Head.Selector, ChainViews.Entries(ready.Head)));
        _settings.Topics.Tell(new JoinTopic(TopicNames.Requests(_settings.Genesis), _children.Requests));
        _round.OnReady(ready.Head, ready.Unsent);
        FollowMembers(ready.Head);
    }

    void OnHead(FollowHead head)
    {
        UnsupportedLevelException.ThrowIfAbove(head.Change.To.State.Level);
        foreach (var child in _children!.Followers)
            child.Tell(head);
        _round.OnHead(head.Change);
        FollowMembers(head.Change.To);
        if (head.Change.To.State.Validators.IsScheduled)
            (_seeds ??= Child("seeds", () => new SeedActor(_settings, _rules))).Tell(head);
        if (head.Change.To.State.Validators.IsOpen)
            (_level ??= Child("level", () => new LevelActor(_settings))).Tell(head);
    }

    void FollowMembers(FrameNode head)
    {
        var members = head.State.Ring.Active(Bytes32.Zero).Select(static member => member.Address);
        if (!head.State.Validators.IsScheduled && _members.SetEquals(members))
            return;
        _members = [.. members];
        _master.Tell(new ProvePulses(head.State));
        CountMembers();
    }

    // Leading: collect, prove, publish.
    void Leading()
    {
        On<LeaderTurn>(_round.OnTurn);
        On<TurnDue>(_ => _round.OnDeadline());
        On<WorkCut>(_round.OnWork);
        On<VdfDone>(done =>
        {
            if (_round.IsProving(done.RunId)
                && NodeRandomness.Of(Context.System).Faults.Chance(FaultPointNames.ProverFailed, 0.02))
                _round.OnNotProved(done.RunId);
            else
                _round.OnProved(done.RunId, done.Proof);
        });
        On<VdfFailed>(failed => _round.OnNotProved(failed.RunId));
        On<VdfCancelled>(cancelled => _round.OnNotProved(cancelled.RunId));
        On<VdfBusy>(busy => _round.OnNotProved(busy.RunId));
        Receive<VdfProgressed>(progressed =>
        {
            _progress = progressed.Progress;
            _notResumable = progressed.NotResumable;
            if (progressed.Progress.PerSecond > 0)
                _perSecond = progressed.Progress.PerSecond;
        });
        On<ProposalStored>(stored => _round.OnStored(stored.Frame));
        Receive<FrameValidated>(_ => { });
        Receive<Published>(_ => { });
        Receive<PublishFailed>(_ => { });
    }

    void On<T>(Action<T> input) => Receive<T>(message =>
    {
        var now = _round.Now = Clock.Now(Context.System);
        var wasIdle = _round.IsIdle;
        input(message);
        if (wasIdle != _round.IsIdle)
            _children!.Sync.Tell(new PaceChanged(_round.IsIdle));
        while (_round.TryTake(out var effect))
            CarryOut(effect);
        Timers.SetDeadline(TurnDue.Instance, ref _timer, _round.Deadline, now);
        if (_arePulsesPaused != _round.HasEnoughPulses)
            _master.Tell(new PausePulses(_arePulsesPaused = !_arePulsesPaused));
    });

    void CarryOut(RoundEffect effect)
    {
        switch (effect)
        {
            case CutWork:
                _children!.Work.Tell(effect);
                break;
            case ProveFrame prove:
                _progress = default;
                _children!.Vdf.Tell(new StartVdf(
                    prove.Run, prove.Header.VdfInput().ToArray(), prove.Header.Difficulty, _vdf));
                break;
            case StopProving stop:
                _children!.Vdf.Tell(new CancelVdf(stop.Run));
                break;
            case ProposeFrame(var frame):
                _children!.Chain.Tell(new StoreProposal(frame with
                {
                    Header = frame.Header.Signed(_settings.Identity.Seed, _settings.Signatures),
                }));
                break;
            case PublishFrame(var frame):
                _children!.Reel.Tell(new ValidateFrame(frame, null));
                _settings.Topics.Tell(new Publish(TopicNames.Frames(_settings.Genesis), Canonical.ToArray(frame)));
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    void Requests()
    {
        On<SignedCandidate>(signed =>
        {
            var (candidate, request) = signed;
            var verdict = _round.Head is not { } head || request.Expires <= head.Number ? Verdict.Ignore
                // A frame can overtake the gossip of its requests.
                : ChainRules.WasIncluded(head, request, request.RequestHash()) ? Verdict.Ignore
                // The sender's head may have reached the level already.
                : IMarketRequest.IsKind(request.Kind) && head.State.Level < ChainLevel.Market ? Verdict.Ignore
                : CoinRules.IsEarly(request, head.State.Level) ? Verdict.Ignore
                // At an old head, an honest peer's request expires too late.
                : _rules.CheckRequest(request, head) != FrameReject.None
                    ? _round.Phase.Phase == ChainPhase.Syncing ? Verdict.Ignore : Verdict.Reject
                : !_rules.IsPaidFor(request, head) || _round.Requests.Has(request.RequestHash()) ? Verdict.Ignore
                : Ticket.IsKindOf(request) ? (Verdict?)null
                : _round.TryAdd(request) ? Verdict.Accept : Verdict.Ignore;
            if (verdict is { } known)
                Sender.Tell(new Validated(candidate.Ticket, known));
            else
                Admit(request, new PeerOrigin(candidate.From), candidate.Ticket);
        });
        Receive<SubmitRequest>(submit => Route(_children?.Requests, submit,
            new RequestRefused(submit.Request.RequestHash(), "the chain is recovering")));
        On<SignedSubmission>(submit =>
        {
            var hash = submit.Request.RequestHash();
            if (_round.Head is not { } head)
                Sender.Tell(new RequestRefused(hash, "the chain is recovering"));
            else if (head.State.Validators.IsOpen
                && (RequestKind)submit.Request.Kind is RequestKind.ShardUpdate or RequestKind.Reshard)
                Sender.Tell(new RequestRefused(hash, RequestRefused.NoShards));
            else if (_rules.CheckRequest(submit.Request, head) != FrameReject.None)
                Sender.Tell(new RequestRefused(hash, $"the request is not valid for frame {head.Number + 1}"));
            else if (_round.Requests.Has(hash))
                Sender.Tell(new RequestAccepted(hash));
            else if (!_rules.IsPaidFor(submit.Request, head))
                Sender.Tell(new RequestRefused(hash, _rules.ExplainUnpaid(submit.Request, head)));
            else if (ChainRules.WasIncluded(head, submit.Request, hash))
                Sender.Tell(new RequestAccepted(hash));
            else if (Ticket.IsKindOf(submit.Request))
                Admit(submit.Request, submit.From ?? new(PeerId.FromEd25519(submit.Request.PublicKey.ToArray())), null);
            else if (!_round.TryAdd(submit.Request))
                Sender.Tell(new RequestRefused(hash, "too many requests are waiting for a frame; try again later"));
            else
                Accept(submit.Request, Sender);
        });
        On<TicketChecked>(done =>
        {
            var (request, _, _, asker, candidate) = done.Check;
            var isAdded = done.Proof.IsValid && _round.TryAdd(request);
            if (candidate is { } number)
                asker.Tell(new Validated(number, done.GossipVerdict(isAdded)));
            else if (isAdded)
                Accept(request, asker);
            else
                asker.Tell(new RequestRefused(request.RequestHash(), done.Refusal));
        });
        Receive<SubmitWork>(submit => _children?.Work.Forward(submit));
    }

    void Accept(Request request, IActorRef submitter)
    {
        submitter.Tell(new RequestAccepted(request.RequestHash()));
        _settings.Topics.Tell(new Publish(TopicNames.Requests(_settings.Genesis), Canonical.ToArray(request)));
    }

    /// <summary>A ticket is pooled and relayed only once its proof has been verified.</summary>
    void Admit(Request ticket, PeerOrigin from, long? candidate)
    {
        var key = from.Peer.Ed25519Key();
        var isVoter = _round.Head!.State.Voters.Any(voter => voter.PublicKey == key);
        (_tickets ??= Child("tickets", () => new TicketGate(_profile, _settings.Verifiers)))
            .Tell(new AdmitTicket(ticket, from, isVoter, Sender, candidate));
    }

    void Queries()
    {
        Receive<GetChainStatus>(_ => Sender.Tell(Status()));
        Receive<GetSuccessions>(query => Route(
            _round.Phase.Phase is ChainPhase.Following or ChainPhase.Leading ? _children!.Queries : null,
            query, SuccessionsRead.None));
        Receive<GetMembers>(Members);
        On<SetDesiredMembership>(ChangeMembers);
        On<VoteForLevel>(ChangeMembers);
        Receive<GetLevelStanding>(query => Route(_level, query, LevelStanding.Unknown));
        On<ExpelMember>(ChangeMembers);
        On<AdmitMember>(ChangeMembers);
        Receive<GetShardEntries>(_ => Sender.Tell(_round.Head is not { } head ? new ShardEntryList(0, [])
            : new ShardEntryList(head.Number, [.. head.State.Shards.Values.Select(shard => new ShardEntryState(
                ChainViews.Committed(shard),
                [.. head.State.Ring.Signers(shard.Entry.ShardId).Select(member => member.Address)]))])));
    }

    void ChangeMembers(object request)
    {
        _round.Wake();
        Members(request);
    }

    void Members(object query) => Route(_children?.Members, query, MembershipStatus.None);

    /// <param name="early">The answer to give before the children have started.</param>
    void Route(IActorRef? child, object query, object early)
    {
        if (child is null)
            Sender.Tell(early);
        else
            child.Forward(query);
    }

    ChainStatus Status()
    {
        var (head, (phase, reason)) = (_round.Head, _round.Phase);
        if (reason.Length == 0 && _round.Verdict.IsLearner(StateParts.Finality))
            reason = $"neither votes nor leads after a loss of state: {_learnerWaits}";
        var isLeading = phase == ChainPhase.Leading;
        var difficulty = head is null ? _profile.DataDifficulty : _settings.Genesis.DifficultyBehind(head.Header);
        return new ChainStatus(
            phase, reason, _profile.Name, _settings.Genesis.Filter, _first, head?.Header,
            head?.Selector ?? Bytes32.Zero, _line?.Newest.Number ?? 0, _round.Sync.FramesBehind,
            new ChainVdf(_profile.VdfProfile, difficulty, isLeading ? _progress.Position : 0,
                isLeading ? difficulty : 0, _perSecond, _profile.Secure, _notResumable),
            isLeading, _round.Made, _round.Followed,
            head is null ? [] : [.. head.State.Ring.Active(Bytes32.Zero).Select(member => member.Address)],
            _round.Requests.Count)
        { Finality = _finality, IsIdle = _round.IsIdle };
    }

    sealed record TurnDue
    {
        public static TurnDue Instance { get; } = new();
    }

    sealed record Children(
        IActorRef Vdf, IActorRef Ring, IActorRef Reel, IActorRef Chain, IActorRef Work, IActorRef Scores,
        IActorRef Ledger, IActorRef Sync, IActorRef Mesh, IActorRef Finality, IActorRef Anchor, IActorRef Members,
        IActorRef Voters, IActorRef Queries, IActorRef Requests)
    {
        /// <summary>The children that receive head changes.</summary>
        public IReadOnlyList<IActorRef> Followers
            => [Ring, Work, Scores, Ledger, Sync, Mesh, Finality, Anchor, Members, Voters];
    }
}
