using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The key ring in a box that only the owner's words open. Every holder keeps one beside the headers, which
/// makes a recovery point a hybrid encryption to the owner's public key.</summary>
static class SealedKeys
{
    /// <summary>Gives the keys for holders and markets, and derives them again when the ring changes.</summary>
    public static Func<AccountKeys> Follow(Func<KeyRing> ring, SignatureScheme signatures, Entropy random)
    {
        Tuple<KeyRing, AccountKeys>? last = null;
        return () => ring() is var now && last is var (known, keys) && known == now ? keys
            : (last = Tuple.Create(now, KeysOf(now, signatures, random))).Item2;
    }

    /// <returns>Nothing for an account without an owner.</returns>
    public static byte[] BoxOf(KeyRing ring, Entropy random)
        => ring.History.LastRotation is { } last ? Seal.To(last.OwnerSealingKey, ring.Export(), random) ?? [] : [];

    /// <returns>Null unless this owner has certified the ring's newest key. Anyone can seal a box.</returns>
    public static KeyRing? Open(OwnerKey owner, ReadOnlySpan<byte> box)
    {
        using var key = AgreementKey.Create(_ => owner.SealingSecret.ToArray());
        return Seal.Open(key, box) is { } plain && KeyRing.Import(plain) is { History.LastRotation: { } last } ring
            && last.Certificate.Owner == owner.PublicKey && last.IsSigned && last.Epoch == ring.Epoch
            && last.Certificate.Signer == new AccountKey(ring.Newest.Span).PublicKey ? ring : null;
    }

    static AccountKeys KeysOf(KeyRing ring, SignatureScheme signatures, Entropy random)
        => new([.. ring.All.Select(key => new AccountKey(key.Span, signatures))])
        {
            Certificate = ring.History.LastRotation?.Certificate,
            Sealed = BoxOf(ring, random),
            Revoked = [.. ring.History.Changes.OfType<KeyChange.Revocation>().Select(static one => one.Node)
                .TakeLast(HolderRequest.RevokedMax)],
        };
}
