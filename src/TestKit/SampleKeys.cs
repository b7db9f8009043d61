using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit;

/// <summary>The fixed key rings of an account with one node, before and after its first rotation.</summary>
static class SampleKeys
{
    public static KeyRing First => KeyRing.Of(SHA256.HashData("cluster"u8));

    static Bytes32 Node => new OpSigner(Seed).PublicKey;

    static byte[] Seed => SHA256.HashData("node"u8);

    public static KeyRing Open(KeyHistory history) => First.FollowStored(history, Node, Seed);

    public static KeyRing Rotate()
    {
        var (account, owner) = (new AccountKey(First.Newest.Span), new OwnerKey(SHA256.HashData("owner"u8)));
        var key = SHA256.HashData("epoch"u8);
        var certificate = KeyCertificate.Issue(
            owner, account.PublicKey, [account.Appoint(owner.PublicKey)], 1, new AccountKey(key).PublicKey);
        var order = SignedRotation.Create(
            certificate, owner.SealingKey, isCompromised: true, key, [Node], owner.Sign, Zeros);
        return Open(KeyHistory.Empty.With(First.RotationOf(order, Node, Seed, Zeros)!));
    }

    static byte[] Zeros(int count) => new byte[count];
}
