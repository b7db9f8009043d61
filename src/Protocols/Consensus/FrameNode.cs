using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Answer of an executed request.</summary>
public enum RequestResult
{
    Applied,
    Duplicate,
    BadShardUpdate,

    /// <summary>It asks for what no request of its kind can.</summary>
    BadBody,

    /// <summary>No such coin, or it was spent.</summary>
    UnknownCoin,

    /// <summary>The coin belongs to somebody else.</summary>
    NotOwner,

    /// <summary>Another request of the same frame was before it.</summary>
    CoinLocked,

    /// <summary>The frame up to which earnings are claimed is none of the newest checkpoints of this branch.</summary>
    NotFinal,

    /// <summary>All that was earned up to there was claimed before.</summary>
    NothingDue,

    /// <summary>The parts are not as much as the whole.</summary>
    BadSum,

    /// <summary>The coin for the fee is not there, not the signer's, or too small; or more is asked for.</summary>
    FeeTooLow,

    /// <summary>A reveal less than 12 frames behind its commit.</summary>
    PcasTooEarly,

    /// <summary>A reveal more than 720 frames behind its commit, or a veto behind the timelock.</summary>
    PcasExpired,

    /// <summary>A reveal without its commit, or a veto without a reveal.</summary>
    PcasMismatch,
    PcasNotClique,
    PcasSpent,

    /// <summary>A reveal or a veto has a signature that is not the old identity's.</summary>
    BadSignature,

    /// <summary>Not by a member, not one step from the shards that there are, or another one is under way.</summary>
    BadReshard,
}

/// <summary>What became of one request.</summary>
/// <param name="Hash">Its request hash.</param>
/// <param name="Frame">The frame that included it.</param>
public sealed record ExecutedRequest(Bytes32 Hash, ulong Frame, RequestResult Result);

/// <summary>A frame that is on a branch but not in the state of its newest header yet.</summary>
sealed record PendingFrame(
    ulong Number, ulong MasterNumber, IReadOnlyList<Request> Requests, IReadOnlyList<AcceptedProof> Accepted,
    IReadOnlyList<MissedProof> Missed, FrameReward Reward);

/// <summary>A valid frame in the reel with all that follows from it and its ancestors. Immutable, so it is handed
/// between actors by reference. Its canonical form has what its descendants follow from: a node that was read back has
/// neither <see cref="Committed"/> nor <see cref="Executed"/> nor <see cref="Pulses"/>.</summary>
public sealed class FrameNode : ICanonical<FrameNode>
{
    internal FrameNode(
        Frame frame, Bytes32 selector, ChainState state, UInt128 cumulativeWork, bool isChallenge,
        ReadOnlyMemory<byte> masterOutputY)
    {
        Frame = frame;
        Selector = selector;
        State = state;
        CumulativeWork = cumulativeWork;
        IsChallenge = isChallenge;
        MasterOutputY = masterOutputY;
    }

    public Frame Frame { get; }

    public FrameHeader Header => Frame.Header;

    public ulong Number => Frame.Header.Number;

    public Bytes32 Selector { get; }

    /// <summary>The state that the header describes.</summary>
    public ChainState State { get; }

    /// <summary>Sum of the fork choice's work over the branch.</summary>
    public UInt128 CumulativeWork { get; }

    /// <summary>Whether it challenges the provers: it names a newer pulse than its parent.</summary>
    public bool IsChallenge { get; }

    /// <summary>y of the pulse it names.</summary>
    public ReadOnlyMemory<byte> MasterOutputY { get; }

    /// <summary>The pulses without which it could not join.</summary>
    public FramePulses Pulses { get; internal init; } = FramePulses.None;

    /// <summary>Proofs that it includes for its parent's challenge.</summary>
    public IReadOnlyList<AcceptedProof> Accepted { get; internal init; } = [];

    /// <summary>Challenges of its parent that it has no answer to.</summary>
    public IReadOnlyList<MissedProof> Missed { get; internal init; } = [];

    /// <summary>The mesh scores of its branch, its own reports included.</summary>
    public MeshEpoch Mesh { get; internal init; } = MeshEpoch.First;

    /// <summary>What it pays for; null in a node that was read back.</summary>
    public FrameWork? Work { get; internal init; }

    /// <summary>What it pays.</summary>
    public FrameReward Reward { get; internal init; } = FrameReward.None;

    /// <summary>Shard entries that its state has and its parent's has not.</summary>
    public IReadOnlyList<ShardCommit> Committed { get; internal init; } = [];

    /// <summary>Requests executed between its parent's state and its own.</summary>
    public IReadOnlyList<ExecutedRequest> Executed { get; internal init; } = [];

    /// <summary>Frames of its branch, itself included, that its state does not hold.</summary>
    internal ImmutableQueue<PendingFrame> Pending { get; init; } = [];

    /// <summary>Over the header hashes 0 to its own. Never changed after construction.</summary>
    internal ListRootAccumulator Headers { get; init; } = new();

    /// <summary>Its state as the next frame finds it: with itself, if it is a checkpoint.</summary>
    internal ChainState StateBehind(ConsensusProfile profile)
        => Number > 0 && Number % (ulong)profile.CheckpointFrames == 0
            ? State.Behind(new Checkpoint(Number, Selector)) : State;

    /// <summary>What each prover earned on its branch, itself included, by address.</summary>
    public IReadOnlyDictionary<Bytes32, UInt128> Earned()
    {
        var earned = new SortedDictionary<Bytes32, UInt128>();
        foreach (var entry in State.Scores.Values)
            earned[entry.Prover] = checked(entry.Accrued + entry.Confirmed);
        foreach (var prover in Pending.SelectMany(frame => frame.Reward.Provers))
            earned[prover.Prover] = checked(earned.GetValueOrDefault(prover.Prover) + prover.Units);
        return earned;
    }

    /// <summary>The first root of the header that is not that of the state; None when all are.</summary>
    public FrameReject CheckRoots() => Header.StateRoot != State.StateRoot ? FrameReject.WrongStateRoot
        : Header.ScoreRoot != State.ScoreRoot ? FrameReject.WrongScoreRoot
        : Header.RingRoot != State.Ring.Root ? FrameReject.WrongRingRoot
        : FrameReject.None;

    public void Write(CanonicalWriter writer) => FrameNodeCodec.Write(writer, this);

    public static FrameNode Read(ref CanonicalReader reader) => FrameNodeCodec.Read(ref reader);
}
