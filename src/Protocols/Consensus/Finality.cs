using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Which frames can never be undone any more, by the votes of the members. A checkpoint that more than two
/// thirds voted for is justified; one from which they went on to the very next checkpoint is final. Its state changes
/// by <see cref="Apply"/> only: store what <see cref="Next"/> gives, apply it, and only then tell others.</summary>
public sealed class Finality
{
    /// <summary>Votes of one member that are remembered: those for the highest checkpoints.</summary>
    const int VotesHeld = 4;

    readonly Genesis _genesis;
    readonly SignatureScheme _signatures;
    readonly ReadOnlyMemory<byte> _seed;
    readonly Bytes32 _self;
    readonly SortedDictionary<Bytes32, List<Vote>> _votes = [];
    readonly SortedDictionary<Bytes32, Evidence> _breaches = [];
    readonly Queue<Evidence> _accusations = new();
    readonly CheckpointLine _line;
    FinalityCertificate? _found;

    /// <param name="self">Address of this node.</param>
    /// <param name="seed">The seed of its key.</param>
    public Finality(Genesis genesis, SignatureScheme signatures, Bytes32 self, ReadOnlyMemory<byte> seed)
    {
        (_genesis, _signatures, _self, _seed) = (genesis, signatures, self, seed);
        _line = new CheckpointLine((ulong)genesis.Profile.CheckpointFrames, VoterSet.Behind(genesis, signatures),
            voters => new VoterSet(genesis, signatures, voters));
        Justified = Final = new Checkpoint(0, genesis.FirstSelector());
    }

    /// <summary>The highest checkpoint that is justified; the head never leaves its branch.</summary>
    public Checkpoint Justified { get; private set; }

    /// <summary>The highest one that is final; frame 0 always is.</summary>
    public Checkpoint Final { get; private set; }

    /// <summary>That <see cref="Justified"/> is; null for frame 0.</summary>
    public FinalityCertificate? Proof { get; private set; }

    /// <summary>That <see cref="Final"/> is; null for frame 0.</summary>
    public FinalityCertificate? FinalProof { get; private set; }

    /// <summary>This node's newest vote.</summary>
    public Vote? Own { get; private set; }

    /// <summary>Bounds all votes that this node has signed: raised by each vote, and by a
    /// <see cref="FinalityLearner"/> after a loss. Null if the journal says nothing about them.</summary>
    internal VoteFloor? Floor { get; private set; }

    /// <summary>False while the journal may be missing or rolled back: the node counts votes and casts none.</summary>
    internal bool IsTrusted { get; set; } = true;

    /// <summary>Number of the highest justified checkpoint, whether or not its proof is stored yet.</summary>
    internal ulong HighestProved => (_found?.Target ?? Justified).Number;

    /// <summary>Breaches that were proved, by member; the first of each.</summary>
    public IReadOnlyDictionary<Bytes32, Evidence> Breaches => _breaches;

    /// <summary>What to tell others, also again after a start. A vote that led to something here may not have been
    /// heard by those whose turn it is to vote from there.</summary>
    public ProvedVote? ToTell => Own is null || (Own.Target.Number < Justified.Number && !IsHandingOver) ? null
        : new ProvedVote(Own, Proof is not null && MayCarry(Own, Proof) ? Proof : null);

    /// <summary>The newest certificate ended this node's time as a voter. No later vote of its own will spread it, and
    /// members that lack it would wait for this node for ever.</summary>
    bool IsHandingOver => Proof is not null && _line.VotersBehind(Proof.Source, out _).Has(_self)
        && !_line.VotersBehind(Proof.Target, out _).Has(_self);

    /// <summary>A vote carries the proof of its source or, when it is repeated, one that supersedes it.</summary>
    static bool MayCarry(Vote vote, FinalityCertificate proof)
        => proof.Target == vote.Source || proof.Target.Number >= vote.Target.Number;

    /// <summary>The head's branch changed.</summary>
    /// <param name="above">Number of the newest frame that stayed.</param>
    /// <param name="joined">Checkpoints that are on it now, oldest first, with their members.</param>
    /// <param name="isNews">Whether the head is of about now: who catches up does not vote on the past.</param>
    public void Follow(ulong above, IEnumerable<(Checkpoint At, ProverRing Ring)> joined, ulong head, bool isNews)
    {
        _line.Follow(above, joined, head, isNews);
        // What was voted before the frames were here.
        foreach (var way in _votes.Values.SelectMany(votes => votes).DistinctBy(vote => (vote.Source, vote.Target))
            .OrderBy(vote => vote.Target.Number).ToArray())
            Certify(way);
    }

    /// <summary>A vote came.</summary>
    public Verdict On(ProvedVote news)
    {
        var (vote, proof) = news;
        var voters = _line.VotersBehind(vote.Source, out var isSure);
        // Members may have come or gone where this node has not been yet.
        var refusal = isSure ? Verdict.Reject : Verdict.Ignore;
        if (!voters.Has(vote.Voter))
            return refusal;
        var known = _votes.GetValueOrDefault(vote.Voter) ?? [];
        var breach = _breaches.ContainsKey(vote.Voter) ? null : known.Find(vote.Contradicts);
        if (breach is null && (IsOld(vote, known) || known.Exists(other => other.Target.Number == vote.Target.Number)))
        {
            // The signature does not cover the proof, so the copy that came first may have lacked it.
            return proof is not null && MayCarry(vote, proof) && proof.Target.Number > HighestProved
                && voters.IsValid(vote) && Learn(proof, out _) ? Verdict.Accept : Verdict.Ignore;
        }
        if (!voters.IsValid(vote) || (proof is not null && !MayCarry(vote, proof)))
            return Verdict.Reject;
        if (proof is not null && !Learn(proof, out refusal))
            return refusal;
        if (breach is not null)
            _accusations.Enqueue(Evidence.Of(breach, vote));
        else
            Count(vote);
        return Verdict.Accept;
    }

    /// <summary>Votes that came in frames of the head's branch, oldest first: who was cut off has not heard them.
    /// </summary>
    public void OnIncluded(IEnumerable<Vote> votes)
    {
        foreach (var vote in votes)
            On(new ProvedVote(vote, null));
    }

    /// <summary>A member made two frames on one parent; both were judged.</summary>
    public void On(Evidence evidence)
    {
        if (evidence.Accused() is { } accused && !_breaches.ContainsKey(accused))
            _accusations.Enqueue(evidence);
    }

    /// <summary>Takes a certificate from a peer. False if it cannot be checked yet.</summary>
    internal bool TryLearn(FinalityCertificate proof) => Learn(proof, out var refusal) || refusal == Verdict.Reject;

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
        while (_accusations.TryDequeue(out var evidence))
        {
            if (!_breaches.ContainsKey(evidence.Accused()!.Value))
                return evidence;
        }
        return _found ?? (object?)Due()?.Signed(_seed, _signatures);
    }

    /// <summary>Takes what was stored, now or before a start.</summary>
    public void Apply(object stored)
    {
        switch (stored)
        {
            case Vote vote:
                Own = vote;
                Floor = VoteFloor.Of(vote).Max(Floor);
                Count(vote);
                break;
            case VoteFloor floor:
                Floor = floor.Max(Floor);
                break;
            case FinalityCertificate certificate:
                Justify(certificate);
                break;
            case Evidence evidence:
                _breaches.TryAdd(evidence.Accused()!.Value, evidence);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>What of all that was stored still matters, in the order to apply it.</summary>
    public IReadOnlyList<object> Stored()
        => [.. new object?[] { FinalProof, Proof, Own, Own is not null && Floor == VoteFloor.Of(Own) ? null : Floor }
            .OfType<object>(), .. _breaches.Values];

    /// <summary>All votes that are known, for frames to include; the newest proofs have those from before a start.
    /// </summary>
    public IReadOnlyList<Vote> Votes() => [.. _votes.Values.SelectMany(votes => votes).Concat(
        new[] { FinalProof, Proof }.OfType<FinalityCertificate>().SelectMany(
            proof => _line.VotersBehind(proof.Source, out var isSure) is var voters && isSure
                ? voters.Votes(proof) : []))];

    /// <summary>How far it is, and whom it waits for.</summary>
    public FinalityState State()
    {
        var newest = _line.Newest?.Number ?? 0;
        var late = 2 * Frames;
        var voters = _line.VotersBehind(Source, out _);
        // Votes of others are not stored: after a start they are not known yet.
        Bytes32[] silent = newest >= _line.Began + late
            ? [.. voters.Addresses.Where(address
                => (_votes.GetValueOrDefault(address)?[^1].Target.Number ?? 0) + late <= newest)]
            : [];
        return new FinalityState(Final, Justified, _line.Head, voters.Count, voters.Needed, silent,
            [.. _breaches.Keys], IsLate: voters.Count - silent.Length < voters.Needed
                || _line.Head >= Final.Number + (2 * late));
    }

    ulong Frames => (ulong)_genesis.Profile.CheckpointFrames;

    /// <summary>Such votes matter to nobody any more, and could be told again and again. Those of others who are on a
    /// branch of their own may be far behind this node's and decide all the same.</summary>
    bool IsOld(Vote vote, List<Vote> known)
        => (known.Count == VotesHeld && vote.Target.Number < known[0].Target.Number)
            || (vote.Target.Number <= Justified.Number
                && vote.Target.Number + (VotesHeld * Frames) <= (_line.Newest?.Number ?? 0));

    /// <summary>From where to vote: the highest justified checkpoint, but for those who go on without the others, who
    /// begin where these were evicted.</summary>
    Checkpoint Source => _genesis.Recoveries.Where(recovery => Justified.Number < recovery.From)
        .Select(recovery => _line.From(recovery.From)).FirstOrDefault(static first => first is not null) ?? Justified;

    /// <summary>No honest member votes twice for one number, or around a vote of its own: numbers only rise.</summary>
    Vote? Due()
    {
        var source = Source;
        if (!IsTrusted || _line.Newest is not { } target || !_line.IsNews || !_line.Has(source)
            || target.Number <= source.Number || !_line.VotersBehind(source, out _).Has(_self))
            return null;
        var isOpen = Floor?.Allows(source, target) ?? MayBegin(source, target);
        var vote = new Vote(_genesis.Filter, source, target, _self, default);
        // Frames and peers may tell of own votes that the journal has lost.
        return isOpen && _votes.GetValueOrDefault(_self)?.Exists(vote.Contradicts) != true ? vote : null;
    }

    /// <summary>Without a floor the node is new, or has lost its journal undetected. A vote from an older source could
    /// surround one of its own, so before it skips a checkpoint it hears which source the others use, or listens for a
    /// whole checkpoint.</summary>
    bool MayBegin(Checkpoint source, Checkpoint target)
    {
        var voters = _line.VotersBehind(target, out _);
        return target.Number > _line.Began && (target.Number == source.Number + Frames
            || (!IsHonest(vote => vote.Source.Number > source.Number) && (target.Number - Frames > _line.Began
                || IsHonest(vote => vote.Source == source && vote.Target == target))));

        // More voted so than can be liars.
        bool IsHonest(Predicate<Vote> like)
            => _votes.Count(one => voters.Has(one.Key) && one.Value.Exists(like)) > voters.Count - voters.Needed;
    }

    /// <summary>The votes of others that led to a vote's source.</summary>
    bool Learn(FinalityCertificate proof, out Verdict refusal)
    {
        refusal = Verdict.Reject;
        if (!proof.Target.IsAbove(_found?.Target ?? Justified))
            return true;
        if (_line.VotersBehind(proof.Source, out var isSure).IsValid(proof) && isSure)
        {
            _found = proof;
            return true;
        }
        refusal = isSure ? Verdict.Reject : Verdict.Ignore;
        return false;
    }

    void Count(Vote vote)
    {
        if (!_votes.TryGetValue(vote.Voter, out var known))
            _votes[vote.Voter] = known = [];
        known.Add(vote);
        known.Sort(static (left, right) => left.Target.Number.CompareTo(right.Target.Number));
        if (known.Count > VotesHeld)
            known.RemoveAt(0);
        Certify(vote);
    }

    /// <summary>Looks whether enough went the same way.</summary>
    void Certify(Vote way)
    {
        if (!way.Target.IsAbove(_found?.Target ?? Justified)
            || _line.VotersBehind(way.Source, out var isSure) is var voters && !isSure)
            return;
        Vote[] alike = [.. _votes.Values.SelectMany(votes => votes).Where(
            other => other.Source == way.Source && other.Target == way.Target && voters.Has(other.Voter))];
        _found = voters.Certify(alike) ?? _found;
    }

    void Justify(FinalityCertificate certificate)
    {
        var (source, target) = (certificate.Source, certificate.Target);
        if (target.IsAbove(Justified))
            (Justified, Proof) = (target, certificate);
        if (target.Number == source.Number + Frames && source.Number > Final.Number)
            (Final, FinalProof) = (source, certificate);
        if (_found?.Target.IsAbove(Justified) == false)
            _found = null;
    }
}

/// <summary>What is known of the newest frames' finality.</summary>
/// <param name="Final">The highest final checkpoint.</param>
/// <param name="Justified">The highest justified one.</param>
/// <param name="Head">Number of the head.</param>
/// <param name="Voters">Members whose votes count.</param>
/// <param name="Needed">So many of them must agree.</param>
/// <param name="Silent">Voters who did not vote on the last two checkpoints, as far as is known here.</param>
/// <param name="Breaches">Voters who signed what contradicts itself.</param>
/// <param name="IsLate">The head is further ahead than it is while all goes well.</param>
public sealed record FinalityState(
    Checkpoint Final, Checkpoint Justified, ulong Head, int Voters, int Needed, IReadOnlyList<Bytes32> Silent,
    IReadOnlyList<Bytes32> Breaches, bool IsLate)
{
    /// <summary>Frames of the head's branch that are not final.</summary>
    public ulong Lag => Head > Final.Number ? Head - Final.Number : 0;
}
