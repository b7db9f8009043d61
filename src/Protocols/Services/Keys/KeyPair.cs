using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>An asymmetric key, parsed from PKCS #8. The platform's library does the work, with its own
/// randomness.</summary>
sealed class KeyPair : IDisposable
{
    readonly KeySpec _spec;
    readonly byte[] _pkcs8;
    readonly AsymmetricAlgorithm? _key;

    public KeyPair(KeySpec spec, byte[] pkcs8)
    {
        (_spec, _pkcs8) = (spec, pkcs8);
        _key = spec.IsRsa ? RSA.Create() : spec.Curve is null ? null : ECDsa.Create();
        _key?.ImportPkcs8PrivateKey(pkcs8, out _);
    }

    /// <summary>SubjectPublicKeyInfo.</summary>
    public byte[] Public
        => _key?.ExportSubjectPublicKeyInfo() ?? [.. EdwardsPublic, .. Ed25519.PublicKeyFromSeed(Seed)];

    // The DER in front of an Ed25519 seed and public key, RFC 8410.
    static byte[] EdwardsPrivate => Convert.FromHexString("302e020100300506032b657004220420");

    static byte[] EdwardsPublic => Convert.FromHexString("302a300506032b6570032100");

    ReadOnlySpan<byte> Seed => _pkcs8.AsSpan(^Ed25519.SeedBytes);

    /// <summary>Generates a key as PKCS #8; for RSA that can take seconds.</summary>
    public static byte[] Make(KeySpec spec, Entropy entropy)
    {
        using AsymmetricAlgorithm? key = spec.IsRsa ? RSA.Create(spec.Bits)
            : spec.Curve is null ? null : ECDsa.Create(ECCurve.CreateFromValue(spec.Curve));
        return key?.ExportPkcs8PrivateKey() ?? [.. EdwardsPrivate, .. entropy(Ed25519.SeedBytes)];
    }

    /// <summary>The names of algorithms end with that of their hash.</summary>
    public static HashAlgorithmName HashOf(string algorithm) => new("SHA" + algorithm.Split('_')[^1]);

    public bool IsOf(byte[] pkcs8) => CryptographicOperations.FixedTimeEquals(pkcs8, _pkcs8);

    /// <param name="signed">The digest; for Ed25519 the message.</param>
    public byte[] Sign(string algorithm, byte[] signed) => _key switch
    {
        RSA rsa => rsa.SignHash(signed, HashOf(algorithm), PaddingOf(algorithm)),
        ECDsa curve => curve.SignHash(signed, DSASignatureFormat.Rfc3279DerSequence),
        _ => Ed25519.Sign(Seed, signed),
    };

    public bool Verify(string algorithm, byte[] signed, byte[] signature) => _key switch
    {
        // RFC 8017, 8.1.2 requires the length of the modulus. OpenSSL accepts a PSS signature without leading zeros.
        RSA rsa => signature.Length == _spec.Bits / 8
            && rsa.VerifyHash(signed, signature, HashOf(algorithm), PaddingOf(algorithm)),
        ECDsa curve => curve.VerifyHash(signed, signature, DSASignatureFormat.Rfc3279DerSequence),
        _ => Ed25519.Verify(Ed25519.PublicKeyFromSeed(Seed), signed, signature),
    };

    public byte[] Encrypt(string algorithm, byte[] plain)
    {
        var most = (_spec.Bits / 8) - 2 - (2 * CryptographicOperations.HashData(HashOf(algorithm), []).Length);
        return plain.Length > most ? throw Input.Wrong("Plaintext", $"at most {most} bytes for this key and algorithm")
            : ((RSA)_key!).Encrypt(plain, RSAEncryptionPadding.CreateOaep(HashOf(algorithm)));
    }

    public byte[] Decrypt(string algorithm, byte[] cipher)
    {
        try
        {
            return ((RSA)_key!).Decrypt(cipher, RSAEncryptionPadding.CreateOaep(HashOf(algorithm)));
        }
        catch (CryptographicException)
        {
            throw KeyWork.NoCiphertext();
        }
    }

    public byte[] Agree(byte[] publicKey)
    {
        using ECDiffieHellman own = ECDiffieHellman.Create(), other = ECDiffieHellman.Create();
        own.ImportPkcs8PrivateKey(_pkcs8, out _);
        try
        {
            other.ImportSubjectPublicKeyInfo(publicKey, out _);
            using var point = other.PublicKey;
            return own.DeriveRawSecretAgreement(point);
        }
        catch (Exception fault) when (fault is CryptographicException or ArgumentException or NotSupportedException)
        {
            throw Input.Wrong("PublicKey", "the DER of a public key on the same curve");
        }
    }

    public void Dispose() => _key?.Dispose();

    static RSASignaturePadding PaddingOf(string algorithm)
        => algorithm.Contains("PSS", StringComparison.Ordinal) ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1;
}

/// <summary>An LRU cache of parsed key pairs, since parsing takes longer than signing. One thread uses a pair at a
/// time. Lookup is by key material, so every use must first be authorised by the service table.</summary>
sealed class KeyPairCache
{
    const int PairsMax = 64;

    readonly Lock _gate = new();
    readonly List<KeyPair> _idle = [];

    internal T Use<T>(KeySpec spec, byte[] pkcs8, Func<KeyPair, T> use)
    {
        KeyPair? pair;
        lock (_gate)
            _idle.Remove(pair = _idle.FindLast(one => one.IsOf(pkcs8))!);
        pair ??= new KeyPair(spec, pkcs8);
        try
        {
            return use(pair);
        }
        finally
        {
            lock (_gate)
            {
                _idle.Add(pair);
                if (_idle.Count > PairsMax)
                {
                    _idle[0].Dispose();
                    _idle.RemoveAt(0);
                }
            }
        }
    }
}
