using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>The master clock went on, durably.</summary>
sealed record MasterAdvanced(MasterLine Line);

/// <summary>A pulse or pulses arrived far ahead of what is known.</summary>
sealed record MasterGap(ulong Number);

/// <summary>To the master clock: pulses for a peer. Answer: <see cref="MastersReply"/> or <see cref="NotKept"/>.
/// </summary>
sealed record ReadMasters(ulong From, int Count);

/// <summary>To the master clock: no frame will need a pulse before this one any more.</summary>
sealed record ForgetMasters(ulong Before);

/// <summary>To the master clock and to sync: where the past begins that this node keeps.</summary>
/// <param name="Frame">The oldest frame; frame 0 is always known.</param>
/// <param name="Pulse">The pulse that it names.</param>
sealed record PastKept(ulong Frame, ulong Pulse);

/// <summary>To the master clock: who proves pulses from now on.</summary>
sealed record ProvePulses(ProverRing Ring);

/// <summary>To the master clock: have this pulse and those behind it at hand; if it is a newer one, go on from there.
/// </summary>
sealed record BeginMasters(MasterFrame Pulse);

/// <summary>The chain's journal was read. The reel changes owner with this message.</summary>
/// <param name="Begun">What the chain began with, as long as its recovery does.</param>
sealed record ReelRecovered(TimeReel Reel, Frame? Unsent, ChainBegun? Begun);

/// <summary>To the reel, first when the votes were read: the head does not leave the branch of a justified checkpoint.
/// </summary>
/// <param name="Justified">The highest one.</param>
/// <param name="Final">The highest one that is final.</param>
sealed record HoldHead(Checkpoint Justified, Checkpoint Final);

/// <summary>To the ledger, behind all changes of the head that led there: no reorg can undo this frame any more.
/// </summary>
sealed record FrameFinal(FrameNode Node);

/// <summary>To the chain: go on from here, whatever there was before.</summary>
/// <param name="Fork">The newest frame that this node's branch shares with that one; null where all of it is taken to
/// be on it.</param>
sealed record BeginAnew(ChainStart Start, ulong? Fork = null);

/// <summary>The journal of the chain begins anew: all its actors must recover.</summary>
/// <param name="Requests">Those that wait for a frame.</param>
sealed record RestartChain(IReadOnlyList<Request> Requests);

/// <summary>To the coordinator: these wait for a frame again, as far as one can still include them.</summary>
sealed record RequestsLeft(IReadOnlyList<Request> Requests);

/// <summary>To the chain: the frame that a recovery begins with. Answer: <see cref="RootRead"/>.</summary>
sealed record ReadRoot
{
    public static ReadRoot Instance { get; } = new();
}

/// <param name="Root">Null while that is frame 0.</param>
sealed record RootRead(FrameNode? Root);

/// <summary>The head changed, durably.</summary>
sealed record FollowHead(HeadChange Change, string PersistenceId, long SequenceNr) : IPromise;

/// <summary>What the chain's actors begin with.</summary>
/// <param name="Head">The head after recovery.</param>
/// <param name="Nodes">All frames of the reel, by selector.</param>
/// <param name="Unsent">An own frame on the head that may not have been sent.</param>
/// <param name="Begun">What the chain began with, as long as its recovery does.</param>
sealed record ReelReady(
    FrameNode Head, IReadOnlyDictionary<Bytes32, FrameNode> Nodes, Frame? Unsent, ChainBegun? Begun);

/// <summary>To the master clock: tell the line as it is.</summary>
sealed record GetMasterLine
{
    public static GetMasterLine Instance { get; } = new();
}

/// <summary>A valid frame joined the reel, on whatever branch.</summary>
sealed record NodeJoined(FrameNode Node);

/// <summary>To the chain: store this own frame before it is sent. Answer: <see cref="ProposalStored"/>.</summary>
sealed record StoreProposal(Frame Frame);

/// <param name="Frame">The one to be sent. Where an own frame on that parent is in the journal already it is that one:
/// it may have reached nobody, and there must never be two.</param>
sealed record ProposalStored(Frame Frame, string PersistenceId, long SequenceNr) : IPromise;

/// <summary>To the chain, which hands it on to those whose journals follow its own: tell when all that came before is
/// stored. Answer of each: <see cref="AllStored"/>.</summary>
sealed record AwaitStored(IActorRef ReplyTo, ulong Number);

/// <summary>Answer of <see cref="AwaitStored"/>.</summary>
sealed record AllStored(ulong Number);

/// <summary>To the chain: frames of the head's branch. Answer: <see cref="BranchFrames"/> or <see cref="NotKept"/>.
/// </summary>
sealed record ReadFrames(ulong From, int Count, int BytesMax);

sealed record BranchFrames(IReadOnlyList<Frame> Frames);

/// <summary>The mesh reports that frames may include, all of them.</summary>
sealed record MeshReportsKnown(IReadOnlyList<MeshReport> Reports);

/// <summary>The votes that frames may include, and the breaches that were proved; all of them.</summary>
sealed record VotesKnown(IReadOnlyList<Vote> Votes, IReadOnlyList<Evidence> Breaches);

/// <summary>What a learner waits for before it votes and leads again.</summary>
sealed record LearnerWaits(string Reason);

/// <summary>What members ask for, all of it.</summary>
sealed record WishesKnown(IReadOnlyList<MemberOp> Wishes);

/// <summary>To the work pool, from a peer by sync. Answer: <see cref="WorkReply"/>.</summary>
sealed record FindWork(Bytes32 BodyDigest);


/// <summary>Frames for a query, with the reel's knowledge.</summary>
/// <param name="Final">Frames up to this number are final.</param>
sealed record AnswerFrames(
    IActorRef ReplyTo, ulong? Number, ulong? Before, int Limit, bool IsList, ulong Final = 0);
