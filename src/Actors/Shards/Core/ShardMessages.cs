using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards: the current membership, as Ed25519 keys.</summary>
/// <param name="PublicKeys">The active members. Each holds a replica, and a majority of them is a quorum.</param>
/// <param name="Guests">Nodes that are joining, leaving or absent. They may read and write.</param>
/// <param name="Former">Former members, whose batches remain valid.</param>
sealed record SetMembers(
    IReadOnlyList<Bytes32> PublicKeys, IReadOnlyList<Bytes32> Guests, IReadOnlyList<Bytes32> Former)
{
    public SetMembers(IReadOnlyList<Bytes32> publicKeys) : this(publicKeys, [], [])
    {
    }

    /// <summary>Compares the three lists by value.</summary>
    public bool IsLike(SetMembers other) => PublicKeys.SequenceEqual(other.PublicKeys)
        && Guests.SequenceEqual(other.Guests) && Former.SequenceEqual(other.Former);
}

/// <summary>A request to /user/shards, which answers with a <typeparamref name="TReply"/>, a <see cref="ShardFailed"/>
/// or a <see cref="ShardRedirect"/>. See <see cref="ShardClient"/>.</summary>
interface IShardRequest<TReply>
    where TReply : notnull;

/// <summary>A shard's decision on a <see cref="WriteOps"/>.</summary>
interface IWriteReply;

/// <summary>The result of a <see cref="StoreBlob"/>.</summary>
interface IStoreReply;

/// <summary>The result of a <see cref="SyncUnlessLagging"/>.</summary>
interface ISyncReply;

/// <summary>Why a shard could not do what it was asked.</summary>
enum ShardFault
{
    NoQuorum,
    Busy,
    DiskFull,
    Integrity,
    TooLarge,
    ReadOnly,
}

sealed record ShardFailed(ShardFault Fault, string Reason) : IStoreReply
{
    /// <inheritdoc cref="FilesFailed.AwaitsRoom"/>
    public static readonly ShardFailed AwaitsRoom = new(ShardFault.Busy, FilesFailed.AwaitsRoom.Message);

    /// <summary>The block was not read, but may be intact. The fault is <see cref="ShardFault.Busy"/> if it is striped,
    /// and <see cref="ShardFault.Integrity"/> otherwise.</summary>
    public bool IsInDoubt { get; init; }
}

/// <summary>To /user/shards: timestamp, sign, journal and replicate these ops. Their blobs must be stored. Answer:
/// <see cref="Written"/> after a majority has journalled them, <see cref="ShardFailed"/> or
/// <see cref="ShardRedirect"/>. The ops get timestamps above After and up to Limit; if it is too late for that,
/// <see cref="RangePassed"/>.</summary>
/// <param name="Expires">From this monotonic time on the ops must not overwrite anything; see
/// <see cref="WriteExpired"/>. Between machines it is the time that is left.</param>
/// <remarks>Handled by <see cref="QuorumReadCoordinator.Write"/> and then <see cref="ShardActor.Write"/>.</remarks>
sealed record WriteOps(uint Shard, IReadOnlyList<OpBody> Ops, IReadOnlyList<BlobRef> Blobs, ulong After = 0,
    ulong Limit = ulong.MaxValue, TimeSpan? Expires = null) : IShardRequest<IWriteReply>;

/// <summary>To /user/shards: a write that a read-only member makes too.</summary>
sealed record WriteDespiteFence(WriteOps Write) : IShardRequest<IWriteReply>;

/// <summary>Nothing was written, because the ops came too late to remove an atom or replace a value.</summary>
sealed record WriteExpired : IWriteReply;

/// <summary>Nothing was written, because the shard's hybrid clock has reached this value.</summary>
sealed record RangePassed(ulong Hlc) : IWriteReply;

sealed record Written(uint Shard, ulong Sequence) : IWriteReply;

/// <summary>A redirect after resharding: nothing was done, so retry with this placement.</summary>
sealed record ShardRedirect(ShardPlacement Placement);

/// <summary>To /user/shards: do a quorum read and catch up. Answer: <see cref="ShardsSynced"/> or
/// <see cref="ShardFailed"/>. On success this node holds everything that a majority had journalled before the
/// request.</summary>
/// <remarks>Handled by <see cref="QuorumReadCoordinator.Ask"/>.</remarks>
sealed record SyncShards : IShardRequest<ShardsSynced>;

sealed record ShardsSynced : ISyncReply;

/// <summary>Like <see cref="SyncShards"/>, but a long catch-up is answered with <see cref="ShardsLag"/>.</summary>
/// <param name="KnowsOfLag">The sender itself is behind, and gets that answer at once.</param>
sealed record SyncUnlessLagging(bool KnowsOfLag = false) : IShardRequest<ISyncReply>;

/// <param name="Others">The other members, the nearest first.</param>
sealed record ShardsLag(IReadOnlyList<Bytes32> Others) : ISyncReply;

/// <summary>To /user/shards: send a request to another member.</summary>
sealed record AskReplica(Bytes32 Member, HgRequest Request, TimeSpan Within) : IShardRequest<HgReply>;

/// <summary>On the event stream, for the object store: a member has forwarded a read.</summary>
/// <param name="ReplyTo">The stream that waits for a SendResponse.</param>
sealed record ReadForwarded(ForwardRead Request, IActorRef ReplyTo);

/// <summary>To /user/shards: send all atoms, then every change, as <see cref="AtomsChanged"/>.</summary>
/// <param name="Subscriber">The receiving actor.</param>
/// <param name="WithStatements">Whether it wants facts of statements too, of which there may be millions.</param>
sealed record SubscribeAtoms(IActorRef Subscriber, bool WithStatements = false)
{
    /// <summary>By shard: where its logs ended when the subscriber last committed its index.</summary>
    public IReadOnlyDictionary<uint, IReadOnlyList<LogEnd>>? Marks { get; init; }
}

/// <summary>From a shard to its region: the subscriber has been sent the initial atoms.</summary>
sealed record InitialAtomsSent(uint Shard, IActorRef Subscriber);

/// <param name="Shard">The sending shard.</param>
/// <param name="Facts">Atoms that changed.</param>
/// <param name="Atoms">The shard's current map on the last page of an update; otherwise null.</param>
sealed record AtomsChanged(uint Shard, IEnumerable<AtomFact> Facts, AtomMap? Atoms)
{
    /// <summary>The page's number in the listing of all atoms that begins a subscription; null for a change.</summary>
    public int? Page { get; init; }

    /// <summary>In a listing: the changes since the subscriber's mark, if the shard can tell them.</summary>
    public ShardDelta? Delta { get; init; }

    /// <summary>Where the logs end once the update is complete; null from a shard on another machine.</summary>
    public IReadOnlyList<LogEnd>? Ends { get; init; }

    /// <summary>The shard has flushed, and after a restart may not know the changes since an earlier mark.</summary>
    public bool IsFlushed { get; init; }

    /// <summary>One of many pages that announce an installed snapshot.</summary>
    public bool IsOfLargeSnapshot { get; init; }

    /// <summary>Purged atoms, which were already not alive.</summary>
    public IEnumerable<AtomKey> Gone { get; init; } = [];
}

/// <summary>To /user/shards: which members hold these atoms of a shard. Answer: <see cref="AtomHolders"/>, same order.
/// </summary>
sealed record FindHolders(uint Shard, IReadOnlyList<AtomKey> Keys) : IShardRequest<AtomHolders>;

sealed record AtomHolders(uint Shard, IReadOnlyList<IReadOnlyList<Bytes32>> Holders);

// Between the region and its shards.

/// <summary>A replica's request, already decoded. Sender is the stream that waits for a SendResponse.</summary>
sealed record RemoteRequest(Bytes32 From, HgRequest Request)
{
    /// <summary>The pooled buffer of a received blob, which the receiver returns.</summary>
    public LentBytes? Lent { get; init; }
}

/// <summary>From a shard to its region, before it acknowledges a batch: its new log ends.</summary>
sealed record ShardStatus(uint Shard, LogTips Tips);

/// <summary>From a shard to its region: its journal is read.</summary>
sealed record ShardRecovered(uint Shard, LogTips Tips);

/// <summary>From a shard to its region: a snapshot has replaced batches, possibly by those of another branch.</summary>
sealed record SnapshotAdopted;

/// <param name="View">The peer's <see cref="QuorumView"/>.</param>
sealed record PeerVersions(Bytes32 Peer, LogTips Tips, ulong View);

sealed record PeerUp(Bytes32 Peer);

/// <param name="Ends">Of the logs of a quorum. The shard must have these very batches, not another branch.</param>
sealed record CatchUp(long Round, IReadOnlyList<LogEnd> Ends, TimeSpan Within);

/// <summary>Like <see cref="CatchUp"/>, but <see cref="CaughtUp"/> goes to the sender, also from another machine.
/// </summary>
sealed record VerifyLogs(IReadOnlyList<LogEnd> Ends, TimeSpan Within);

sealed record CaughtUp(long Round, uint Shard, bool Reached);

/// <summary>An edge of <paramref name="Watcher"/> has this atom of another shard as a member.</summary>
sealed record WatchAtom(AtomKey Key, uint Watcher);

/// <summary>A shard has restarted and lost its watchers, which must register again.</summary>
sealed record WatchAgain(uint Shard);

sealed record AtomVisibility(AtomKey Key, bool Visible, uint Watcher);

/// <summary>The chain's head is this frame now.</summary>
/// <param name="IsClosing">The chain is waiting for the shard's last entry before resharding.</param>
sealed record FrameReached(ulong Frame, bool IsClosing = false);

/// <summary>The chain's newest entry of the shard; null when its branch has none.</summary>
/// <param name="Entry">What the members signed.</param>
/// <param name="Frame">The frame that has it.</param>
sealed record EntryCommitted(EntryProposal? Entry, ulong Frame)
{
    public VersionVector Cut => Entry?.Cut ?? VersionVector.Empty;
}

sealed record GetShardInfo;

sealed record GetAtoms(string TypePrefix, int Limit);

/// <summary>To a shard. Answer: an <see cref="AtomList"/> of those that are still alive.</summary>
sealed record DescribeAtoms(IReadOnlyList<AtomKey> Keys);

/// <summary>To a shard that receives no new requests: stop when the pending ones have finished.</summary>
sealed record LeaveShard;
