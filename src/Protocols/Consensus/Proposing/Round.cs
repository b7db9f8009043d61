using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The current phase of this node's chain.</summary>
enum ChainPhase
{
    Starting,
    Recovering,
    Syncing,
    Following,
    Leading,
    Degraded,
}

/// <summary>When this node may lead on a parent. The time is null if it may not lead at all.</summary>
sealed record LeaderTurn(FrameNode Parent, int Position, Instant? Opens)
{
    internal static LeaderTurn Of(FrameNode parent, Bytes32 self, ConsensusProfile profile)
        => LeaderSchedule.PositionOf(parent, self) is { } position
            ? new(parent, position, parent.Header.Timestamp
                + TimeSpan.FromMilliseconds(LeaderSchedule.OpeningMilliseconds(parent, position, profile)))
            : new(parent, 0, null);
}

/// <summary>An effect that a <see cref="Round"/> asks its host to execute.</summary>
abstract record RoundEffect;

/// <summary>Asks the work pool for all proofs that answer this frame's challenge. Reply:
/// <see cref="WorkCut"/>.</summary>
sealed record CutWork(FrameNode Challenge) : RoundEffect;

sealed record WorkCut(FrameNode Challenge, IReadOnlyList<WorkSummary> Work);

/// <summary>Compute the VDF proof of this header. Reply: <see cref="Round.OnProved"/> or
/// <see cref="Round.OnNotProved"/>.</summary>
/// <param name="Run">A unique id of the computation.</param>
sealed record ProveFrame(ulong Run, FrameHeader Header) : RoundEffect;

/// <summary>Cancel a proof that is no longer needed.</summary>
sealed record StopProving(ulong Run) : RoundEffect;

/// <summary>Sign this node's frame and persist it before it is sent. Reply: <see cref="Round.OnStored"/>.</summary>
sealed record ProposeFrame(Frame Frame) : RoundEffect;

/// <summary>Validate and publish this node's frame, which is now in the journal.</summary>
sealed record PublishFrame(Frame Frame) : RoundEffect;

/// <summary>The state machine of frame production: Recovering -> Syncing -> Following &lt;-> Leading (collect, prove,
/// publish), or Degraded while there are too few peers. Feed it events, and execute the effects from
/// <see cref="TryTake"/> in order.</summary>
/// <param name="self">Address of this node.</param>
/// <param name="peersMin">Responsive peers required to lead.</param>
sealed class Round(ChainRules rules, Bytes32 self, int peersMin)
{
    /// <summary>A node this many frames behind the best head it knows does not lead.</summary>
    const ulong BehindMax = 2;

    /// <summary>The longest delay, in slots, for a node that has just become able to lead.</summary>
    const int StaggerSlotsMax = 4;

    /// <summary>In slots: how long the head of an open chain outweighs what peers claim about theirs.</summary>
    const int RecentSlots = 32;

    readonly TimeSpan _slot = TimeSpan.FromMilliseconds(rules.Profile.SlotMilliseconds);
    readonly LeadingConditions _around = new(peersMin);
    readonly Queue<RoundEffect> _effects = new();
    PulseWindow? _pulses;
    LeaderTurn? _turn;
    IReadOnlyList<MeshReport> _mesh = [];
    IReadOnlyList<Vote> _votes = [];
    IReadOnlyList<Evidence> _evidence = [];
    IReadOnlyList<MemberOp> _memberRequests = [];
    Request? _seedStep, _levelFork;
    Instant? _readySince;
    Instant _collectedAt;
    TimeSpan _collectTime;
    Frame? _draft;
    ulong _run;

    /// <summary>To be set before each input.</summary>
    public Instant Now { private get; set; }

    /// <summary>When <see cref="OnDeadline"/> is due.</summary>
    public Instant? Deadline { get; private set; }

    /// <summary>Null while the chain is recovering.</summary>
    public FrameNode? Head { get; private set; }

    public RequestPool Requests { get; } = new(chargesFees: rules.Profile.ChargesFees) { Profile = rules.Profile };

    public SyncState Sync { get; private set; } = new(false, 0, "asking peers");

    internal StateVerdict Verdict { get; private set; } = StateVerdict.Intact;

    /// <summary>Null for a node that always keeps the full pace.</summary>
    internal FramePace? Pace { get; init; }

    /// <summary>Whether this node spaces its frames by <see cref="FramePace.IdleSlots"/>.</summary>
    internal bool IsIdle { get; private set; }

    public int Peers => _around.Peers;

    /// <summary>Count of this node's frames applied to the head's branch.</summary>
    public ulong Made { get; private set; }

    /// <summary>Count of other nodes' frames applied to the head's branch.</summary>
    public ulong Followed { get; private set; }

    public (ChainPhase Phase, string Reason) Phase
    {
        get
        {
            if (Head is null)
                return (ChainPhase.Recovering, "reading the chain's journal");
            if (_around.Fault is { } fault)
                return (ChainPhase.Degraded, fault);
            if (Sync.IsStuck && BelievesPeers)
                return (ChainPhase.Degraded, Sync.Reason);
            if ((!Sync.Settled || Sync.FramesBehind > BehindMax) && BelievesPeers)
                return (ChainPhase.Syncing, Sync.Reason);
            if (!_pulses!.Holds(Head.Header.MasterNumber))
                return (ChainPhase.Syncing, $"waiting for pulse {Head.Header.MasterNumber}");
            if (Verdict.Check == StateCheck.Pending)
                return (ChainPhase.Syncing, "checking that the stored state is current");
            return (_draft is null ? ChainPhase.Following : ChainPhase.Leading, "");
        }
    }

    /// <summary>Pulses are pruned only with frames, so they must not pile up while a member waits for its peers. An
    /// idle chain needs one for each frame.</summary>
    internal bool HasEnoughPulses => Head is { State.Market.IsOpen: false }
        && _pulses!.Newest.Number >= Head.Header.MasterNumber + (IsIdle ? 1 : (ulong)ConsensusLimits.ReelFrames);

    /// <summary>On an open chain, anyone could stop the leaders by announcing a head that does not exist.</summary>
    bool BelievesPeers => !Head!.State.Validators.IsOpen || Now - Head.Header.Timestamp > _slot * RecentSlots;

    /// <summary>A node that has forgotten a frame of its own could sign a second one on the same parent. Until its
    /// state is confirmed it leads only where a member has shown that no frame follows the head.</summary>
    bool MaySign => Verdict.IsTrusted(StateParts.Finality)
        || (Verdict.Check == StateCheck.Local && !Verdict.IsLearner(StateParts.Finality)
            && Sync.FramesBehind == 0 && (Sync.HasAnswer || _around.OtherMembers == 0));

    public bool TryTake(out RoundEffect effect) => _effects.TryDequeue(out effect!);

    /// <summary>The chain has been recovered from the journal.</summary>
    /// <param name="unsent">This node's stored child of the head, possibly never sent. Signing another would be
    /// equivocation.</param>
    public void OnReady(FrameNode head, Frame? unsent)
    {
        Head = head;
        Pace?.OnStart(head);
        if (unsent is not null)
            OnStored(unsent);
    }

    public void OnHead(HeadChange change)
    {
        Head = change.To;
        foreach (var node in change.Applied)
        {
            if (node.Header.Prover == self) Made++;
            else Followed++;
            Pace?.OnFrame(node);
            foreach (var request in node.Frame.Body.Requests)
                Requests.Remove(request.RequestHash());
        }
        foreach (var request in change.Undone.SelectMany(node => node.Frame.Body.Requests))
        {
            if (!ChainRules.WasIncluded(Head, request, request.RequestHash()))
                Requests.Add(request);
        }
        Requests.Forget(Head.Number);
    }

    public void OnPulse(PulseWindow line) => _pulses = line;

    /// <summary>Replaces the mesh reports available for inclusion.</summary>
    public void OnMesh(IReadOnlyList<MeshReport> reports) => _mesh = reports;

    /// <summary>Replaces the votes and the evidence available for inclusion.</summary>
    public void OnVotes(IReadOnlyList<Vote> votes, IReadOnlyList<Evidence> breaches)
        => (_votes, _evidence) = (votes, breaches);

    /// <summary>Replaces the membership requests available for inclusion.</summary>
    public void OnWishes(IReadOnlyList<MemberOp> wishes)
    {
        _memberRequests = wishes;
        if (wishes.Count > 0)
            Wake();
    }

    /// <summary>Pools a request for a later frame.</summary>
    /// <returns>False if the pool refuses it.</returns>
    internal bool TryAdd(Request request)
    {
        var isAdded = Requests.Add(request);
        if (isAdded && FramePace.IsUrgent(request))
            Wake();
        return isAdded;
    }

    /// <summary>Something waits for frames.</summary>
    internal void Wake()
    {
        if (Pace is null || Head is null)
            return;
        Pace.Wake(Head);
        if (IsIdle)
            Schedule();
    }

    /// <summary>Replaces the verified step of a seed that is available for inclusion.</summary>
    internal void OnSeedStep(Request step) => _seedStep = step;

    /// <summary>Replaces the <see cref="LevelFork"/> that is available for inclusion.</summary>
    internal void OnLevelFork(Request fork) => _levelFork = fork;

    public void OnSync(SyncState sync)
    {
        Sync = sync;
        Schedule();
    }

    internal void OnVerdict(StateVerdict verdict)
    {
        Verdict = verdict;
        Schedule();
    }

    /// <summary>How many other members are expected to run.</summary>
    internal void OnMembers(int others)
    {
        if (others != _around.OtherMembers)
            OnAround(around => around.OtherMembers = others);
    }

    /// <summary>The node's connectivity or clock status changed.</summary>
    public void OnAround(Action<LeadingConditions> change)
    {
        change(_around);
        Schedule();
    }

    /// <summary>The head changed: a proof on another parent is of no use.</summary>
    public void OnTurn(LeaderTurn turn)
    {
        if (turn.Parent != _turn?.Parent)
        {
            _collectTime = CollectTimeAfter(turn.Parent);
            _collectedAt = _collectTime > TimeSpan.Zero ? Now + _collectTime : default;
        }
        _turn = turn;
        if (_draft is not null && _draft.Header.ParentSelector != turn.Parent.Selector)
        {
            _draft = null;
            _effects.Enqueue(new StopProving(_run));
        }
        Schedule();
    }

    /// <summary>On a busy machine, a parent can arrive after this node's turn has opened. Leading at once would cost
    /// the challenged member its pay until its next turn.</summary>
    TimeSpan CollectTimeAfter(FrameNode parent)
    {
        if (rules.Profile.CollectMilliseconds > 0)
            return TimeSpan.FromMilliseconds(rules.Profile.CollectMilliseconds);
        return ProofTurns.AreInForce(parent.State) && ProofTurns.DueAt(parent) is not null ? _slot / 4 : TimeSpan.Zero;
    }

    /// <summary>Sets the deadline for leading. A node that has just become able to lead waits according to its
    /// position, so that nodes which were waiting do not all lead at once.</summary>
    void Schedule()
    {
        // All turns have opened during an idle wait, so the leaders need a new stagger.
        (var wasIdle, IsIdle) = (IsIdle, Head is not null && _around.HasAllMembers && Pace?.IsIdle(Head) == true);
        if (wasIdle && !IsIdle)
            _readySince = null;
        if (!MaySign && _draft is not null)
        {
            _draft = null;
            _effects.Enqueue(new StopProving(_run));
        }
        if (!MaySign || Phase.Phase is not (ChainPhase.Following or ChainPhase.Leading))
        {
            (_readySince, Deadline) = (null, null);
            return;
        }
        // Neither may stay in the future after the time has stepped back.
        if (_readySince is null || _readySince > Now)
            _readySince = Now;
        _collectedAt = new[] { _collectedAt, Now + _collectTime }.Min();
        if (_turn is not { Opens: { } opens } turn)
        {
            // Clear a deadline left from a head at which this node was still a member.
            Deadline = null;
            return;
        }
        if (_draft is not null)
            return;
        var staggered = _readySince.Value + _slot * Math.Min(turn.Position, StaggerSlotsMax);
        if (IsIdle)
            opens += _slot * (FramePace.IdleSlots - 1);
        Deadline = new[] { opens, staggered, _collectedAt }.Max();
    }

    /// <summary>It is this node's turn.</summary>
    public void OnDeadline()
    {
        Deadline = null;
        if (Phase.Phase == ChainPhase.Following && _turn is { } turn && turn.Parent == Head && turn.Opens is not null)
            _effects.Enqueue(new CutWork(turn.Parent));
    }

    public void OnWork(WorkCut cut)
    {
        if (!MaySign || cut.Challenge != Head || Phase.Phase != ChainPhase.Following)
            return;
        var body = new FrameBody([], cut.Work)
        {
            Mesh = rules.Mesh.Cut(cut.Challenge, _mesh),
            Votes = rules.Votes.Cut(cut.Challenge, _votes),
            Members = [.. MembershipStep.OneAtATime(
                cut.Challenge.State, rules.Members.Cut(cut.Challenge, _memberRequests))],
            Evidence = rules.Members.Cut(cut.Challenge, _evidence),
        };
        var bytesLeft = FrameLimits.GossipBytesMax - FrameLimits.HeaderBytesMax - Canonical.ToArray(body).Length;
        var due = new[] { _levelFork, _seedStep }.FirstOrDefault(
            request => request is not null && rules.CheckRequest(request, cut.Challenge) == FrameReject.None);
        var requests = Requests.Cut(cut.Challenge, bytesLeft, due);
        body = body with { Requests = [.. requests.Where(request => IsStillValid(request, cut.Challenge))] };
        _draft = rules.Draft(cut.Challenge, body, self, _pulses!, Now);
        _effects.Enqueue(new ProveFrame(++_run, _draft.Header));
    }

    /// <summary>A claim's certificate is checked only once its source is on the branch. The leader of that checkpoint
    /// could pool a forged one beforehand, and make the frames of all later leaders invalid.</summary>
    bool IsStillValid(Request request, FrameNode parent)
    {
        // The branch may have lost the level at which the request was pooled.
        if (CoinRules.IsEarly(request, parent.State.Level))
            return false;
        if (request.Kind != (byte)RequestKind.MintClaim || rules.CheckRequest(request, parent) == FrameReject.None)
            return true;
        Requests.Remove(request.RequestHash());
        return false;
    }

    public bool IsProving(ulong run) => _draft is not null && run == _run;

    public void OnProved(ulong run, ReadOnlyMemory<byte> proof)
    {
        if (!IsProving(run))
            return;
        var (header, body) = _draft!;
        _draft = null;
        _effects.Enqueue(new ProposeFrame(new Frame(header with { VdfOutput = proof }, body)));
    }

    /// <summary>The proof failed. A new frame is drafted a slot later.</summary>
    public void OnNotProved(ulong run)
    {
        if (!IsProving(run))
            return;
        _draft = null;
        Deadline = Now + _slot;
    }

    /// <param name="frame">The frame that the journal holds for that parent.</param>
    public void OnStored(Frame frame) => _effects.Enqueue(new PublishFrame(frame));
}
