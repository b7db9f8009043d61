using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Contracts;

/// <summary>The master clock has stored a new pulse.</summary>
sealed record MasterAdvanced(PulseWindow Line);

/// <summary>A pulse or pulses arrived far ahead of what is known.</summary>
sealed record MasterGap(ulong Number);

/// <summary>The master clock's journal is empty, and the chain waits until the first pulse has been computed.</summary>
sealed record FirstPulseBegun;

/// <summary>To the master clock: pulses for a peer. Answer: <see cref="MastersReply"/> or <see cref="NotKept"/>.
/// </summary>
sealed record ReadMasters(ulong From, int Count);

/// <summary>To the master clock: no frame will need a pulse before this one any more.</summary>
sealed record ForgetMasters(ulong Before);

/// <summary>To the master clock and to sync: the start of this node's retained history.</summary>
/// <param name="Frame">The oldest frame; frame 0 is always known.</param>
/// <param name="Pulse">The pulse that it names.</param>
sealed record HistoryRetained(ulong Frame, ulong Pulse);

/// <summary>To the master clock: who proves pulses from now on.</summary>
sealed record ProvePulses(ChainState State);

/// <summary>To the master clock: whether to stop proving pulses, because the chain has enough.</summary>
sealed record PausePulses(bool IsPaused);

/// <summary>On the event stream: work that advances with each frame is waiting, so the chain must not be idle.
/// </summary>
sealed record FramesWanted;

/// <summary>To the sync actor: the chain has begun or ended the slow pace of <see cref="FramePace"/>.</summary>
sealed record PaceChanged(bool IsIdle);

/// <summary>To the round: a verified step of a seed, for this node's next frame.</summary>
sealed record SeedStepKnown(Request Step);

/// <summary>To finality: a valid checkpoint, or any valid frame of an open chain, on any branch.</summary>
sealed record FrameSeen(FrameNode Node);

/// <summary>To the master clock: load the pulses from this one on, or skip to it if it is ahead of the clock.</summary>
sealed record BeginMasters(MasterFrame Pulse);

/// <summary>The chain has been recovered from its journal. This message transfers ownership of the reel.</summary>
/// <param name="Begun">The installed snapshot, if the replay included one.</param>
sealed record ReelRecovered(TimeReel Reel, Frame? Unsent, ChainBegun? Begun);

/// <summary>To the reel: keep the head on the branch of the justified checkpoint. First sent when the votes have been
/// recovered.</summary>
/// <param name="Justified">The highest justified checkpoint.</param>
/// <param name="Final">The highest final checkpoint.</param>
sealed record AnchorHead(Checkpoint Justified, Checkpoint Final);

/// <summary>This frame is final. Delivered after all head changes that led to it.</summary>
sealed record FrameFinal(FrameNode Node);

/// <summary>To the chain: install this snapshot, replacing the current state.</summary>
/// <param name="Fork">Number of the common ancestor; null if the snapshot is assumed to descend from the head.</param>
sealed record InstallChainStart(ChainStart Start, ulong? Fork = null);

/// <summary>A snapshot was installed, so all of the chain's actors must restart and recover.</summary>
/// <param name="Requests">The pooled requests, which survive the restart.</param>
sealed record RestartChain(IReadOnlyList<Request> Requests);

/// <summary>To the coordinator: return these requests to the pool.</summary>
sealed record RequeueRequests(IReadOnlyList<Request> Requests);

/// <summary>To the chain: the frame that a recovery begins with. Answer: <see cref="RootRead"/>.</summary>
sealed record ReadRoot
{
    public static ReadRoot Instance { get; } = new();
}

/// <param name="Root">Null while that is frame 0.</param>
sealed record RootRead(FrameNode? Root);

/// <summary>The head changed, durably.</summary>
sealed record FollowHead(HeadChange Change, string PersistenceId, long SequenceNr) : IPromise;

/// <summary>The recovered state with which the chain's actors start.</summary>
/// <param name="Head">The head after recovery.</param>
/// <param name="Nodes">All frames of the reel, by selector.</param>
/// <param name="Unsent">This node's stored child of the head, possibly never sent.</param>
/// <param name="Begun">The installed snapshot, if the replay included one.</param>
sealed record ReelReady(
    FrameNode Head, IReadOnlyDictionary<Bytes32, FrameNode> Nodes, Frame? Unsent, ChainBegun? Begun);

/// <summary>Asks the master clock for its current pulses. Answer: <see cref="MasterAdvanced"/>.</summary>
sealed record GetPulseWindow
{
    public static GetPulseWindow Instance { get; } = new();
}

/// <summary>A valid frame joined the reel, on whatever branch.</summary>
sealed record NodeJoined(FrameNode Node);

/// <summary>To the chain: store this node's frame before it is sent. Answer: <see cref="ProposalStored"/>.</summary>
sealed record StoreProposal(Frame Frame);

/// <param name="Frame">The frame to publish. If the journal already has a proposal on that parent, it is that one: it
/// may have reached nobody, and a second would be equivocation.</param>
sealed record ProposalStored(Frame Frame, string PersistenceId, long SequenceNr) : IPromise;

/// <summary>A write barrier, which the chain passes on to the ledger and the scores. Each answers
/// <see cref="AllStored"/> once its earlier events are durable.</summary>
sealed record AwaitStored(IActorRef ReplyTo, ulong Number);

/// <summary>Answer of <see cref="AwaitStored"/>.</summary>
sealed record AllStored(ulong Number);

/// <summary>To the chain: frames of the head's branch. Answer: <see cref="BranchFrames"/> or <see cref="NotKept"/>.
/// </summary>
sealed record ReadFrames(ulong From, int Count, int BytesMax);

sealed record BranchFrames(IReadOnlyList<Frame> Frames);

/// <summary>All mesh reports that are available for inclusion in frames.</summary>
sealed record MeshReportsKnown(IReadOnlyList<MeshReport> Reports);

/// <summary>All votes and evidence that are available for inclusion in frames.</summary>
sealed record VotesKnown(IReadOnlyList<Vote> Votes, IReadOnlyList<Evidence> Breaches);

/// <summary>What a learner waits for before it votes and leads again.</summary>
sealed record LearnerWaits(string Reason);

/// <summary>All membership requests that are available for inclusion in frames.</summary>
sealed record MemberRequestsKnown(IReadOnlyList<MemberOp> Wishes);

/// <summary>To the work pool, from a peer by sync. Answer: <see cref="WorkReply"/>.</summary>
sealed record FindWork(Bytes32 BodyDigest);


/// <summary>A frame query. The reel answers it, or passes it to the chain for older frames.</summary>
/// <param name="Final">Frames up to this number are final.</param>
sealed record AnswerFrames(
    IActorRef ReplyTo, ulong? Number, ulong? Before, int Limit, bool IsList, ulong Final = 0)
{
    public bool WithBody { get; init; }
}
