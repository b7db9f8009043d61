using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>What a <see cref="ChainSync"/> wants to be done.</summary>
public abstract record SyncEffect;

/// <summary>Ask this peer. Its answer comes by <see cref="ChainSync.OnReply"/>, or <see cref="ChainSync.OnFailed"/>.
/// </summary>
public sealed record AskPeer(PeerId Peer, SyncMessage Question) : SyncEffect;

/// <summary>Ask this peer for frames that are needed later. Answer: <see cref="RangeAnswered"/>, which unlike a bare
/// reply cannot be taken for that to another question.</summary>
public sealed record AskRange(PeerId Peer, GetFrames Question) : SyncEffect;

/// <param name="Reply">Null when none came.</param>
public sealed record RangeAnswered(AskRange Asked, SyncMessage? Reply);

/// <summary>Ask this peer what another one has not answered yet. Answer: <see cref="SecondAnswered"/>.</summary>
public sealed record AskSecond(PeerId Peer, SyncMessage Question) : SyncEffect;

/// <param name="Reply">Null when none came.</param>
public sealed record SecondAnswered(AskSecond Asked, SyncMessage? Reply);

/// <summary>To the chain: selectors of the head's branch. Answer: <see cref="BranchSelectors"/> or
/// <see cref="NotKept"/>.</summary>
public sealed record ReadSelectors(IReadOnlyList<ulong> Numbers) : SyncEffect;

/// <param name="Selectors">Zero where the branch has no such frame.</param>
public sealed record BranchSelectors(IReadOnlyList<ulong> Numbers, IReadOnlyList<Bytes32> Selectors);

/// <summary>Pulses fetched from a peer, ascending. Answered only by <see cref="MastersRefused"/>.</summary>
/// <param name="Drawn">Old pulses that another peer gave too: whose delay proofs are checked. Null: all.</param>
public sealed record ImportMasters(IReadOnlyList<MasterFrame> Frames, IReadOnlyList<bool>? Drawn = null) : SyncEffect;

/// <summary>An imported pulse does not join, nor do those behind it.</summary>
/// <param name="IsForged">Else it could not be checked.</param>
public sealed record MastersRefused(ulong Number, bool IsForged);

/// <summary>Judge this frame. Answer: <see cref="FrameJudged"/>.</summary>
/// <param name="Source">The peer it came from; null for an own one.</param>
/// <param name="IsSpared">It is of long ago, and its delay proof was not drawn for a check.</param>
public sealed record JudgeFrame(Frame Frame, PeerId? Source, bool IsSpared = false) : SyncEffect
{
    /// <summary>The headers that came after it, unverified; see <see cref="WorkWitnesses"/>.</summary>
    internal IReadOnlyList<FrameHeader> Successors { get; init; } = [];
}

/// <summary>Judge the branch of this peer, which parted from this node's before the reel began. Answers:
/// <see cref="BranchJudging"/>, then <see cref="BranchJudged"/> or <see cref="BranchRefused"/>.</summary>
/// <param name="Head">Number of its head, as the peer told.</param>
public sealed record JudgeBranch(PeerId Peer, ulong Head) : SyncEffect;

/// <summary>The judge of a branch has come to this frame.</summary>
public sealed record BranchJudging(PeerId Peer, ulong Number);

/// <summary>All frames of the branch are valid.</summary>
/// <param name="Start">What a chain can begin with to go on with it; null where it is too short.</param>
/// <param name="From">Number of a final frame that it shares with this node's branch.</param>
/// <param name="Checkpoints">Selectors of its checkpoints behind that frame.</param>
public sealed record BranchJudged(
    PeerId Peer, FrameNode Head, ChainStart? Start, ulong From,
    IReadOnlyDictionary<ulong, Bytes32> Checkpoints)
{
    /// <summary>Whether to leave this node's branch for it. Votes decide before work does, and no final frame is ever
    /// left.</summary>
    /// <param name="fork">The newest frame that both may share.</param>
    /// <param name="head">Of this node's branch.</param>
    /// <param name="hasFinal">Whether that has the frame which is final.</param>
    /// <param name="hasJustified">Whether it has the justified one.</param>
    public bool IsBetterThan(
        ulong fork, FrameNode head, Checkpoint final, bool hasFinal, Checkpoint justified, bool hasJustified)
        => (!hasFinal || LeadsOver(final))
            // Its own frames may have the votes that made some of them final.
            && (Head.State.Final > fork
                || (hasJustified == LeadsOver(justified) ? ForkChoice.IsBetter(Head, head) : !hasJustified));

    bool LeadsOver(Checkpoint checkpoint) => checkpoint.Number <= From
        || (Checkpoints.TryGetValue(checkpoint.Number, out var selector) && selector == checkpoint.Selector);
}

/// <summary>Why a branch was not judged to its end.</summary>
public enum BranchFault
{
    /// <summary>Nothing is wrong with it: another time.</summary>
    None,

    /// <summary>No honest peer has it.</summary>
    Forged,

    /// <summary>It lacks a frame that is final here.</summary>
    LeavesFinal,

    /// <summary>Frames or pulses are not kept any more without which nobody can judge it.</summary>
    FramesGone,
}

public sealed record BranchRefused(PeerId Peer, string Reason, BranchFault Fault);

/// <summary>Leave this node's branch for a better one.</summary>
/// <param name="Fork">The newest frame that both share, or an older one.</param>
public sealed record TakeBranch(ChainStart Start, ulong Fork) : SyncEffect;

/// <summary>This frame will be judged soon: have its delay proof checked meanwhile.</summary>
public sealed record ExpectFrame(FrameHeader Header) : SyncEffect;

/// <summary>Tell by <see cref="ChainSync.OnStored"/>, once for each journal that follows the chain's, when all up to
/// this frame is stored.</summary>
public sealed record StoreFrames(ulong Number) : SyncEffect;

/// <summary>Look for a <see cref="ChainStart"/> until told otherwise. Answers: <see cref="StartSought"/>.</summary>
/// <param name="Members">As far as this node knows them; null: stop looking.</param>
public sealed record SeekStart(ProverRing? Members) : SyncEffect;

/// <summary>How far the search is.</summary>
/// <param name="Alike">Members that give the same one.</param>
/// <param name="Needed">How many it takes.</param>
public sealed record StartSought(int Alike, int Needed)
{
    /// <summary>What is missing, and the mend.</summary>
    public string Text(ulong frame) => $"NoHistory: no peer has frame {frame} any more; {Alike} of {Needed} members "
        + "give a frame to go on with; start more members, or a node with quil.journal.keep = all";
}

/// <summary>What sync knows of the others.</summary>
/// <param name="Settled">At least one peer answered, or there is none to ask; and none is ahead by more than two.
/// </param>
/// <param name="FramesBehind">Against the best known head.</param>
/// <param name="Reason">What goes on, for people.</param>
/// <param name="IsStuck">No peer has the frames that come next.</param>
public sealed record SyncState(bool Settled, ulong FramesBehind, string Reason, bool IsStuck = false) : SyncEffect
{
    /// <summary>A peer has reported its head.</summary>
    internal bool HasAnswer { get; init; }
}

/// <summary>For the log: a peer is left alone for a while.</summary>
public sealed record SyncFailed(PeerId Peer, string Reason) : SyncEffect;

/// <summary>For the log: a frame is kept and joins later; what is behind it too.</summary>
public sealed record SyncWaits(ulong Number, string Reason) : SyncEffect;

/// <summary>For the log: no peer has this frame any more.</summary>
/// <param name="From">The oldest one that they have.</param>
public sealed record FramesGone(ulong Number, ulong From) : SyncEffect;
