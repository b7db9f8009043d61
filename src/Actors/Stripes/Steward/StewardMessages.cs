using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>To /user/storage/steward of any member: stripe the blocks that are unstriped now. Answer:
/// <see cref="BlocksStriped"/> or <see cref="StorageRefused"/>.</summary>
sealed record StripeBlocksNow;

/// <param name="BytesLeft">Blocks that found no holders or could not be read.</param>
sealed record BlocksStriped(long BytesLeft);

/// <summary>To /user/storage/steward of any member: stripe encrypted blocks that no atom names. They are kept as long
/// as a pin that was written before. Answer: <see cref="DataStriped"/> or <see cref="StorageRefused"/>.</summary>
[Secret]
sealed record StripeData(IReadOnlyList<ReadOnlyMemory<byte>> SealedBlocks);

/// <summary>To /user/storage/steward of any member: stripe these blocks even if that takes a narrower code. Answer:
/// <see cref="DataStriped"/> with the stripes that found room, or <see cref="StorageRefused"/>.</summary>
sealed record StripeNarrowly(IReadOnlyList<BlobRef> Blocks);

sealed record DataStriped(IReadOnlyList<Stripe> Stripes);

/// <summary>To /user/storage/steward of any member: continue with the members' data, unless they are superseded.
/// Answer: <see cref="Akka.Done"/> or <see cref="StorageRefused"/>.</summary>
sealed record LiftFence;

/// <summary>From the steward through its parent to the recovery actor.</summary>
/// <param name="PinsHoldSpace">Newer recovery points would let deleted data be freed, or replace a broken one.
/// </param>
sealed record StewardRoundEnded(bool IsSteward, bool PinsHoldSpace,
    IReadOnlyList<(HolderRecord Record, bool IsReachable)> Holders);

/// <summary>To the steward after each election: whether this member won.</summary>
sealed record StewardElected(bool IsThisMember);
