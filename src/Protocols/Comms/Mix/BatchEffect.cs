using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

enum MixPhase
{
    Off,
    Asleep,
    Unavailable,

    /// <summary>Between two batches.</summary>
    Resting,
    Tickets,
    Dealing,
    Sketching,
    Dispute,
    Collecting,
    Shuffling,

    /// <summary>Others mix; this node waits for their output.</summary>
    Listening,
}

/// <summary>Misbehaviour proven by a member's own signature. Silence is excluded: the network may be at
/// fault.</summary>
enum MixOffence
{
    Equivocation,
    Malformed,
    BadDealing,
    FalseSketch,
    WrongShare,
}

enum MixAbort
{
    TooFewNodes,
    TooFewInputs,
    NodeMissing,
    Disagreement,
    Cheating,

    /// <summary>Shares contradict each other, and too few are there to tell who lied.</summary>
    WrongShares,

    /// <summary>The batch's actor was stopped.</summary>
    Stopped,
}

/// <summary>A node's parameters and input for one batch.</summary>
/// <param name="Number">Rounds since the year 1.</param>
/// <param name="Boxes"><see cref="MixEpoch.SlotsEach"/> of them.</param>
sealed record BatchPlan(MixEpoch Epoch, long Number, IReadOnlyList<ReadOnlyMemory<byte>> Boxes)
{
    /// <summary>The last batch that this node wants to run.</summary>
    public long LastBatch { get; init; }

    /// <summary>Members that this node, as leader, avoids as mixers; the worst first.</summary>
    public IReadOnlyList<int> Benched { get; init; } = [];

    /// <summary>Members that were silent in the last batch, and are waited for only briefly.</summary>
    public IReadOnlyList<int> Absent { get; init; } = [];
}

/// <summary>An input to a <see cref="MixBatch"/>.</summary>
abstract record BatchInput;

/// <param name="From">The node at the other end of the connection.</param>
sealed record LetterCame(Bytes32 From, Letter Letter) : BatchInput;

/// <summary>A member is unreachable until it is heard from again.</summary>
sealed record MemberLost(Bytes32 Key) : BatchInput;

/// <summary>A member has moved on to a later batch.</summary>
sealed record MemberMovedOn(Bytes32 Key) : BatchInput;

/// <summary>An action or result emitted by a <see cref="MixBatch"/>.</summary>
abstract record BatchEffect;

/// <summary>Sends a protocol message. Delivery to each node must be ordered and confidential.</summary>
sealed record SendLetter(Bytes32 To, Letter Letter) : BatchEffect;

sealed record PhaseEntered(MixPhase Phase) : BatchEffect;

sealed record MemberBlamed(long Batch, Bytes32 Key, MixOffence Offence) : BatchEffect;

/// <param name="Abort">Null when it was mixed.</param>
sealed record BatchEnded(long Batch, MixAbort? Abort) : BatchEffect
{
    public IReadOnlyList<ReadOnlyMemory<byte>> Boxes { get; init; } = [];

    public IReadOnlyList<Bytes32> Mixers { get; init; } = [];

    /// <summary>The members that did not respond.</summary>
    public IReadOnlyList<Bytes32> Missing { get; init; } = [];

    /// <summary>Whether others may have seen this node's boxes come out.</summary>
    public bool HasSent { get; init; }

    public bool IsUnchecked { get; init; }

    /// <summary>Filled slots that failed their integrity check.</summary>
    public int Damaged { get; init; }

    public TimeSpan Took { get; init; }
}
