using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms;

/// <summary>An X25519 key pair. The private key is never printed, and is wiped on disposal.</summary>
sealed class AgreementKey : IDisposable
{
    readonly byte[] _secret;
    Bytes32? _public;

    AgreementKey(byte[] secret) => _secret = secret;

    public Bytes32 Public => _public ??= new Bytes32(X25519.PublicKey(_secret));

    public static AgreementKey Create(Entropy entropy) => new(entropy(X25519.KeyBytes));

    internal static AgreementKey OfSigningSeed(ReadOnlySpan<byte> seed) => new(Ed25519.ToX25519SecretKey(seed));

    public static AgreementKey Read(ref CanonicalReader reader) => new(reader.Raw(X25519.KeyBytes).ToArray());

    public void Write(CanonicalWriter writer) => writer.Raw(_secret);

    /// <summary>False for a small-order key or a non-canonical encoding, which would allow a handshake
    /// replay.</summary>
    public bool TryAgree(Bytes32 other, Span<byte> shared)
    {
        Span<byte> key = stackalloc byte[X25519.KeyBytes];
        other.CopyTo(key);
        // The little-endian value must be below 2^255 - 19.
        var isReduced = key[31] < 0x7f
            || key[31] == 0x7f && (key[1..31].ContainsAnyExcept((byte)0xff) || key[0] < 0xed);
        return isReduced && X25519.TryAgree(_secret, key, shared);
    }

    public AgreementKey Copy() => new([.. _secret]);

    public void Dispose() => CryptographicOperations.ZeroMemory(_secret);

    public override string ToString() => "secret(32)";
}
