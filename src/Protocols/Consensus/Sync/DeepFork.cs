using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A deep fork: a branch that diverged before the oldest frame of this node's reel. It is validated by the
/// usual rules, frame by frame from a final one, so the fork choice does not depend on a peer's claims.</summary>
sealed class DeepFork
{
    readonly ChainRules _rules;
    readonly MasterFrame _firstPulse;
    readonly int _reelFrames;
    readonly int _startFrames;
    readonly SortedDictionary<Bytes32, ProofTally> _tallies;

    /// <summary>Snapshots of the branch, oldest first.</summary>
    readonly Queue<ChainStart> _starts = new();
    PulseWindow _line;

    /// <param name="from">A final frame; frame 0 is one.</param>
    /// <param name="firstPulse">Pulse 0.</param>
    /// <param name="reelFrames">The maximum reorg depth, in frames.</param>
    /// <param name="startFrames">The snapshot interval, in frames.</param>
    public DeepFork(ChainRules rules, ChainStart from, MasterFrame firstPulse, int reelFrames, int startFrames)
    {
        (_rules, _firstPulse, _reelFrames, _startFrames) = (rules, firstPulse, reelFrames, startFrames);
        (Head, From) = (from.Root, from.Root.Number);
        _line = PulseWindow.From(firstPulse, from.Pulse);
        _tallies = new(from.Tallies.ToDictionary(tally => tally.Prover));
        if (Head.Number > 0)
            _starts.Enqueue(from);
    }

    public FrameNode Head { get; private set; }

    /// <summary>Number of the final frame.</summary>
    public ulong From { get; private init; }

    /// <summary>Number of the pulse that it needs next.</summary>
    public ulong NextPulse => _line.Next;

    /// <summary>Selectors of its checkpoints after the final frame.</summary>
    public ImmutableSortedDictionary<ulong, Bytes32> Checkpoints { get; private set; }
        = ImmutableSortedDictionary<ulong, Bytes32>.Empty;

    /// <summary>The snapshot to install when switching to this branch: one reorg depth below its head.</summary>
    public ChainStart? Start => _starts.TryPeek(out var start) ? start : null;

    /// <summary>The same branch without its newest frames, which may have been undone since; null where it has no
    /// <see cref="Start"/>.</summary>
    public DeepFork? Back() => Start is not { } start ? null
        : new DeepFork(_rules, start, _firstPulse, _reelFrames, _startFrames)
        {
            From = From,
            Checkpoints = Checkpoints.RemoveRange(Checkpoints.Keys.Where(number => number > start.Root.Number)),
        };

    /// <summary>Pulses of this node's own clock, in order.</summary>
    public void Add(IEnumerable<MasterFrame> pulses)
    {
        foreach (var pulse in pulses.Where(pulse => pulse.Number >= _line.Next))
            _line = _line.With(pulse);
    }

    /// <summary>Whether this frame comes next.</summary>
    public bool Continues(Frame frame) => frame.Header.ParentSelector == Head.Selector;

    /// <summary>Validates the next frame except for its VDF proof: checks 3 to 8 and 11 of docs/reference/protocol.md,
    /// section 6. Its pulse must have been added.</summary>
    /// <returns>None if the frame is now the head; null if its timestamp is in the future.</returns>
    public FrameReject? Take(Frame frame, Instant now)
    {
        var header = frame.Header;
        Invariant.Require(Continues(frame) && header.MasterNumber < _line.Next, "frames are validated in order");
        var (reject, holdUntil) = _rules.CheckHeader(Head, header, _line, now);
        if (holdUntil is not null)
            return null;
        if (reject == FrameReject.None)
            reject = _rules.CheckSignature(Head, header);
        FrameNode? node = null;
        if (reject == FrameReject.None)
            reject = _rules.TryJoin(Head, frame, _line, out node);
        if (reject == FrameReject.None)
            Join(node!);
        return reject;
    }

    void Join(FrameNode node)
    {
        Head = node;
        foreach (var proof in node.Accepted)
            Count(proof.Prover, accepted: 1, missed: 0);
        foreach (var proof in node.Missed)
            Count(proof.Prover, accepted: 0, missed: 1);
        if (node.Number % (ulong)_rules.Profile.CheckpointFrames == 0)
            Checkpoints = Checkpoints.Add(node.Number, node.Selector);
        if (node.Number % (ulong)_startFrames == 0)
            _starts.Enqueue(new ChainStart(node, _line[node.Header.MasterNumber], [.. _tallies.Values]));
        while (_starts.Count > 1 && _starts.ElementAt(1).Root.Number + (ulong)_reelFrames <= node.Number)
            _starts.Dequeue();
        // No child names an older pulse.
        _line = _line.Behind(node.Header.MasterNumber);
    }

    void Count(Bytes32 prover, ulong accepted, ulong missed)
    {
        var (_, acceptedBefore, missedBefore) = _tallies.GetValueOrDefault(prover);
        _tallies[prover] = new ProofTally(prover, acceptedBefore + accepted, missedBefore + missed);
    }
}
