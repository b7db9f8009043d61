using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>An effect that a <see cref="ChainSync"/> asks its host to execute.</summary>
abstract record SyncEffect;

/// <summary>Ask this peer. Its answer comes by <see cref="ChainSync.OnReply"/>, or <see cref="ChainSync.OnFailed"/>.
/// </summary>
sealed record AskPeer(PeerId Peer, SyncMessage Question) : SyncEffect;

/// <summary>Prefetch frames from this peer. Reply: <see cref="RangeAnswered"/>, which carries the request so that it
/// cannot be mistaken for the reply to another one.</summary>
sealed record AskRange(PeerId Peer, GetFrames Question) : SyncEffect;

/// <param name="Reply">Null when none came.</param>
sealed record RangeAnswered(AskRange Asked, SyncMessage? Reply);

/// <summary>A hedged request: repeat an unanswered request to this peer. Reply: <see cref="SecondAnswered"/>.</summary>
sealed record AskSecond(PeerId Peer, SyncMessage Question) : SyncEffect;

/// <param name="Reply">Null when none came.</param>
sealed record SecondAnswered(AskSecond Asked, SyncMessage? Reply);

/// <summary>To the chain: selectors of the head's branch. Answer: <see cref="BranchSelectors"/> or
/// <see cref="NotKept"/>.</summary>
sealed record ReadSelectors(IReadOnlyList<ulong> Numbers) : SyncEffect;

/// <param name="Selectors">Zero where the branch has no such frame.</param>
sealed record BranchSelectors(IReadOnlyList<ulong> Numbers, IReadOnlyList<Bytes32> Selectors);

/// <summary>Pulses fetched from a peer, ascending. Answered only by <see cref="MastersRefused"/>.</summary>
/// <param name="Drawn">For old pulses that a second peer confirmed, which VDF proofs to verify. Null means all.</param>
sealed record ImportMasters(IReadOnlyList<MasterFrame> Frames, IReadOnlyList<bool>? Drawn = null) : SyncEffect;

/// <summary>An imported pulse was refused, and with it all later ones.</summary>
/// <param name="IsForged">True if it is invalid; false if it could not be verified.</param>
sealed record MastersRefused(ulong Number, bool IsForged);

/// <summary>Validate this frame. Reply: <see cref="FrameValidated"/>.</summary>
/// <param name="Source">The peer that sent it; null for this node's own.</param>
/// <param name="IsSpared">Skip the VDF proof: the frame is old and was not sampled.</param>
sealed record ValidateFrame(Frame Frame, PeerId? Source, bool IsSpared = false) : SyncEffect
{
    /// <summary>The headers that came after it, unverified; see <see cref="WorkWitnesses"/>.</summary>
    internal IReadOnlyList<FrameHeader> Successors { get; init; } = [];

    /// <summary>This node did not ask for it, so it must pass the <see cref="FrameGate"/>.</summary>
    internal bool IsUnsolicited { get; init; }
}

/// <summary>Validate this peer's branch, which diverged before the oldest frame of the reel. Replies:
/// <see cref="BranchJudging"/>, then <see cref="BranchValidated"/> or <see cref="BranchRefused"/>.</summary>
/// <param name="Head">Number of the head that the peer reported.</param>
sealed record ValidateBranch(PeerId Peer, ulong Head) : SyncEffect;

/// <summary>Progress: a branch has been validated up to this frame.</summary>
sealed record BranchJudging(PeerId Peer, ulong Number);

/// <summary>All frames of the branch are valid.</summary>
/// <param name="Start">The snapshot to install for this branch; null if the branch is too short.</param>
/// <param name="From">Number of a final frame that it shares with this node's branch.</param>
/// <param name="Checkpoints">Selectors of its checkpoints after that frame.</param>
sealed record BranchValidated(
    PeerId Peer, FrameNode Head, ChainStart? Start, ulong From,
    IReadOnlyDictionary<ulong, Bytes32> Checkpoints)
{
    /// <summary>Whether to switch to this branch. Votes take precedence over work, and a final frame is never
    /// abandoned.</summary>
    /// <param name="fork">The newest frame that both may share.</param>
    /// <param name="head">This node's head.</param>
    /// <param name="hasFinal">Whether this node's branch contains the final checkpoint.</param>
    /// <param name="hasJustified">Whether it contains the justified checkpoint.</param>
    public bool IsBetterThan(
        ulong fork, FrameNode head, Checkpoint final, bool hasFinal, Checkpoint justified, bool hasJustified)
        => (!hasFinal || LeadsOver(final))
            // The branch's own frames may carry votes that finalize it beyond the fork.
            && (Head.State.Final > fork
                || (hasJustified == LeadsOver(justified) ? ForkChoice.IsBetter(Head, head) : !hasJustified));

    bool LeadsOver(Checkpoint checkpoint) => checkpoint.Number <= From
        || (Checkpoints.TryGetValue(checkpoint.Number, out var selector) && selector == checkpoint.Selector);
}

/// <summary>Why the validation of a branch stopped early.</summary>
enum BranchFault
{
    /// <summary>No fault was found; retry later.</summary>
    None,

    /// <summary>The branch is invalid.</summary>
    Forged,

    /// <summary>It lacks a frame that is final here.</summary>
    LeavesFinal,

    /// <summary>Frames or pulses needed to validate it have been pruned.</summary>
    FramesGone,
}

sealed record BranchRefused(PeerId Peer, string Reason, BranchFault Fault);

/// <summary>Switch to a better branch by installing its snapshot.</summary>
/// <param name="Fork">The newest frame that both share, or an older one.</param>
sealed record TakeBranch(ChainStart Start, ulong Fork) : SyncEffect;

/// <summary>This frame will be validated soon: verify its VDF proof in advance.</summary>
sealed record ExpectFrame(FrameHeader Header) : SyncEffect;

/// <summary>A write barrier: call <see cref="ChainSync.OnStored"/> once for each journal derived from the chain's, when
/// it has stored everything up to this frame.</summary>
sealed record StoreFrames(ulong Number) : SyncEffect;

/// <summary>Look for a <see cref="ChainStart"/> until told otherwise. Answers: <see cref="StartSought"/>.</summary>
/// <param name="Members">The members known to this node; null stops the search.</param>
sealed record SeekStart(ProverRing? Members) : SyncEffect
{
    /// <summary>The key of each seat, if these vouch for the snapshot instead of the members.</summary>
    internal IReadOnlyList<Bytes32>? Seats { get; init; }

    /// <summary>The members to poll instead, by <see cref="SnapshotTrust"/>. They cannot vouch for a market.</summary>
    internal IReadOnlyList<Bytes32>? Trusted { get; init; }

    /// <summary>A snapshot with less finality is of a branch that has left this node's final frames.</summary>
    internal ulong FinalMin { get; init; }

    internal bool AsksSameAs(SeekStart? other) => other is not null && (Seats ?? []).SequenceEqual(other.Seats ?? [])
        && (Trusted is null ? other.Trusted is null : other.Trusted?.SequenceEqual(Trusted) == true);
}

/// <summary>The progress of the search for a snapshot.</summary>
/// <param name="Alike">Members that offer the same snapshot.</param>
/// <param name="Needed">How many must agree.</param>
sealed record StartSought(int Alike, int Needed)
{
    /// <summary>The problem and its remedy, for the operator.</summary>
    public string Text(ulong frame) => $"NoHistory: no peer has frame {frame} any more; {Alike} of {Needed} members "
        + "offer the same snapshot; start more members, or if they have been replaced, see docs/operations/journal.md";
}

/// <summary>This node's sync status relative to its peers.</summary>
/// <param name="Settled">The local head is loaded, and a member has reported its head or there is none to ask. The
/// node may still be behind.</param>
/// <param name="FramesBehind">The distance to the best known head.</param>
/// <param name="Reason">The current activity, for the operator.</param>
/// <param name="IsStuck">No peer has the frames that come next.</param>
sealed record SyncState(bool Settled, ulong FramesBehind, string Reason, bool IsStuck = false) : SyncEffect
{
    /// <summary>A member has reported its head.</summary>
    internal bool HasAnswer { get; init; }
}

/// <summary>For the log: sync with a peer failed, and the node backs off from it.</summary>
sealed record SyncFailed(PeerId Peer, string Reason) : SyncEffect;

/// <summary>For the log: a frame and its descendants are kept and retried later.</summary>
sealed record SyncWaits(ulong Number, string Reason) : SyncEffect;

/// <summary>For the log: no peer has this frame any more.</summary>
/// <param name="From">The oldest frame that any of them has.</param>
sealed record FramesGone(ulong Number, ulong From) : SyncEffect;
