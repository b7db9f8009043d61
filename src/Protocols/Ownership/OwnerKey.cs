using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ownership;

/// <summary>The keys of the owner's 24 words. They exist only in the command that has read the words.</summary>
sealed class OwnerKey
{
    readonly byte[] _seed, _sealingSecret;

    /// <param name="phrase">The 32 bytes that the words encode.</param>
    public OwnerKey(ReadOnlySpan<byte> phrase)
    {
        (_seed, _sealingSecret) = (Derive(phrase, "qa/owner/sign/v1"u8), Derive(phrase, "qa/owner/seal/v1"u8));
        PublicKey = new Bytes32(Ed25519.PublicKeyFromSeed(_seed));
        SealingKey = new Bytes32(X25519.PublicKey(_sealingSecret));
    }

    /// <summary>The Ed25519 key that signs rotations.</summary>
    public Bytes32 PublicKey { get; }

    /// <summary>The X25519 key to which the keys of recovery points are sealed.</summary>
    public Bytes32 SealingKey { get; }

    public ReadOnlySpan<byte> SealingSecret => _sealingSecret;

    /// <param name="digest">A <see cref="TaggedHash"/> of what is signed.</param>
    public byte[] Sign(Bytes32 digest) => Ed25519.Sign(_seed, digest.ToArray());

    public override string ToString() => PublicKey.ToString();

    static byte[] Derive(ReadOnlySpan<byte> phrase, ReadOnlySpan<byte> purpose)
    {
        var key = new byte[Bytes32.Length];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, phrase, key, [], purpose);
        return key;
    }
}
