using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The Ed25519 key that signs for an account in one key epoch. It is derived from that epoch's cluster key
/// alone, so every member has it, and it survives a restore.</summary>
sealed class AccountKey
{
    readonly byte[] _seed;

    public AccountKey(ReadOnlySpan<byte> clusterKey, SignatureScheme? signatures = null)
    {
        _seed = SeedOf(clusterKey);
        PublicKey = new Bytes32(Ed25519.PublicKeyFromSeed(_seed));
        Signatures = signatures ?? SignatureScheme.Ed25519;
    }

    public Bytes32 PublicKey { get; }

    public SignatureScheme Signatures { get; }

    public static byte[] SeedOf(ReadOnlySpan<byte> clusterKey)
    {
        var seed = new byte[Ed25519.SeedBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, clusterKey, seed, [], "qa/account/v1"u8);
        return seed;
    }

    /// <param name="digest">A <see cref="TaggedHash"/> of what is signed.</param>
    public byte[] Sign(Bytes32 digest) => Signatures.Sign(_seed, digest.ToArray());

    /// <summary>Requests to a chain always use Ed25519.</summary>
    public Request Sign(Request request) => request.Signed(_seed);

    /// <summary>Names the account's first owner. Only its first key can.</summary>
    public Appointment Appoint(Bytes32 owner)
        => new(owner, Ed25519.Sign(_seed, Appointment.Digest(PublicKey, owner).ToArray()));

    public override string ToString() => PublicKey.ToString();
}
