using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A piece list with the manifest that describes it. Immutable, and cheap to keep.</summary>
/// <param name="Manifest">Null until the first amendment.</param>
sealed record Deal(DealManifest? Manifest, PieceList Pieces)
{
    /// <summary>What a new or wiped holder has.</summary>
    public static Deal None { get; } = new(null, PieceList.Empty);

    /// <summary>At a member: the epoch of the key that signed the manifest.</summary>
    public int KeyEpoch { get; init; }

    public ulong Revision => Manifest?.Revision ?? 0;

    /// <summary>Identifies this revision and its history; zero for <see cref="None"/>.</summary>
    public Bytes32 Digest() => Manifest?.Digest() ?? default;

    /// <summary>The next revision.</summary>
    /// <param name="newId">The deal's id if this is its first amendment.</param>
    public Deal Amend(PieceChanges changes, HolderCredential parties, Bytes32 newId)
    {
        var pieces = Pieces.With(changes);
        return new Deal(new DealManifest(Manifest?.Id ?? newId, parties.Account, parties.Holder, parties.Epoch,
            Revision + 1, Digest(), pieces.Root, pieces.Count, pieces.Chunks, pieces.Bytes), pieces);
    }
}
