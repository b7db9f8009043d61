using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>An effect that a <see cref="FrameValidator"/> asks its host to execute.</summary>
abstract record FrameDecision;

/// <summary>Verify the VDF proof of this header. Reply: <see cref="FrameValidator.OnProof"/>.</summary>
sealed record CheckProof(Bytes32 HeaderHash, FrameHeader Header) : FrameDecision
{
    /// <summary>The frame's requests. The host may verify their signatures before it replies.</summary>
    internal IReadOnlyList<Request> Requests { get; init; } = [];
}

/// <summary>Verify the VDF proof of a frame's seed step. Reply: <see cref="FrameValidator.OnProof"/>.</summary>
sealed record CheckSeedStep(Bytes32 HeaderHash, SeedStep Step) : FrameDecision;

/// <summary>Verify the VDF proof of a ticket in a frame. Reply: <see cref="FrameValidator.OnProof"/>.</summary>
sealed record CheckTicket(Bytes32 HeaderHash, Request Ticket) : FrameDecision;

/// <summary>Asks the work pool for the proof bodies of these summaries, fetched from peers if necessary.</summary>
/// <param name="Attempt">The number of earlier attempts. A retry asks other peers.</param>
sealed record RequireWork(
    Bytes32 HeaderHash, FrameNode Challenge, IReadOnlyList<WorkSummary> Work, PeerId? Source, int Attempt)
    : FrameDecision
{
    /// <summary>Peers may have dropped the bodies: recompute them first.</summary>
    internal bool NeedsAudit { get; init; }
}

/// <summary>The reply to <see cref="RequireWork"/>.</summary>
sealed record WorkRequired(Bytes32 HeaderHash, WorkReject Reject, bool Missing)
{
    /// <summary>The result of recomputing the missing bodies.</summary>
    internal WorkAudit Audit { get; init; }
}

/// <summary>A frame with an unknown parent arrived.</summary>
sealed record ParentMissing(ulong Number, PeerId? Source) : FrameDecision;

/// <summary>A retry timer: call <see cref="FrameValidator.Resume"/> after this delay.</summary>
sealed record LookAgain(Bytes32 HeaderHash, TimeSpan After) : FrameDecision;

/// <summary>To the chain: a frame was added to the reel, possibly changing the head.</summary>
sealed record AppendFrame(FrameNode Node, HeadChange? Change) : FrameDecision;

/// <summary>To the chain: the head moved to a frame that was already in the reel.</summary>
sealed record MoveHead(HeadChange Change) : FrameDecision;

/// <summary>Equivocation: a prover signed two frames on one parent.</summary>
sealed record EquivocationFound(Evidence Evidence) : FrameDecision;

/// <summary>The validation result for those who submitted a frame. Validation has ended unless the frame
/// waits.</summary>
/// <param name="Verdict">The verdict for the gossip router.</param>
/// <param name="Joined">The frame is in the reel.</param>
/// <param name="Reject">Why it was rejected.</param>
/// <param name="Reason">An explanation if it was neither accepted nor rejected.</param>
/// <param name="Waits">The frame is kept and retried automatically.</param>
sealed record FrameValidated(
    Bytes32 HeaderHash, FrameHeader Header, Verdict Verdict, bool Joined, FrameReject Reject, string Reason,
    bool Waits = false) : FrameDecision
{
    /// <summary>Set if the verdict is about this copy only, whose signature or body does not fit the header.</summary>
    internal Frame? BadCopy { get; init; }
}

/// <summary>The frame validator of one chain. It runs the checks, cheapest first, and adds valid frames to the reel.
/// Execute the effects from <see cref="TryTake"/> in order.</summary>
/// <param name="self">Address of this node. The proof bodies of its own frames have already been verified.</param>
/// <param name="reel">The frames accepted so far.</param>
sealed class FrameValidator(ChainRules rules, Bytes32 self, TimeReel reel, PulseWindow line)
{
    /// <summary>Frames in validation at once. Further frames are ignored, and sync fetches them later.</summary>
    public const int FramesMax = 256;

    /// <summary>Retries for a frame whose timestamp or pulse is in the future.</summary>
    const int HoldsMax = 4;

    /// <summary>Header hashes of rejected frames that are remembered.</summary>
    const int RejectedMax = 4_096;

    readonly FrameGate _gate = new(rules.Profile);
    readonly OrphanPool _orphans = new();
    readonly OrderedDictionary<Bytes32, FrameInValidation> _inProgress = [];
    readonly RecentHashes _rejected = new(RejectedMax);
    readonly Queue<FrameDecision> _decisions = new();

    /// <summary>Old frames on branches for which this node has already waited in vain for data.</summary>
    readonly RecentHashes _dataTimedOut = new(FramesMax);

    enum Stage
    {
        /// <summary>Its timestamp or pulse is in the future.</summary>
        Held,
        Proof,
        SeedStep,
        Tickets,
        Work,
        /// <summary>A proof body is missing, and no peer asked so far has it.</summary>
        Bodies,
    }

    public int Count => _inProgress.Count;

    public int Orphans => _orphans.Count;

    public long OrphanBytes => _orphans.Bytes;

    /// <summary>Valid frames by selector, so that the nodes of a simulation need not all execute each one.</summary>
    internal IReadOnlyDictionary<Bytes32, FrameNode>? Executed { get; init; }

    public bool TryTake(out FrameDecision decision) => _decisions.TryDequeue(out decision!);

    /// <summary>Starts validating a frame.</summary>
    /// <param name="source">The peer that sent it; null for this node's own.</param>
    /// <param name="isSpared">Skip the VDF proof: the frame is old and was not sampled.</param>
    public void On(Frame frame, PeerId? source, bool isSpared, Instant now)
        => On(new ValidateFrame(frame, source, isSpared), now);

    internal void On(ValidateFrame request, Instant now)
    {
        var frame = request.Frame;
        var judged = new FrameInValidation(frame, request.Source, request.IsSpared) { Successors = request.Successors };
        if (_inProgress.TryGetValue(judged.Key, out var running))
            OnCopy(judged, running, now);
        else if (frame.Header.VdfOutput.Length != 0 && reel.Find(judged.Selector) is not null)
            End(judged, Verdict.Ignore, joined: true, reason: "known");
        else if (_rejected.Contains(judged.Key))
            End(judged, Verdict.Reject, reject: FrameReject.KnownBad);
        else if (_inProgress.Count >= FramesMax)
            End(judged, Verdict.Ignore, reason: $"{FramesMax} frames are already being validated");
        else if (request.IsUnsolicited && GateRefusal(frame.Header, now) is { } reason)
            End(judged, Verdict.Ignore, reason: reason);
        else if (ChainRules.CheckBody(frame) is not FrameReject.None and var reject)
            RejectCopy(judged, reject);
        else
        {
            _inProgress.Add(judged.Key, judged);
            Start(judged, now);
        }
    }

    string? GateRefusal(FrameHeader header, Instant now) => _gate.Refusal(
        header, reel.Head, _inProgress.Values.Count(other => other.Header.Prover == header.Prover), now);

    /// <summary>The frame in validation has the right signature and body, so no copy can replace it.</summary>
    void OnCopy(FrameInValidation copy, FrameInValidation running, Instant now)
    {
        var reject = ChainRules.CheckBody(copy.Frame);
        if (reject == FrameReject.None && !copy.Header.Signature.Span.SequenceEqual(running.Header.Signature.Span))
            reject = rules.CheckSignature(running.Parent!, copy.Header);
        if (reject != FrameReject.None)
        {
            RejectCopy(copy, reject);
            return;
        }
        if (copy.Successors.Count > 0)
            running.Successors = copy.Successors;
        if (running.Stage is Stage.Work or Stage.Bodies && IsOld(running, now) && IsWitnessed(running))
            Join(running, now);
        else if (running.Stage == Stage.Bodies)
            ReportWaiting(running);
    }

    /// <summary>The master clock advanced.</summary>
    public void OnPulse(PulseWindow newer, Instant now)
    {
        line = newer;
        foreach (var held in _inProgress.Values.Where(held =>
            held.Stage == Stage.Held && held.Header.MasterNumber < line.Next).ToArray())
            Start(held, now);
    }

    /// <summary>Restricts the head to this justified frame and its descendants.</summary>
    /// <param name="final">Used instead until the justified frame arrives.</param>
    public void OnJustified(Bytes32 selector, Bytes32 final = default)
    {
        if (reel.HoldTo(selector, final) is { } change)
            _decisions.Enqueue(new MoveHead(change));
    }

    /// <summary>Retries a waiting frame.</summary>
    public void Resume(Bytes32 headerHash, Instant now)
    {
        if (!_inProgress.TryGetValue(headerHash, out var judged))
            return;
        if (judged.Stage == Stage.Held)
            Start(judged, now);
        else if (judged.Stage == Stage.Bodies)
            CheckWork(judged, now);
    }

    /// <summary>Handles the result of the VDF verification.</summary>
    public void OnProof(Bytes32 headerHash, VdfVerdict verdict, Instant now)
    {
        if (!_inProgress.TryGetValue(headerHash, out var judged)
            || judged.Stage is not (Stage.Proof or Stage.SeedStep or Stage.Tickets))
            return;
        if (verdict.IsInvalid)
        {
            _gate.Bar(judged.Header.Prover);
            Reject(judged, FrameReject.BadVdf);
        }
        else if (!verdict.IsValid)
            End(judged, Verdict.LocalFault, reason: $"not verified: {verdict}");
        else if (judged.Stage == Stage.Proof && SeedStep.In(judged.Frame.Body) is { } step)
        {
            judged.Stage = Stage.SeedStep;
            _decisions.Enqueue(new CheckSeedStep(judged.Key, step));
        }
        else
            CheckTickets(judged, now);
    }

    /// <summary>One at a time, and only well-formed ones, so a faulty leader wastes one verification in a frame.
    /// </summary>
    void CheckTickets(FrameInValidation judged, Instant now)
    {
        var tickets = judged.Frame.Body.Requests.Where(Ticket.IsKindOf).ToArray();
        if (tickets.Length > TicketTerms.PerFrameMax)
            Reject(judged, FrameReject.TooLarge);
        else if (tickets.ElementAtOrDefault(judged.TicketsChecked++) is not { } next)
            CheckWork(judged, now);
        else if (!TicketRules.IsWellFormed(next, rules.Profile))
            Reject(judged, FrameReject.BadRequest);
        else
        {
            judged.Stage = Stage.Tickets;
            _decisions.Enqueue(new CheckTicket(judged.Key, next));
        }
    }

    /// <summary>Handles the result of fetching a frame's proof bodies: valid, invalid or missing.</summary>
    public void OnWork(WorkRequired work, Instant now)
    {
        if (!_inProgress.TryGetValue(work.HeaderHash, out var judged) || judged.Stage != Stage.Work)
            return;
        if (work.Reject != WorkReject.None
            || (work.Missing && !rules.IsWorkValid(judged.Frame.Body.Work, judged.Parent!)))
            Reject(judged, FrameReject.BadWork);
        else if (!work.Missing)
            Join(judged, now);
        else if (work.Audit == WorkAudit.Refuted)
            // Not remembered as bad: if the other members accept it after all, it comes again with witnesses.
            End(judged, Verdict.Ignore, reason: "its work is not what this node's replica computes");
        else if (work.Audit == WorkAudit.NoData)
            AwaitData(judged, now);
        else
            AwaitBodies(judged, now);
    }

    /// <summary>This node can neither prove nor refute the work. It gives its shards time to start, once per branch,
    /// and then follows: it may need the chain to get the data at all. Members that have the data decide.</summary>
    void AwaitData(FrameInValidation judged, Instant now)
    {
        if (judged.Audits++ < ConsensusLimits.WorkSlots && !_dataTimedOut.Contains(judged.Header.ParentSelector))
        {
            AwaitBodies(judged, now);
            return;
        }
        _dataTimedOut.Add(judged.Selector);
        Join(judged, now);
    }

    /// <summary>Checks 2 to 8 of docs/reference/protocol.md, section 6; then the VDF proof.</summary>
    void Start(FrameInValidation judged, Instant now)
    {
        var header = judged.Header;
        if (header.Number <= reel.Oldest)
        {
            End(judged, Verdict.Ignore, reject: FrameReject.TooOld);
            return;
        }
        if (reel.Find(header.ParentSelector) is not { } parent)
        {
            AwaitParent(judged);
            return;
        }
        var verdict = rules.CheckHeader(parent, header, line, now);
        var reject = verdict.Reject == FrameReject.None ? rules.CheckSignature(parent, header) : verdict.Reject;
        judged.Parent = parent;
        if (reject == FrameReject.BadSignature)
        {
            _inProgress.Remove(judged.Key);
            RejectCopy(judged, reject);
        }
        else if (reject != FrameReject.None)
            Reject(judged, reject);
        else if (verdict.HoldUntil is { } until)
            Hold(judged, until - now);
        else if (judged.IsSpared && SpotChecks.ApplyAfter(parent.State))
            CheckWork(judged, now);
        else
        {
            judged.Stage = Stage.Proof;
            _decisions.Enqueue(new CheckProof(judged.Key, header) { Requests = judged.Frame.Body.Requests });
        }
    }

    void AwaitParent(FrameInValidation orphan)
    {
        var (number, head) = (orphan.Header.Number, reel.Head.Number);
        if (number <= head + ConsensusLimits.OrphanHorizonFrames
            && number + ConsensusLimits.OrphanHorizonFrames >= head && rules.IsPlausible(orphan.Header, reel.Head))
            _orphans.Add(orphan.Frame, orphan.Frame.SizeBytes);
        if (!_inProgress.Values.Any(other => other.Selector == orphan.Header.ParentSelector))
            _decisions.Enqueue(new ParentMissing(number, orphan.Source));
        End(orphan, Verdict.Ignore, reason: "its parent is unknown");
    }

    void Hold(FrameInValidation judged, TimeSpan time)
    {
        judged.Stage = Stage.Held;
        if (judged.Holds++ < HoldsMax)
            LookAgain(judged, time);
        else
            End(judged, Verdict.Ignore, reason: "its timestamp or pulse is still in the future");
    }

    void CheckWork(FrameInValidation judged, Instant now)
    {
        var work = judged.Frame.Body.Work;
        var isOld = IsOld(judged, now);
        if (work.Count == 0 || judged.Header.Prover == self || (isOld && (judged.IsSpared || IsWitnessed(judged))))
        {
            Join(judged, now);
            return;
        }
        judged.Stage = Stage.Work;
        _decisions.Enqueue(
            new RequireWork(judged.Key, judged.Parent!, work, judged.Source, judged.Attempts++) { NeedsAudit = isOld });
    }

    bool IsOld(FrameInValidation judged, Instant now)
        => WorkRules.BodiesNeededUntil(judged.Header, rules.Profile) <= now;

    bool IsWitnessed(FrameInValidation judged)
        => WorkWitnesses.Suffice(rules, judged.Parent!, judged.Header, judged.Successors)
        || WorkWitnesses.Suffice(rules, judged.Parent!, judged.Header, _orphans.Successors(judged.Selector));

    /// <summary>No peer asked so far has a missing body. Other peers are asked a slot later.</summary>
    void AwaitBodies(FrameInValidation judged, Instant now)
    {
        judged.Stage = Stage.Bodies;
        ReportWaiting(judged);
        var slot = TimeSpan.FromMilliseconds(rules.Profile.SlotMilliseconds);
        var left = WorkRules.BodiesNeededUntil(judged.Header, rules.Profile) - now;
        LookAgain(judged, left > TimeSpan.Zero && left < slot ? left : slot);
    }

    void LookAgain(FrameInValidation judged, TimeSpan after) => _decisions.Enqueue(
        new LookAgain(judged.Key, after > TimeSpan.Zero ? after : TimeSpan.Zero));

    void ReportWaiting(FrameInValidation judged) => _decisions.Enqueue(new FrameValidated(
        judged.Key, judged.Header, Verdict.Ignore, Joined: false, FrameReject.None,
        "its work proof bodies have not arrived", Waits: true));

    void Join(FrameInValidation judged, Instant now)
    {
        // The parent may have been pruned while the frame waited.
        if (reel.Find(judged.Header.ParentSelector) is not { } parent)
        {
            End(judged, Verdict.Ignore, reject: FrameReject.TooOld);
            return;
        }
        var node = Executed?.GetValueOrDefault(judged.Selector);
        var reject = node is null ? rules.TryJoin(parent, judged.Frame, line, out node) : FrameReject.None;
        if (reject != FrameReject.None)
        {
            Reject(judged, reject);
            return;
        }
        if (_dataTimedOut.Contains(parent.Selector) && IsOld(judged, now))
            _dataTimedOut.Add(judged.Selector);
        _decisions.Enqueue(new AppendFrame(node!, reel.Insert(node!)));
        if (reel.TwinOf(node!) is { } twin)
        {
            _gate.Bar(twin.Header.Prover);
            _decisions.Enqueue(new EquivocationFound(Evidence.Of(twin.Header, node!.Header)));
        }
        End(judged, Verdict.Accept, joined: true);
        _orphans.Forget(reel.Head.Number);
        foreach (var orphan in _orphans.Take(node!.Selector))
            On(new ValidateFrame(orphan, null) { IsUnsolicited = true }, now);
    }

    /// <summary>The header hash covers neither signature nor body, so nothing is remembered under it.</summary>
    void RejectCopy(FrameInValidation copy, FrameReject reject) => _decisions.Enqueue(
        new FrameValidated(copy.Key, copy.Header, Verdict.Reject, Joined: false, reject, "") { BadCopy = copy.Frame });

    void Reject(FrameInValidation judged, FrameReject reject)
    {
        _rejected.Add(judged.Key);
        End(judged, Verdict.Reject, reject: reject);
    }

    void End(
        FrameInValidation judged, Verdict verdict, bool joined = false, FrameReject reject = FrameReject.None,
        string reason = "")
    {
        _inProgress.Remove(judged.Key);
        _decisions.Enqueue(new FrameValidated(judged.Key, judged.Header, verdict, joined, reject, reason));
    }

    /// <summary>A frame in validation.</summary>
    sealed record FrameInValidation(Frame Frame, PeerId? Source, bool IsSpared)
    {
        public Bytes32 Key { get; } = Frame.Header.HeaderHash();

        public Bytes32 Selector { get; } = Frame.Header.Selector();

        public FrameHeader Header => Frame.Header;

        public FrameNode? Parent { get; set; }

        public Stage Stage { get; set; }

        public int Holds { get; set; }

        public int TicketsChecked { get; set; }

        /// <summary>How often its proof bodies were requested.</summary>
        public int Attempts { get; set; }

        /// <summary>How often this node lacked the data to recompute them.</summary>
        public int Audits { get; set; }

        public IReadOnlyList<FrameHeader> Successors { get; set; } = [];
    }
}
