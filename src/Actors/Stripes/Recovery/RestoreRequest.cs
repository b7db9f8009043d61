using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Stripes;

/// <param name="Holders">At least one. These addresses are tried before the recorded ones.</param>
[Secret]
sealed record RestoreRequest(ReadOnlyMemory<byte> ClusterKey, IReadOnlyList<HolderAddress> Holders)
{
    /// <summary>Accept a recovery point that may not be the newest, or that has unreadable stripes.</summary>
    public bool Force { get; init; }

    /// <summary>Receives the bytes of metadata read so far, and their total.</summary>
    public Action<long, long>? Progress { get; init; }
}

/// <summary>What a restore found.</summary>
/// <param name="Account">The account number.</param>
/// <param name="Epoch">The account epoch from now on.</param>
/// <param name="DegradedStripes">Stripes that lack a piece, including the unreadable ones.</param>
/// <param name="Omitted">The first of the objects that the recovery point lacks.</param>
sealed record RestoreReport(
    string Account, uint Epoch, RecoveryPointView RecoveryPoint, long Stripes, long DegradedStripes,
    long UnreadableStripes, IReadOnlyList<string> MissingHolders, IReadOnlyList<string> Omitted);
