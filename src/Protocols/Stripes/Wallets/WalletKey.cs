using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A key that spends money on a market, and the ways in which 24 words lead to one.</summary>
/// <param name="Owner">The public key whose address has the money.</param>
/// <param name="Seed">That of the signing key.</param>
sealed record WalletKey(Bytes32 Owner, ReadOnlyMemory<byte> Seed)
{
    public Bytes32 Signer => PublicKeyOf(Seed.Span);

    /// <summary>Whether the seed is derived from an account's words, rather than being what the words encode.</summary>
    public bool IsOfAccount { get; init; }

    /// <summary>Lets the signer replace the members' key on the market; null unless an owner's words gave it.</summary>
    public KeyCertificate? Certificate { get; init; }

    /// <summary>For the words of a wallet or holder.</summary>
    public static WalletKey Own(ReadOnlySpan<byte> phrase) => new(PublicKeyOf(phrase), phrase.ToArray());

    /// <summary>For the words of an account without an owner.</summary>
    public static WalletKey OfAccount(ReadOnlySpan<byte> phrase)
        => Own(AccountKey.SeedOf(phrase)) with { IsOfAccount = true };

    /// <summary>For an owner's words. They do not give the members' key, so they certify one that they do give.
    /// Experimental.</summary>
    /// <param name="known">The account's newest certificate on the market, which names this owner.</param>
    public static WalletKey OfOwner(ReadOnlySpan<byte> phrase, KeyCertificate known)
    {
        var hasTakenOver = PublicKeyOf(SeedOf(phrase, known.KeyEpoch)) == known.Signer;
        var seed = SeedOf(phrase, hasTakenOver ? known.KeyEpoch : known.KeyEpoch + 1);
        return new WalletKey(known.Account, seed)
        {
            IsOfAccount = true,
            Certificate = hasTakenOver ? known : KeyCertificate.Issue(
                new OwnerKey(phrase), known.Account, known.Owners, known.KeyEpoch + 1, PublicKeyOf(seed)),
        };
    }

    /// <summary>Whether a market with this escrow of the owner takes its signature.</summary>
    public bool SignsFor(Escrow escrow) => (escrow.Certificate?.Signer ?? Owner) == Signer;

    /// <summary>The request after which it does; null if none is needed, or none would be accepted.</summary>
    public ReplaceKey? TakeOver(Escrow escrow)
        => Certificate?.Follows(escrow.Certificate) == true ? new ReplaceKey(Certificate, escrow.Epoch) : null;

    public Request Sign(Request request) => (request with { PublicKey = Signer }).Signed(Seed);

    public override string ToString() => Owner.ToString();

    static Bytes32 PublicKeyOf(ReadOnlySpan<byte> seed) => new(Ed25519.PublicKeyFromSeed(seed));

    /// <summary>A market accepts each signer only once, so each key epoch has its own.</summary>
    static byte[] SeedOf(ReadOnlySpan<byte> phrase, uint keyEpoch)
        => Kdf.Derive(phrase, Fields.Join(writer => writer.U32(keyEpoch)), "qa/wallet/signer/v1\0"u8);
}
