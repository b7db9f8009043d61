using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>To /user/shards/blobs (also by way of /user/shards): store a blob here and at the other replicas. Answer:
/// <see cref="BlobKept"/> once a majority holds it durably, or <see cref="ShardFailed"/>.</summary>
/// <remarks>Handled by <see cref="BlobManager.StoreAsync"/>.</remarks>
sealed record StoreBlob(Bytes32 Hash, ReadOnlyMemory<byte> Data) : IShardRequest<BlobKept>
{
    /// <summary>The pooled buffer of Data, shared with transfers that continue after the answer.</summary>
    public LentBytes? Lent { get; init; }

    /// <summary>The chunk tree of Data, if the sender computed it together with the hash.</summary>
    public PrunedTree? Tree { get; init; }

    /// <summary>A small blob may be only staged here. The batch that names it then replicates it and makes it durable.
    /// </summary>
    public bool MayStage { get; init; }
}

sealed record BlobKept(Bytes32 Hash) : IStoreReply;

/// <summary>Reads a blob, with read repair from another replica if it is missing or damaged.</summary>
sealed record ReadBlob(Bytes32 Hash) : IShardRequest<BlobBytes>
{
    /// <summary>A destination of exactly the blob's length; null to allocate one.</summary>
    public Memory<byte>? Into { get; init; }

    /// <summary>A local copy or a stripe is read without checking the blob's hash. The caller must authenticate the
    /// bytes, and repeat the request without this flag if that fails.</summary>
    public bool SkipsHash { get; init; }
}

sealed record BlobBytes(Bytes32 Hash, ReadOnlyMemory<byte> Data);

/// <summary>Which of these are neither here nor listed as missing. Answer: <see cref="BlobsMissing"/>.</summary>
sealed record FindMissing(IReadOnlyList<Bytes32> Hashes);

sealed record BlobsMissing(IReadOnlyList<Bytes32> Hashes);

/// <summary>Get what is missing of these from other replicas, <paramref name="Peer"/> first. Answer:
/// <see cref="BlobsFetched"/>.</summary>
sealed record FetchBlobs(IReadOnlyList<Bytes32> Hashes, Bytes32 Peer);

/// <param name="All">Each is stored, removed, striped, or listed as missing because the peer lacks it too.</param>
/// <param name="HasMore">The copy is making progress: ask again.</param>
sealed record BlobsFetched(bool All, bool HasMore = false);

/// <summary>Hand these over to a replica. Answer: <see cref="BlobsPushed"/>.</summary>
sealed record PushBlobs(IReadOnlyList<Bytes32> Hashes, Bytes32 Peer);

sealed record BlobsPushed(Bytes32 Peer, bool All);

/// <summary>To /user/shards, and from it to each shard: does anything here need these blobs? Answer:
/// <see cref="BlobStandings"/>, or <see cref="ShardFailed"/> when not all shards run.</summary>
sealed record FindStandings(IReadOnlyList<Bytes32> Hashes);

/// <param name="Items">In the order of the question.</param>
/// <param name="Begun">When the first op that is known here was written; null without any.</param>
sealed record BlobStandings(IReadOnlyList<BlobStanding> Items, Instant? Begun);

/// <summary>From a shard through the region to the sweeper: it no longer needs these blobs.</summary>
sealed record BlobsReleased(IReadOnlyList<Bytes32> Hashes);

/// <summary>To /user/shards/sweeper (also by way of /user/shards): look through all stored blobs soon.</summary>
sealed class SweepSoon
{
    public static readonly SweepSoon Instance = new();
}

/// <summary>To /user/shards/blobs, or through /user/shards: asks for the disk space.</summary>
sealed record GetDiskSpace : IShardRequest<Storage.Ports.DiskSpace>;

/// <summary>A question to /user/shards/blobs that /user/shards forwards.</summary>
abstract record BlobQuery;

/// <summary>Answer: <see cref="MissingBlockCount"/>, or <see cref="ShardFailed"/> until the blocks on the disk have
/// been compared with the shards after a start.</summary>
/// <param name="Among">Who must deny having a block before it counts as lost; null for all members and guests.</param>
sealed record CountMissingBlocks(IReadOnlyList<Bytes32>? Among = null) : BlobQuery;

/// <param name="Missing">Referenced blocks that are not here and that another node may still have.</param>
sealed record MissingBlockCount(int Missing, int Lost);

/// <summary>Answer: <see cref="BlockHealth"/>.</summary>
sealed record GetBlockHealth : BlobQuery;

/// <summary>Verifies the local copies and repairs the bad ones.</summary>
sealed record CheckBlobs(IReadOnlyList<Bytes32> Hashes) : BlobQuery, IShardRequest<BlobsChecked>;

/// <param name="Missing">Not repaired yet; another node may have them.</param>
sealed record BlobsChecked(
    IReadOnlyList<Bytes32> Repaired, IReadOnlyList<Bytes32> Missing, IReadOnlyList<Bytes32> Lost)
{
    /// <summary>Not checked, because they are not here and may be striped.</summary>
    public IReadOnlyList<Bytes32> Striped { get; init; } = [];
}

/// <summary>Asks each member which of these it has.</summary>
sealed record LocateBlobs(IReadOnlyList<Bytes32> Hashes) : BlobQuery, IShardRequest<BlobsLocated>;

/// <param name="Holders">Consensus addresses, by the blob's hash.</param>
sealed record BlobsLocated(ILookup<Bytes32, Bytes32> Holders, StripesLocated? Striped = null);

/// <summary>From the blob manager through the region to every shard: all blocks that no active member has.</summary>
sealed record BlobsUnheld(IReadOnlyList<Bytes32> Hashes);

/// <summary>To the blob manager: referenced blocks that seem to be missing or damaged here.</summary>
sealed record BlobsSuspected(IReadOnlyList<Bytes32> Hashes);
