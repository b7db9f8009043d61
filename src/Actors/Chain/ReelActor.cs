using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Scoring;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/reel: hosts the frame validator (<see cref="FrameValidator"/>) for frames from gossip,
/// sync and this node, and executes its effects. It owns the <see cref="TimeReel"/>, which the chain rebuilds from its
/// journal.</summary>
sealed class ReelActor : ReceiveActor, IWithTimers, IInspectable, IHasPools
{
    readonly ChainSettings _settings;
    readonly ChainRules _rules;
    readonly VdfProfile _vdf;
    readonly IActorRef _work, _requests;
    readonly VerificationPipeline _early;
    readonly Dictionary<VerifyVdf, Bytes32> _proofs = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<Bytes32, List<(Frame Copy, Action<FrameValidated> Answer)>> _asked = [];
    (ReelRecovered Message, IActorRef Chain)? _recovered;
    AnchorHead? _held;

    /// <summary>Number of the newest final frame that this node has.</summary>
    ulong _final;
    TimeReel? _reel;
    FrameValidator? _validator;
    PulseWindow _line;
    IActorRef _chain = ActorRefs.Nobody;

    public ReelActor(ChainSettings settings, ChainRules rules, PulseWindow line, IActorRef work)
    {
        _settings = settings;
        _rules = rules;
        _line = line;
        _work = work;
        _requests = Context.ActorOf(RequestVerifier.Props(rules.Verified), "requests");
        _early = new VerificationPipeline(settings.Verifiers);
        _vdf = VdfLink.Profile(rules.Profile);
        Receive<ReelRecovered>(recovered =>
        {
            _recovered = (recovered, Sender);
            Begin();
        });
        Receive<AnchorHead>(hold =>
        {
            _held = hold;
            if (_reel is null)
                Begin();
            else
                ApplyFinality();
        });
        Receive<MasterAdvanced>(advanced =>
        {
            _line = advanced.Line;
            Decide((judge, now) => judge.OnPulse(_line, now));
        });
        Receive<Candidate>(OnCandidate);
        Receive<ValidateFrame>(judge =>
        {
            var sender = Sender;
            Validate(judge, sender.Tell);
        });
        Receive<ExpectFrame>(expected =>
        {
            if (_reel?.Find(expected.Header.Selector()) is null
                && expected.Header.VdfOutput.Length == _rules.Profile.VdfOutputBytes
                && (_reel is null || _rules.IsPlausible(expected.Header, _reel.Head)))
                _early.Begin(CheckOf(expected.Header));
        });
        Receive<ResumeValidation>(resume => Decide((judge, now) => judge.Resume(resume.Key, now)));
        Receive<CheckProof>(AwaitProof);
        Receive<VdfVerified>(OnVerified);
        Receive<WorkRequired>(work => Decide((judge, now) => judge.OnWork(work, now)));
        Receive<InstallChainStart>(SwitchToSnapshot);
        Receive<AnswerFrames>(Answer);
        Receive<GetBranch>(query => Sender.Tell(query.Walk(_reel)));
        Receive<GetRound>(_ => Sender.Tell(_reel is null ? ChainRound.None : ChainRound.Of(_reel, _rules.Profile)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["head"] = _reel is null ? "recovering" : $"{_reel.Head.Number} {_reel.Head.Selector.ToShortString()}",
        ["frames"] = $"{_reel?.Count ?? 0}",
        ["orphans"] = $"{_validator?.Orphans ?? 0}",
        ["judging"] = $"{_validator?.Count ?? 0}",
    };

    /// <summary>Null while the journals are read.</summary>
    public TimeReel? Reel => _reel;

    /// <summary>The highest justified and final checkpoints.</summary>
    public AnchorHead? Held => _held;

    public void Measure(PoolGauge gauge)
    {
        gauge("orphans", _validator?.Orphans ?? 0, ConsensusLimits.OrphansMax);
        gauge("bytes of orphans", _validator?.OrphanBytes ?? 0, ConsensusLimits.OrphanBytesMax);
        gauge("frames under judgement", _validator?.Count ?? 0, FrameValidator.FramesMax);
    }

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Escalate);

    /// <summary>Starts once both the frames and the votes have been recovered.</summary>
    void Begin()
    {
        if (_recovered is not var (recovered, chain) || _held is null)
            return;
        _reel = recovered.Reel;
        _validator = new FrameValidator(_rules, _settings.Identity.Address, _reel, _line);
        _chain = chain;
        Context.Parent.Tell(new ReelReady(_reel.Head, _reel.Snapshot(), recovered.Unsent, recovered.Begun));
        ApplyFinality();
        _settings.Topics.Tell(new JoinTopic(TopicNames.Frames(_settings.Genesis), Self)
        {
            // Peers must not be penalised for the frames that an idle chain does not make.
            MessagesPerSecond = _settings.SlowsWhenIdle && !_reel.Head.State.Market.IsOpen ? null
                : 1_000.0 / _rules.Profile.SlotMilliseconds,
            ValidatesSlowly = true,
        });
    }

    /// <summary>Anchors the head at the justified checkpoint. If that conflicts with the final one, the chain stops: a
    /// wrong chain is worse than a stopped one.</summary>
    void ApplyFinality()
    {
        var (justified, final) = _held!;
        if (!_reel!.MayLead(final.Selector, justified.Selector))
            throw new ForkedException($"a third of the members or more voted for two branches: frame {final} is "
                + $"final, but justified frame {justified} does not descend from it; inspect the finality journal");
        Decide((judge, _) => judge.OnJustified(justified.Selector, final.Selector));
        if (_reel.OnBranch(final.Number) is { } node && node.Selector == final.Selector)
            _chain.Tell(new FrameFinal(node));
        else if (final.Number >= _reel.Oldest)
            return;
        _final = final.Number;
    }

    /// <summary>Switches to the snapshot of a validated branch, or to one that a majority of the members
    /// offers.</summary>
    void SwitchToSnapshot(InstallChainStart begin)
    {
        var root = begin.Start.Root;
        if (begin.Fork is null && root.Number <= _reel!.Head.Number)
        {
            if (root.Number <= _final || !_reel.GivesWayTo(root))
                return;
            begin = begin with { Fork = _final };
        }
        if (begin.Fork is { } fork)
            Context.Parent.Tell(new RequeueRequests([.. _reel!.RequestsAbove(fork)]));
        _chain.Tell(begin);
    }

    void OnCandidate(Candidate candidate)
    {
        var (ticket, topic) = (candidate.Ticket, Sender);
        if (_validator is null)
            topic.Tell(new Validated(ticket, Verdict.Ignore));
        else if (candidate.Data.Length > FrameLimits.GossipBytesMax
            || Frame.TryRead(candidate.Data.Span, out _) is not { } frame)
        {
            Score(candidate.From, WorkFinding.WrongFrame);
            topic.Tell(new Validated(ticket, Verdict.Reject));
        }
        else
            Validate(new ValidateFrame(frame, candidate.From) { IsUnsolicited = true }, judged =>
            {
                if (judged is { Joined: true, Verdict: Verdict.Accept } && candidate.Author.Ed25519Key() is { } key
                    && NodeIdentity.AddressOf(key) == frame.Header.Prover)
                    Score(candidate.Author, WorkFinding.ValidProof);
                topic.Tell(new Validated(ticket, judged.Verdict));
            });
    }

    static void Score(PeerId peer, WorkFinding finding)
        => Context.System.EventStream.Publish(new WorkVerified(peer, finding));

    void Validate(ValidateFrame request, Action<FrameValidated> answer)
    {
        var frame = request.Frame;
        var key = frame.Header.HeaderHash();
        if (_validator is null)
        {
            answer(new FrameValidated(
                key, frame.Header, Verdict.Ignore, Joined: false, FrameReject.None, "the chain is recovering"));
            return;
        }
        if (!_asked.TryGetValue(key, out var asked))
            _asked[key] = asked = [];
        asked.Add((frame, ScoreAndAnswer));
        Decide((judge, now) => judge.On(request, now));

        // Other reasons can depend on this node's version or on its recovery file.
        void ScoreAndAnswer(FrameValidated judged)
        {
            if (judged.Reject is FrameReject.BadSignature or FrameReject.BadVdf && request.Source is { } sender)
                Score(sender, WorkFinding.WrongFrame);
            answer(judged);
        }
    }

    void AwaitProof(CheckProof check) => _proofs[_early.Take(CheckOf(check.Header), Self)] = check.HeaderHash;

    void OnVerified(VdfVerified verified)
    {
        if (_proofs.Remove(verified.Request, out var key))
            Decide((judge, now) => judge.OnProof(key, verified.Verdict, now));
        else
            _early.OnVerified(verified);
    }

    void Decide(Action<FrameValidator, Instant> input)
    {
        if (_validator is null)
            return;
        input(_validator, Clock.Now(Context.System));
        while (_validator.TryTake(out var decision))
            CarryOut(decision);
    }

    void CarryOut(FrameDecision decision)
    {
        switch (decision)
        {
            case CheckProof check when !check.Requests.All(_rules.Verified.Has):
                // The proof and the signatures are verified side by side.
                _early.Begin(CheckOf(check.Header));
                _requests.Tell(new VerifyRequests(check.Requests, check));
                break;
            case CheckProof check:
                AwaitProof(check);
                break;
            case CheckSeedStep check:
                _proofs[_early.Take(VdfLink.CheckOf(check.Step, _rules.Profile), Self)] = check.HeaderHash;
                break;
            case CheckTicket check:
                _proofs[_early.Take(VdfLink.CheckOf(check.Ticket, _rules.Profile), Self)] = check.HeaderHash;
                break;
            case RequireWork:
                _work.Tell(decision);
                break;
            case ParentMissing:
                Context.Parent.Tell(decision);
                break;
            case LookAgain again:
                Timers.StartSingleTimer(again.HeaderHash, new ResumeValidation(again.HeaderHash), again.After);
                break;
            case AppendFrame append:
                _chain.Tell(append);
                _work.Tell(new NodeJoined(append.Node));
                if (append.Node.State.Validators.IsOpen
                    || append.Node.Number % (ulong)_settings.Genesis.Profile.CheckpointFrames == 0)
                    Context.Parent.Tell(new FrameSeen(append.Node));
                break;
            case MoveHead:
                _chain.Tell(decision);
                break;
            case EquivocationFound:
                Context.Parent.Tell(decision);
                break;
            case FrameValidated judged:
                OnValidated(judged);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    void OnValidated(FrameValidated judged)
    {
        if (!judged.Waits && judged.BadCopy is null)
            Timers.Cancel(judged.HeaderHash);
        if (judged.Verdict == Verdict.Reject && judged.Reject != FrameReject.KnownBad)
            ChainLog.FrameRejected(Context, judged.Header.Number, judged.Header.Prover, judged.Reject);
        if (!_asked.Remove(judged.HeaderHash, out var asked))
            return;
        foreach (var (_, answer) in asked.Where(one => Concerns(one.Copy)))
            answer(judged);
        asked.RemoveAll(one => Concerns(one.Copy));
        if (asked.Count > 0)
            _asked[judged.HeaderHash] = asked;

        bool Concerns(Frame copy) => judged.BadCopy is null || ReferenceEquals(judged.BadCopy, copy);
    }

    VerifyVdf CheckOf(FrameHeader header)
        => new(header.VdfInput().ToArray(), header.Difficulty, header.VdfOutput, _vdf);

    void Answer(AnswerFrames query)
    {
        if (_reel is null)
        {
            query.ReplyTo.Tell(query.IsList ? new ChainFrames([]) : new ChainFrameMissing(query.Number));
            return;
        }
        var last = query.IsList ? Math.Min(_reel.Head.Number, (query.Before ?? ulong.MaxValue) - 1)
            : query.Number ?? _reel.Head.Number;
        if (query.Before == 0 || last > _reel.Head.Number)
            query.ReplyTo.Tell(query.IsList ? new ChainFrames([]) : new ChainFrameMissing(query.Number));
        else if (!query.IsList && _reel.OnBranch(last) is { } node)
        {
            var described = Describe(node, _reel.OnBranch(last - 1)?.Header);
            query.ReplyTo.Tell(described with { Body = query.WithBody ? node.Frame.Body : null });
        }
        else if (_reel.OnBranch(last) is null)
            _chain.Tell(query with { Number = last, Final = _final });
        else
            query.ReplyTo.Tell(new ChainFrames([.. Newest(last, query.Limit)]));
    }

    IEnumerable<ChainFrame> Newest(ulong last, int limit)
    {
        for (var number = last; limit > 0 && _reel!.OnBranch(number) is { } node; number--, limit--)
        {
            yield return Describe(node, number == 0 ? null : _reel.OnBranch(number - 1)?.Header);
            if (number == 0)
                break;
        }
    }

    ChainFrame Describe(FrameNode node, FrameHeader? parent) => new(
        node.Header, node.Selector, node.Frame.Body.Requests.Count, node.Frame.Body.Work.Count,
        node.Frame.SizeBytes, node.Reward.EmissionUnits,
        parent is null ? null : node.Header.TimestampMs - parent.TimestampMs)
    { IsFinal = node.Number <= _final };

    sealed record ResumeValidation(Bytes32 Key);
}
