using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What a member shows to holders and markets in one key epoch.</summary>
/// <param name="All">By key epoch.</param>
sealed record AccountKeys(IReadOnlyList<AccountKey> All)
{
    /// <summary>The first public key, by which holders and markets know the account for good.</summary>
    public Bytes32 Account => All[0].PublicKey;

    public int KeyEpoch => All.Count - 1;

    public AccountKey Current => All[^1];

    public SignatureScheme Signatures => Current.Signatures;

    /// <summary>That of the current key; null until the first rotation.</summary>
    public KeyCertificate? Certificate { get; init; }

    /// <summary>The key ring, sealed to the owner; empty until the first rotation.</summary>
    public ReadOnlyMemory<byte> Sealed { get; init; }

    /// <summary>Node keys.</summary>
    public IReadOnlyList<Bytes32> Revoked { get; init; } = [];

    /// <summary>The key that a chain with this escrow accepts; null if it is none of these.</summary>
    public AccountKey? SignerAt(Escrow escrow)
        => escrow.Certificate is { } known ? All.FirstOrDefault(key => key.PublicKey == known.Signer) : All[0];

    /// <summary>Whether the current key has set a higher account epoch on a chain.</summary>
    public bool IsSuperseded(Escrow escrow, uint accountEpoch)
        => escrow.Epoch > accountEpoch && escrow.Certificate == Certificate;

    /// <summary>The request by which a chain with this escrow learns the current key; null if it needs or can take
    /// none.</summary>
    public ReplaceKey? ReplacementAt(Escrow escrow, uint accountEpoch)
        => (escrow.DealCount > 0 || escrow.Balance > 0) && Certificate?.Follows(escrow.Certificate) == true
            ? new ReplaceKey(Certificate, accountEpoch) : null;
}
