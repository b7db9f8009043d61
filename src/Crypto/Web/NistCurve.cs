using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.EC;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Math.EC.Multiplier;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities;

namespace QuilActors.Crypto.Web;

/// <summary>One operation of ECDSA or ECDH. The first argument names the curve. A private key is a scalar, and a public
/// key is a point as in SEC 1.</summary>
sealed class NistCurve
{
    readonly CryptoRequest _request;
    readonly ECDomainParameters _domain;
    readonly ECCurve _platformCurve;
    readonly int _bytes;

    public NistCurve(CryptoRequest request)
    {
        var name = request.Text();
        (_platformCurve, _bytes, var fuel) = name switch
        {
            "P-256" => (ECCurve.NamedCurves.nistP256, 32, 3_000_000),
            "P-384" => (ECCurve.NamedCurves.nistP384, 48, 10_000_000),
            "P-521" => (ECCurve.NamedCurves.nistP521, 66, 15_000_000),
            _ => throw new CryptoFailure("The curve is unknown."),
        };
        request.Budget.Spend(fuel);
        (_request, _domain) = (request, new(CustomNamedCurves.GetByName(name)));
    }

    public byte[] Generate() => Encode(
        BigIntegers.CreateRandomInRange(BigInteger.One, _domain.N.Subtract(BigInteger.One), _request.Random));

    /// <summary>Argument: private key.</summary>
    public byte[] PublicKey() => new FixedPointCombMultiplier().Multiply(_domain.G, PrivateKey().D).GetEncoded(false);

    /// <summary>Argument: public key. Fails unless it is on the curve.</summary>
    public byte[] Uncompress() => _domain.ValidatePublicPoint(
        _domain.Curve.DecodePoint(_request.Bytes(1 + 2 * _bytes))).GetEncoded(false);

    /// <summary>Arguments: private key, hash, data. The nonce is that of RFC 6979, so the seed on a receipt's tape does
    /// not reveal the key.</summary>
    public byte[] Sign()
    {
        var (key, hash) = (PrivateKey(), _request.Hash());
        var signer = new ECDsaSigner(new HMacDsaKCalculator(DigestUtilities.GetDigest(hash.Name)));
        signer.Init(forSigning: true, key);
        var digest = CryptographicOperations.HashData(hash, _request.Bytes());
        return [.. signer.GenerateSignature(digest).SelectMany(Encode)];
    }

    /// <summary>Arguments: public key, hash, data, signature.</summary>
    public bool Verify()
    {
        using var key = ECDsa.Create(ToPlatform(Uncompress()));
        var (hash, data, signature) = (_request.Hash(), _request.Bytes(), _request.Bytes());
        return signature.Length == 2 * _bytes && key.VerifyData(data, signature, hash);
    }

    /// <summary>Arguments: private key, the other party's public key.</summary>
    public byte[] Agree()
    {
        using var own = ECDiffieHellman.Create(new ECParameters { Curve = _platformCurve, D = Encode(PrivateKey().D) });
        using var other = ECDiffieHellman.Create(ToPlatform(Uncompress()));
        using var otherPublic = other.PublicKey;
        return own.DeriveRawSecretAgreement(otherPublic);
    }

    ECPrivateKeyParameters PrivateKey() => new(_request.Unsigned(_bytes), _domain);

    byte[] Encode(BigInteger scalar) => BigIntegers.AsUnsignedByteArray(_bytes, scalar);

    ECParameters ToPlatform(byte[] point)
        => new() { Curve = _platformCurve, Q = new() { X = point[1..^_bytes], Y = point[^_bytes..] } };
}
