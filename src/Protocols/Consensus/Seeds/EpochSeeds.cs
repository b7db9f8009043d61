using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The randomness of an open chain at one state of a branch.</summary>
/// <param name="Recent">The seeds from the previous epoch to the one after the next, ascending. An epoch is absent if
/// its checkpoint became final too late, or its VDF was not finished when it began.</param>
/// <param name="ForLeaders">The seed of the newest epoch that has begun and has one; zero before the first.</param>
/// <param name="CheckpointMs">The timestamp of the newest checkpoint.</param>
sealed record EpochSeeds(ImmutableList<EpochSeed> Recent, Bytes32 ForLeaders, long CheckpointMs)
    : ICanonical<EpochSeeds>
{
    /// <summary>The first frame of an epoch gives the seed for this many epochs later.</summary>
    public const int EpochsAhead = (int)ValidatorTerms.LookbackEpochs;

    public static EpochSeeds None { get; } = new([], Bytes32.Zero, 0);

    /// <summary>The seed whose next step a frame may include. Seeds are computed in order.</summary>
    public EpochSeed? Due => Recent.Find(static seed => !seed.IsRevealed && !seed.AwaitsFinality);

    /// <summary>Null if the epoch has no seed, or not yet.</summary>
    public Bytes32? Of(ulong epoch) => Recent.Find(seed => seed.Epoch == epoch && seed.IsRevealed)?.Value;

    /// <summary>The oldest seed whose checkpoint follows this frame; null until there is one.</summary>
    public Bytes32? FirstAfter(ulong frame) => Recent.Find(seed => seed.Checkpoint > frame && seed.IsRevealed)?.Value;

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteList(writer, Recent);
        writer.B32(ForLeaders);
        writer.I64(CheckpointMs);
    }

    public static EpochSeeds Read(ref CanonicalReader reader) => new(
        [.. Canonical.ReadList<EpochSeed>(ref reader, EpochsAhead + 2, EpochSeed.BytesExact)], reader.B32(),
        reader.I64());
}
