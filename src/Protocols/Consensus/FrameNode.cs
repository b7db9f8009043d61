using System.Collections.Immutable;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The result of executing a request.</summary>
enum RequestResult
{
    Applied,
    Duplicate,
    BadShardUpdate,

    /// <summary>The body is not valid for the request's kind.</summary>
    BadBody,

    /// <summary>No such coin, or it was spent.</summary>
    UnknownCoin,

    /// <summary>The coin belongs to somebody else.</summary>
    NotOwner,

    /// <summary>An earlier request of the same frame spent the coin.</summary>
    CoinLocked,

    /// <summary>A claim refers to no recent checkpoint of this branch, or a deal's challenge is not final.</summary>
    NotFinal,

    /// <summary>All earnings up to that checkpoint have already been claimed.</summary>
    NothingDue,

    /// <summary>The new coins of a split or payment do not add up to the spent ones.</summary>
    BadSum,

    /// <summary>The fee is below the minimum, or its coin is missing, not the signer's or too small.</summary>
    FeeTooLow,

    /// <summary>A reveal less than 12 frames after its commit.</summary>
    PcasTooEarly,

    /// <summary>A reveal more than 720 frames after its commit, or a veto after the timelock.</summary>
    PcasExpired,

    /// <summary>A reveal without its commit, or a veto without a reveal.</summary>
    PcasMismatch,
    PcasNotClique,
    PcasSpent,

    /// <summary>A reveal or a veto has a signature that is not the old identity's.</summary>
    BadSignature,

    /// <summary>Not signed by a member, not a single split or merge, or resharding is already in progress.</summary>
    BadReshard,

    /// <summary>An offer needs an open market.</summary>
    MarketClosed,

    /// <summary>The signer is not the account, holder or member that may make this market request.</summary>
    NotAuthorized,

    /// <summary>The account has used a higher account epoch.</summary>
    Superseded,

    /// <summary>The market request has already taken effect, or is outdated.</summary>
    NoChange,

    /// <summary>The holder has no offer, or is leaving.</summary>
    NoOffer,

    /// <summary>Below the offer's price, not the deal's price, or above zero on a closed market.</summary>
    WrongPrice,
    EscrowTooLow,
    BondTooLow,
    BondLocked,
    UnknownDeal,
    DealEnded,

    /// <summary>Too many deals, or too many manifests in one period.</summary>
    LimitReached,

    /// <summary>The deal has no open challenge with this seed.</summary>
    NotChallenged,
    BadProof,

    /// <summary>The members have not voted to open consensus.</summary>
    ConsensusClosed,

    /// <summary>The holder's bond is below the least bond of a validator.</summary>
    BondBelowMinimum,

    /// <summary>The signing key was registered before, or is a member's key or the bond key.</summary>
    KeyUsed,

    /// <summary>The signer is not a validator, or not the newest signing key of a candidate.</summary>
    UnknownValidator,

    /// <summary>The validator has equivocated.</summary>
    Slashed,

    /// <summary>The ticket's checkpoint is too old, from before the market opened, or not on this branch.</summary>
    TicketExpired,

    /// <summary>The ticket's output does not win at the target of its checkpoint.</summary>
    TicketAboveTarget,
}

/// <summary>A request's hash with its result.</summary>
/// <param name="Hash">Its request hash.</param>
/// <param name="Frame">The frame that included it.</param>
sealed record ExecutedRequest(Bytes32 Hash, ulong Frame, RequestResult Result);

/// <summary>A frame that is on a branch but has not been executed yet.</summary>
/// <param name="Salt">For the <see cref="FrameBeacon"/> that orders its requests.</param>
sealed record PendingFrame(
    ulong Number, ulong MasterNumber, IReadOnlyList<Request> Requests, IReadOnlyList<AcceptedProof> Accepted,
    IReadOnlyList<MissedProof> Missed, FrameReward Reward, Bytes32 Salt)
{
    /// <summary>Its prover. This is needed and stored only if the reward pays validators.</summary>
    public Bytes32 Leader { get; init; }

    /// <summary>A binary search, since the requests of a valid frame ascend by hash.</summary>
    public bool Includes(Bytes32 hash)
    {
        for (int low = 0, high = Requests.Count; low < high;)
        {
            var middle = (low + high) / 2;
            var order = Requests[middle].RequestHash().CompareTo(hash);
            if (order == 0)
                return true;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }
        return false;
    }
}

/// <summary>A node of the frame tree: a valid frame with its derived state. It is immutable, so actors share it by
/// reference. Its encoding holds only what descendants need: a decoded node has no <see cref="Committed"/>,
/// <see cref="Executed"/> or <see cref="Pulses"/>.</summary>
sealed class FrameNode : ICanonical<FrameNode>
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

    /// <summary>The state that the header commits to.</summary>
    public ChainState State { get; private set; }

    /// <summary>Sum of the fork choice's work over the branch.</summary>
    public UInt128 CumulativeWork { get; }

    /// <summary>Whether it challenges the provers: it names a newer pulse than its parent.</summary>
    public bool IsChallenge { get; }

    /// <summary>y of the pulse it names.</summary>
    public ReadOnlyMemory<byte> MasterOutputY { get; }

    /// <summary>The pulses needed to validate and execute it.</summary>
    public FramePulses Pulses { get; internal init; } = FramePulses.None;

    /// <summary>Proofs that it includes for its parent's challenge.</summary>
    public IReadOnlyList<AcceptedProof> Accepted { get; internal init; } = [];

    /// <summary>Challenges of its parent that it has no answer to.</summary>
    public IReadOnlyList<MissedProof> Missed { get; internal init; } = [];

    /// <summary>The mesh scores of its branch, its own reports included.</summary>
    public MeshEpoch Mesh { get; internal init; } = MeshEpoch.First;

    /// <summary>The work that it rewards; null in a decoded node.</summary>
    public FrameWork? Work { get; internal init; }

    /// <summary>What it pays.</summary>
    public FrameReward Reward { get; internal init; } = FrameReward.None;

    /// <summary>Shard entries committed since its parent's state.</summary>
    public IReadOnlyList<ShardCommit> Committed { get; internal init; } = [];

    /// <summary>Requests executed between its parent's state and its own.</summary>
    public IReadOnlyList<ExecutedRequest> Executed { get; internal init; } = [];

    /// <summary>Frames of its branch, itself included, that have not been executed yet.</summary>
    internal ImmutableQueue<PendingFrame> Pending { get; init; } = [];

    /// <summary>All zero unless <see cref="RecentPositions.AreKept"/>.</summary>
    internal RecentPositions Positions { get; init; }

    /// <summary>The Merkle accumulator of header hashes from frame 0 to this one. Never mutated.</summary>
    internal ListRootAccumulator Headers { get; init; } = new();

    /// <summary>The state that a child starts from, which records this frame if it is a checkpoint.</summary>
    internal ChainState StateForChild(ConsensusProfile profile)
        => Number > 0 && Number % (ulong)profile.CheckpointFrames == 0
            ? State.WithCheckpoints(new Checkpoint(Number, Selector)) : State;

    /// <summary>A copy with another state, for snapshots that store the state in parts.</summary>
    internal FrameNode With(ChainState state)
    {
        var copy = (FrameNode)MemberwiseClone();
        copy.State = state;
        return copy;
    }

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

    /// <summary>The first header root that does not match the state; None if all match.</summary>
    public FrameReject CheckRoots() => Header.StateRoot != State.StateRoot ? FrameReject.WrongStateRoot
        : Header.ScoreRoot != State.ScoreRoot ? FrameReject.WrongScoreRoot
        : Header.RingRoot != State.Ring.Root ? FrameReject.WrongRingRoot
        : FrameReject.None;

    public void Write(CanonicalWriter writer) => FrameNodeCodec.Write(writer, this);

    public static FrameNode Read(ref CanonicalReader reader) => FrameNodeCodec.Read(ref reader);
}
