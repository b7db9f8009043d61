using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The finality gadget, in the style of Casper FFG with one vote per seat. A vote links a source checkpoint
/// to a target. More than two thirds of the votes for one link justify its target, and finalize its source if the
/// target is the very next checkpoint. Durable state changes only through <see cref="Apply"/>: persist the result of
/// <see cref="Next"/>, apply it, and only then publish it.</summary>
sealed class Finality
{
    /// <summary>Votes kept per member: those with the highest targets.</summary>
    const int VotesHeld = 4;

    readonly Genesis _genesis;
    readonly SignatureScheme _signatures;
    readonly ReadOnlyMemory<byte> _seed;
    readonly Bytes32 _self;
    readonly SortedDictionary<Bytes32, List<Vote>> _votes = [];
    readonly SortedDictionary<Bytes32, Evidence> _evidence = [];
    readonly Queue<Evidence> _pendingEvidence = new();
    readonly CheckpointWindow _checkpoints;
    FinalityCertificate? _pendingCertificate;

    /// <summary>Null until consensus is open.</summary>
    VoteHistory? _history;

    /// <param name="self">Address of this node.</param>
    /// <param name="seed">The seed of its key.</param>
    public Finality(Genesis genesis, SignatureScheme signatures, Bytes32 self, ReadOnlyMemory<byte> seed)
    {
        (_genesis, _signatures, _self, _seed) = (genesis, signatures, self, seed);
        _checkpoints = new CheckpointWindow(
            (ulong)genesis.Profile.CheckpointFrames, VoterSet.Behind(genesis, signatures),
            voters => new VoterSet(genesis, signatures, voters));
        Justified = Final = new Checkpoint(0, genesis.FirstSelector());
    }

    /// <summary>The maximum reorg depth.</summary>
    internal int ReelFrames { get => _checkpoints.ReelFrames; init => _checkpoints.ReelFrames = value; }

    /// <summary>The highest checkpoint that is justified; the head never leaves its branch.</summary>
    public Checkpoint Justified { get; private set; }

    /// <summary>The highest final checkpoint. Frame 0 is always final.</summary>
    public Checkpoint Final { get; private set; }

    /// <summary>The certificate for <see cref="Justified"/>; null for frame 0.</summary>
    public FinalityCertificate? Proof { get; private set; }

    /// <summary>The certificate for <see cref="Final"/>; null for frame 0.</summary>
    public FinalityCertificate? FinalProof { get; private set; }

    /// <summary>This node's newest vote.</summary>
    public Vote? Own { get; private set; }

    /// <summary>Bounds all votes that this node has signed: raised by each vote, and by a
    /// <see cref="FinalityLearner"/> after a loss. Null if the journal says nothing about them.</summary>
    internal VoteFloor? Floor { get; private set; }

    /// <summary>False while the journal may be missing or rolled back: the node counts votes and casts none.</summary>
    internal bool IsTrusted { get; set; } = true;

    /// <summary>Number of the highest justified checkpoint, whether or not its proof is stored yet.</summary>
    internal ulong HighestProved => (_pendingCertificate?.Target ?? Justified).Number;

    /// <summary>The first evidence of equivocation against each member.</summary>
    public IReadOnlyDictionary<Bytes32, Evidence> Breaches => _evidence;

    /// <summary>The vote to publish, also after a restart. A vote that completed a quorum here may not have reached the
    /// members that must vote next.</summary>
    public ProvedVote? ToTell => Own is null || (Own.Target.Number < Justified.Number && !IsHandingOver) ? null
        : new ProvedVote(Own, Proof is not null && MayCarry(Own, Proof) ? Proof : null);

    /// <summary>The newest certificate ended this node's time as a voter. No later vote of its own will spread it, and
    /// members that lack it would wait for this node for ever.</summary>
    bool IsHandingOver => Proof is not null && _checkpoints.VotersAt(Proof.Source, out _).Has(_self)
        && !_checkpoints.VotersAt(Proof.Target, out _).Has(_self);

    /// <summary>A vote carries the proof of its source or, when it is repeated, one that supersedes it.</summary>
    static bool MayCarry(Vote vote, FinalityCertificate proof)
        => proof.Target == vote.Source || proof.Target.Number >= vote.Target.Number;

    /// <summary>The head's branch changed.</summary>
    /// <param name="above">Number of the newest frame that the old and the new branch share.</param>
    /// <param name="joined">The checkpoints added to the branch, oldest first, with their members.</param>
    /// <param name="isNews">Whether the head is recent. A node that is catching up does not vote.</param>
    public void Follow(ulong above, IEnumerable<(Checkpoint At, ProverRing Ring)> joined, ulong head, bool isNews)
    {
        _checkpoints.Follow(above, joined.Select(static one => (one.At, Voter.Of(one.Ring))), head, isNews);
        Recount();
    }

    /// <summary>Likewise, with the voters that the frames' states name.</summary>
    /// <param name="joined">The frames added to the branch, oldest first.</param>
    internal void Follow(ulong above, IEnumerable<FrameNode> joined, FrameNode head, bool isNews)
    {
        var checkpoints = joined.Where(node => node.Number % CheckpointInterval == 0)
            .Select(static node => (new Checkpoint(node.Number, node.Selector), node.State.Voters));
        _checkpoints.Follow(above, checkpoints, head.Number, isNews);
        if (head.State.Validators.IsOpen)
        {
            _checkpoints.Final = Math.Max(head.State.Final, Final.Number);
            foreach (var voter in (_history ??= new VoteHistory()).ForgetSilent(_checkpoints.Final))
                _votes.Remove(voter);
        }
        Recount();
    }

    /// <summary>Counts the votes that arrived before their frames.</summary>
    void Recount()
    {
        foreach (var way in _votes.Values.SelectMany(votes => votes).DistinctBy(vote => (vote.Source, vote.Target))
            .OrderBy(vote => vote.Target.Number).ToArray())
            Certify(way);
    }

    /// <summary>Validates and counts a received vote.</summary>
    public Verdict On(ProvedVote news)
    {
        var (vote, proof) = news;
        var voters = _checkpoints.VotersAt(vote.Source, out var isSure);
        // The members may differ at a checkpoint that this node has not reached.
        var refusal = isSure ? Verdict.Reject : Verdict.Ignore;
        if (!voters.Has(vote.Voter))
            return refusal;
        var known = _votes.GetValueOrDefault(vote.Voter) ?? [];
        var breach = _evidence.ContainsKey(vote.Voter) ? null
            : known.Find(vote.Contradicts) ?? _history?.ConflictWith(vote);
        if (breach is null && (IsStale(vote, known) || IsOutOfRange(vote)
            || known.Exists(other => other.Target.Number == vote.Target.Number)))
        {
            // The signature does not cover the proof, so the copy that came first may have lacked it.
            return proof is not null && MayCarry(vote, proof) && proof.Target.Number > HighestProved
                && voters.IsValid(vote) && AcceptCertificate(proof, out _) ? Verdict.Accept : Verdict.Ignore;
        }
        if (!voters.IsValid(vote) || (proof is not null && !MayCarry(vote, proof)))
            return Verdict.Reject;
        if (proof is not null && !AcceptCertificate(proof, out refusal))
            return refusal;
        if (breach is not null)
            _pendingEvidence.Enqueue(Evidence.Of(breach, vote));
        else
            CountVote(vote);
        return Verdict.Accept;
    }

    /// <summary>Counts the votes included in frames of the head's branch, oldest first. A node that was partitioned
    /// missed them in gossip.</summary>
    public void OnIncluded(IEnumerable<Vote> votes)
    {
        foreach (var vote in votes)
            On(new ProvedVote(vote, null));
    }

    /// <summary>Takes a valid frame of any branch. Until consensus is open, only checkpoints matter.</summary>
    internal void OnFrame(FrameNode node)
    {
        if (node.Number % CheckpointInterval == 0)
            _checkpoints.Add(node);
        Examine(node.Frame.Body.Votes);
    }

    /// <summary>Looks for equivocation in verified votes from any branch, without counting them.</summary>
    internal void Examine(IEnumerable<Vote> votes)
    {
        if (_history is null)
            return;
        foreach (var vote in votes.Where(vote => !_evidence.ContainsKey(vote.Voter)))
        {
            if (_history.ConflictWith(vote) is { } other)
                _pendingEvidence.Enqueue(Evidence.Of(other, vote));
            _history.Add(vote);
        }
    }

    /// <summary>Reports that a member signed two frames on one parent. Both have been validated.</summary>
    public void On(Evidence evidence)
    {
        if (evidence.Accused() is { } accused && !_evidence.ContainsKey(accused))
            _pendingEvidence.Enqueue(evidence);
    }

    /// <summary>Takes a certificate from a peer. False if it cannot be checked yet.</summary>
    internal bool TryLearn(FinalityCertificate proof)
        => AcceptCertificate(proof, out var refusal) || refusal == Verdict.Reject;

    /// <summary>Whether this node's key signed the vote.</summary>
    internal bool IsOwn(Vote vote, ProverRing ring) => vote.Voter == _self && vote.Filter == _genesis.Filter
        && ring.Find(Bytes32.Zero, _self) is { Member.PublicKey: var key }
        && _signatures.Verify(key.ToArray(), vote.SignedHash().ToArray(), vote.Signature.Span);

    internal Vote? NewestOf(Bytes32 voter)
        => Votes().Where(vote => vote.Voter == voter).MaxBy(vote => vote.Target.Number);

    /// <summary>What is to be stored next: an own <see cref="Vote"/>, a <see cref="FinalityCertificate"/> or
    /// <see cref="Evidence"/>; null when there is nothing.</summary>
    public object? Next()
    {
        while (_pendingEvidence.TryDequeue(out var evidence))
        {
            if (!_evidence.ContainsKey(evidence.Accused()!.Value))
                return evidence;
        }
        return _pendingCertificate ?? (object?)NextVote()?.Signed(_seed, _signatures);
    }

    /// <summary>Applies a persisted record, either just written or replayed.</summary>
    public void Apply(object stored)
    {
        switch (stored)
        {
            case Vote vote:
                Own = vote;
                Floor = VoteFloor.Of(vote).Max(Floor);
                CountVote(vote);
                break;
            case VoteFloor floor:
                Floor = floor.Max(Floor);
                break;
            case FinalityCertificate certificate:
                Justify(certificate);
                break;
            case Evidence evidence:
                if (_evidence.Count == FrameLimits.VotersMax)
                    _evidence.Remove(_evidence.MinBy(static one => one.Value.FrameNumber()).Key);
                _evidence.TryAdd(evidence.Accused()!.Value, evidence);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>The records that a snapshot must keep, in the order in which to apply them.</summary>
    public IReadOnlyList<object> Stored()
        => [.. new object?[] { FinalProof, Proof, Own, Own is not null && Floor == VoteFloor.Of(Own) ? null : Floor }
            .OfType<object>(), .. _evidence.Values];

    /// <summary>All known votes, for inclusion in frames. Votes from before a restart come from the newest
    /// certificates.</summary>
    public IReadOnlyList<Vote> Votes() => [.. _votes.Values.SelectMany(votes => votes).Concat(
        new[] { FinalProof, Proof }.OfType<FinalityCertificate>().SelectMany(
            proof => _checkpoints.VotersAt(proof.Source, out var isSure) is var voters && isSure
                ? voters.Votes(proof) : []))];

    /// <summary>The progress of finality, and the voters that it waits for.</summary>
    public FinalityState State()
    {
        var newest = _checkpoints.Newest?.Number ?? 0;
        var late = 2 * CheckpointInterval;
        var voters = _checkpoints.VotersAt(Source, out _);
        // Other members' votes are not persisted, so just after a restart nobody counts as silent.
        Bytes32[] silent = newest >= _checkpoints.FirstRecentHead + late
            ? [.. voters.Addresses.Where(address
                => (_votes.GetValueOrDefault(address)?[^1].Target.Number ?? 0) + late <= newest)]
            : [];
        return new FinalityState(Final, Justified, _checkpoints.Head, voters.Seats, voters.Needed, silent,
            [.. _evidence.Keys], IsLate: voters.Seats - voters.SeatsOf(silent) < voters.Needed
                || _checkpoints.Head >= Final.Number + (2 * late));
    }

    ulong CheckpointInterval => (ulong)_genesis.Profile.CheckpointFrames;

    /// <summary>Whether a vote is stale and could only be replayed endlessly. A low target alone is not enough: votes
    /// on another branch may be far below this node's and still form a quorum.</summary>
    bool IsStale(Vote vote, List<Vote> known)
        => (known.Count == VotesHeld && vote.Target.Number < known[0].Target.Number)
            || (vote.Target.Number <= Justified.Number
                && vote.Target.Number + (VotesHeld * CheckpointInterval) <= (_checkpoints.Newest?.Number ?? 0));

    /// <summary>A validator could otherwise sign any number of votes for ever higher targets, and have them relayed.
    /// </summary>
    bool IsOutOfRange(Vote vote)
        => _history is not null && vote.Target.Number > _checkpoints.Head + (VotesHeld * CheckpointInterval);

    /// <summary>The source of the next vote: the highest justified checkpoint or, after a recovery, the first
    /// checkpoint without the evicted members.</summary>
    Checkpoint Source => _genesis.Recoveries.Where(recovery => Justified.Number < recovery.From)
        .Select(recovery => _checkpoints.FirstAtOrAfter(recovery.From))
        .FirstOrDefault(static first => first is not null) ?? Justified;

    /// <summary>On an open chain, the source from which a faster quorum has justified the newest checkpoint. Seats are
    /// paid for their votes, so a slower one still casts the same vote.</summary>
    Checkpoint? LateSource
        => _history is not null && Justified == _checkpoints.Newest && FinalProof?.Target == Justified ? Final : null;

    /// <summary>The vote to cast now, if any. Targets rise and sources never fall, which rules out double votes and
    /// surround votes.</summary>
    Vote? NextVote()
    {
        var source = LateSource ?? Source;
        if (!IsTrusted || _checkpoints.Newest is not { } target || !_checkpoints.IsHeadRecent
            || !_checkpoints.Has(source)
            || target.Number <= source.Number || !_checkpoints.VotersAt(source, out _).Has(_self))
            return null;
        var isOpen = Floor?.Allows(source, target) ?? MayCastFirstVote(source, target);
        var vote = new Vote(_genesis.Filter, source, target, _self, default);
        // Frames and peers may hold votes of this node that its journal has lost.
        return isOpen && _votes.GetValueOrDefault(_self)?.Exists(vote.Contradicts) != true ? vote : null;
    }

    /// <summary>Without a floor the node is new, or has lost its journal undetected. A vote from an older source could
    /// surround one of its own, so before it skips a checkpoint it hears which source the others use, or listens for a
    /// whole checkpoint.</summary>
    bool MayCastFirstVote(Checkpoint source, Checkpoint target)
    {
        var voters = _checkpoints.VotersAt(target, out _);
        return target.Number > _checkpoints.FirstRecentHead && (target.Number == source.Number + CheckpointInterval
            || (!IsHonest(vote => vote.Source.Number > source.Number)
                && (target.Number - CheckpointInterval > _checkpoints.FirstRecentHead
                || IsHonest(vote => vote.Source == source && vote.Target == target))));

        // More members voted this way than can be faulty.
        bool IsHonest(Predicate<Vote> like)
            => voters.SeatsOf(_votes.Where(one => one.Value.Exists(like)).Select(one => one.Key))
                > voters.Seats - voters.Needed;
    }

    /// <summary>Verifies a certificate, and adopts it if it justifies a higher checkpoint.</summary>
    bool AcceptCertificate(FinalityCertificate proof, out Verdict refusal)
    {
        refusal = Verdict.Reject;
        if (!proof.Target.IsAbove(_pendingCertificate?.Target ?? Justified))
            return true;
        var voters = _checkpoints.VotersAt(proof.Source, out var isSure);
        isSure &= proof.Source.Number >= _checkpoints.Final;
        if (isSure && voters.IsValid(proof))
        {
            Examine(voters.Votes(proof));
            _pendingCertificate = proof;
            return true;
        }
        refusal = isSure ? Verdict.Reject : Verdict.Ignore;
        return false;
    }

    void CountVote(Vote vote)
    {
        if (!_votes.TryGetValue(vote.Voter, out var known))
            _votes[vote.Voter] = known = [];
        // After a rollback, a node may sign a vote again that it has already received.
        known.RemoveAll(other => (other.Source, other.Target) == (vote.Source, vote.Target));
        known.Add(vote);
        _history?.Add(vote);
        known.Sort(static (left, right) => left.Target.Number.CompareTo(right.Target.Number));
        if (known.Count > VotesHeld)
            known.RemoveAt(0);
        Certify(vote);
    }

    /// <summary>Builds a certificate if a quorum voted for the same source and target as this vote.</summary>
    void Certify(Vote way)
    {
        if (!way.Target.IsAbove(_pendingCertificate?.Target ?? Justified) || way.Source.Number < _checkpoints.Final
            || _checkpoints.VotersAt(way.Source, out var isSure) is var voters && !isSure)
            return;
        Vote[] alike = [.. _votes.Values.SelectMany(votes => votes).Where(
            other => other.Source == way.Source && other.Target == way.Target && voters.Has(other.Voter))];
        _pendingCertificate = voters.Certify(alike) ?? _pendingCertificate;
    }

    void Justify(FinalityCertificate certificate)
    {
        var (source, target) = (certificate.Source, certificate.Target);
        if (target.IsAbove(Justified))
            (Justified, Proof) = (target, certificate);
        if (target.Number == source.Number + CheckpointInterval && source.Number > Final.Number)
            (Final, FinalProof) = (source, certificate);
        if (_history is not null)
            _checkpoints.Final = Final.Number;
        if (_pendingCertificate?.Target.IsAbove(Justified) == false)
            _pendingCertificate = null;
    }
}

/// <summary>A report on the progress of finality.</summary>
/// <param name="Final">The highest final checkpoint.</param>
/// <param name="Justified">The highest justified one.</param>
/// <param name="Head">Number of the head.</param>
/// <param name="Voters">Members whose votes count, or the seats of an open chain.</param>
/// <param name="Needed">The quorum size.</param>
/// <param name="Silent">Voters who did not vote on the last two checkpoints, as far as is known here.</param>
/// <param name="Breaches">Voters who equivocated.</param>
/// <param name="IsLate">Too few voters are active, or finality lags further behind the head than normal.</param>
sealed record FinalityState(
    Checkpoint Final, Checkpoint Justified, ulong Head, int Voters, int Needed, IReadOnlyList<Bytes32> Silent,
    IReadOnlyList<Bytes32> Breaches, bool IsLate)
{
    /// <summary>Frames of the head's branch that are not final.</summary>
    public ulong Lag => Head > Final.Number ? Head - Final.Number : 0;
}
