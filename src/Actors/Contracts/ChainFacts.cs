using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Contracts;

/// <summary>Event stream: the head changed, durably. Published once per change, in order; also for the changes that a
/// recovering node finds in its journal after <see cref="ChainRecovered"/>, never before.</summary>
/// <param name="Head">The new head.</param>
/// <param name="HeadSelector">Its selector.</param>
/// <param name="Undone">Selectors that left the head's branch, newest first.</param>
/// <param name="Applied">Frames that joined it, oldest first.</param>
sealed record HeadChanged(
    FrameHeader Head, Bytes32 HeadSelector, IReadOnlyList<Bytes32> Undone, IReadOnlyList<AppliedFrame> Applied);

/// <summary>A frame of the head's branch and what it did.</summary>
/// <param name="Header">Its header.</param>
/// <param name="Body">Its body.</param>
/// <param name="Selector">Its selector.</param>
/// <param name="MasterOutputY">y of the pulse it names.</param>
/// <param name="IsChallenge">Whether it challenges: it names a newer pulse than its parent does.</param>
/// <param name="ExecutedUpTo">Number of the newest ancestor whose requests are in the state this header describes.
/// </param>
/// <param name="Committed">Shard entries that the state of this header has and its parent's has not.</param>
sealed record AppliedFrame(
    FrameHeader Header, FrameBody Body, Bytes32 Selector, ReadOnlyMemory<byte> MasterOutputY, bool IsChallenge,
    ulong ExecutedUpTo, IReadOnlyList<ShardEntryCommitted> Committed);

/// <summary>A shard update was executed.</summary>
/// <param name="Entry">The shard's entry from now on.</param>
/// <param name="Cut">The batches it covers.</param>
/// <param name="BaseFrame">The frame at which it was made.</param>
/// <param name="Frame">The frame that included it.</param>
sealed record ShardEntryCommitted(
    ShardEntry Entry, IReadOnlyList<AuthorCut> Cut, ulong BaseFrame, ulong Frame);

/// <summary>Event stream: the chain has been recovered from its journal, with this head and these shard
/// entries.</summary>
sealed record ChainRecovered(
    FrameHeader Head, Bytes32 HeadSelector, IReadOnlyList<ShardEntryCommitted> Entries);

/// <summary>Event stream: the chain has stopped until the node is restarted. The node should shut down.</summary>
/// <param name="IsForked">The members finalized two branches, which a restart does not fix.</param>
sealed record ChainStopped(string Reason, bool IsForked = false)
{
    /// <summary>The network runs at a level that this program does not support.</summary>
    internal bool IsOutdated { get; init; }
}

/// <summary>Event stream: the result of a request whose frame was executed on the head's branch.</summary>
/// <param name="RequestHash">The request's hash.</param>
/// <param name="Frame">The frame that included it.</param>
/// <param name="Result">"Applied" or the reason why not.</param>
sealed record RequestExecuted(Bytes32 RequestHash, ulong Frame, string Result);

/// <summary>To /user/consensus: put this request into a frame. It is gossiped and kept until it is included or expires.
/// Answer: <see cref="RequestAccepted"/> or <see cref="RequestRefused"/>.</summary>
sealed record SubmitRequest(Request Request)
{
    /// <summary>The visitor whose budget pays for verifying a ticket; null for the signer's.</summary>
    internal PeerOrigin? From { get; init; }
}

sealed record RequestAccepted(Bytes32 RequestHash);

sealed record RequestRefused(Bytes32 RequestHash, string Reason)
{
    internal const string NoShards = "a chain with open consensus has no shards";
}

/// <summary>To /user/consensus: verify this work proof and add it to the pool.</summary>
sealed record SubmitWork(WorkProof Proof);

/// <summary>To /user/shards: answer this frame's challenge for a shard. Answer: <see cref="StorageProved"/> or
/// <see cref="StorageMissing"/>, within a slot.</summary>
/// <param name="Frame">The challenging frame.</param>
/// <param name="Selector">Its selector.</param>
/// <param name="MasterOutputY">y of the pulse it names, from chain level 4 followed by its selector.</param>
/// <param name="Entry">The committed entry that is challenged.</param>
/// <param name="Cut">The batches it covers.</param>
/// <param name="Prover">This node's consensus address.</param>
/// <param name="Filter">The chain.</param>
/// <param name="Steps">Chunks to open, at most k; the entry's leaf count bounds it.</param>
/// <param name="IndexSteps">Entries of the shard's index to open.</param>
sealed record ProveStorage(
    ulong Frame, Bytes32 Selector, ReadOnlyMemory<byte> MasterOutputY, ShardEntry Entry, IReadOnlyList<AuthorCut> Cut,
    Bytes32 Prover, Bytes32 Filter, int Steps, int IndexSteps = 0)
{
    /// <summary>The seed that selects the challenged chunks.</summary>
    public Bytes32 Seed() => StorageChallenge.SeedOf(MasterOutputY, Filter, Entry.ShardId, Prover);
}

/// <summary>Answer of a shard that holds what was asked.</summary>
/// <param name="Index">The index proof; empty where none was asked for.</param>
sealed record StorageProved(
    ulong Frame, Bytes32 ShardId, StorageBody Body, ReadOnlyMemory<byte> Index = default);

/// <summary>Answer of a shard that cannot prove; the challenge counts as missed.</summary>
sealed record StorageMissing(ulong Frame, Bytes32 ShardId, string Reason);
