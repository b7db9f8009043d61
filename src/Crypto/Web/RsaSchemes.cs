using Org.BouncyCastle.Asn1.Pkcs;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Encodings;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities;

namespace QuilActors.Crypto.Web;

/// <summary>RSA with the guest's randomness, which the platform's RSA cannot use. A key is passed as the numbers of
/// PKCS #1: n and e, and for a private key also d, p, q, dp, dq and qi.</summary>
static class RsaSchemes
{
    const int BitsMin = 512, BitsMax = 8_192, ExponentBytesMax = 8, PrimeCertainty = 100;

    // For 2,048 bits. The first grows with the square of the size, and the others with its cube.
    const long PublicFuel = 3_000_000, PrivateFuel = 20_000_000, GenerateFuel = 400_000_000;

    /// <summary>Arguments: bits, e. Returns an RSAPrivateKey in DER.</summary>
    public static byte[] Generate(CryptoRequest request)
    {
        var (bits, exponent) = (request.Number("modulusLength", BitsMin, BitsMax), Exponent(request));
        request.Budget.Spend(Scale(GenerateFuel, bits, 3));
        SkipPrimalityTest();
        var generator = new RsaKeyPairGenerator();
        generator.Init(new RsaKeyGenerationParameters(exponent, request.Random, bits, PrimeCertainty));
        var key = (RsaPrivateCrtKeyParameters)generator.GenerateKeyPair().Private;
        return new RsaPrivateKeyStructure(key.Modulus, exponent, key.Exponent, key.P, key.Q, key.DP, key.DQ, key.QInv)
            .GetDerEncoded();
    }

    public static byte[] CheckPrivateKey(CryptoRequest request)
    {
        PrivateKey(request);
        return [];
    }

    /// <summary>Arguments: scheme, hash, salt length, key, data.</summary>
    public static byte[] Sign(CryptoRequest request)
    {
        var signer = Signer(request);
        signer.Init(forSigning: true, ForPrivateUse(request));
        signer.BlockUpdate(Message(request));
        return signer.GenerateSignature();
    }

    /// <summary>Arguments: those of <see cref="Sign"/>, and the signature.</summary>
    public static bool Verify(CryptoRequest request)
    {
        var (signer, key, data, signature) = (Signer(request), PublicKey(request), Message(request), request.Bytes());
        try
        {
            signer.Init(forSigning: false, key);
            signer.BlockUpdate(data);
            return signature.Length == BytesOf(key) && signer.VerifySignature(signature);
        }
        catch (Exception fault) when (fault is CryptoException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Arguments: hash, label, key, data.</summary>
    public static byte[] Oaep(CryptoRequest request, bool encrypts)
    {
        var cipher = new OaepEncoding(new RsaBlindedEngine(), Digest(request), Message(request));
        var key = encrypts ? new ParametersWithRandom(PublicKey(request), request.Random) : ForPrivateUse(request);
        cipher.Init(encrypts, key);
        var (data, size) = (request.Bytes(), cipher.GetInputBlockSize());
        CryptoRequest.Require(encrypts ? data.Length <= size : data.Length == size,
            $"With this key and hash, the data must have {(encrypts ? "at most " : "")}{size} bytes.");
        return cipher.ProcessBlock(data, 0, data.Length);
    }

    static ISigner Signer(CryptoRequest request)
    {
        var (scheme, digest, salt) = (request.Text(), Digest(request), request.Number("saltLength", 0, BitsMax / 8));
        return scheme == "RSA-PSS" ? new PssSigner(new RsaBlindedEngine(), digest, salt) : new RsaDigestSigner(digest);
    }

    static IDigest Digest(CryptoRequest request) => DigestUtilities.GetDigest(request.Hash().Name);

    /// <summary>Managed hashes are slower than the platform's.</summary>
    static byte[] Message(CryptoRequest request)
    {
        var bytes = request.Bytes();
        request.Budget.Spend(2L * WebCrypto.ByteFuel * bytes.Length);
        return bytes;
    }

    static BigInteger Exponent(CryptoRequest request)
        => request.Unsigned(ExponentBytesMax) is { BitLength: > 1 } exponent && exponent.TestBit(0)
            ? exponent : throw new CryptoFailure("The publicExponent must be odd and at least 3, such as 65537.");

    static RsaKeyParameters PublicKey(CryptoRequest request)
    {
        var modulus = request.Unsigned(BitsMax / 8);
        CryptoRequest.Require(modulus.BitLength >= BitsMin, $"An RSA key must have at least {BitsMin} bits.");
        request.Budget.Spend(Scale(PublicFuel, modulus.BitLength, 2));
        SkipPrimalityTest();
        return new(isPrivate: false, modulus, Exponent(request));
    }

    static RsaPrivateCrtKeyParameters PrivateKey(CryptoRequest request)
    {
        var known = PublicKey(request);
        BigInteger Next() => request.Unsigned(BytesOf(known));
        var key = new RsaPrivateCrtKeyParameters(
            known.Modulus, known.Exponent, Next(), Next(), Next(), Next(), Next(), Next());
        CryptoRequest.Require(
            key.P.Multiply(key.Q).Equals(key.Modulus) && IsInverse(key.QInv, key.Q, key.P)
                && IsInverse(key.DP, known.Exponent, key.P.Subtract(BigInteger.One))
                && IsInverse(key.DQ, known.Exponent, key.Q.Subtract(BigInteger.One)),
            "The numbers of the RSA key do not belong together.");
        return key;
    }

    static ParametersWithRandom ForPrivateUse(CryptoRequest request)
    {
        var key = PrivateKey(request);
        request.Budget.Spend(Scale(PrivateFuel, 2 * key.P.Max(key.Q).BitLength, 3));
        return new(key, request.Random);
    }

    static bool IsInverse(BigInteger inverse, BigInteger number, BigInteger modulus)
        => inverse.CompareTo(modulus) < 0 && inverse.Multiply(number).Mod(modulus).Equals(BigInteger.One);

    /// <summary>The library would test each modulus with its own randomness, at the cost of several signatures.
    /// </summary>
    static void SkipPrimalityTest() => Properties.SetThreadInt32(Properties.RsaMaxMRTests, 0);

    static int BytesOf(RsaKeyParameters key) => (key.Modulus.BitLength + 7) / 8;

    static long Scale(long fuel, int bits, int power)
        => power == 0 ? fuel : Scale(fuel * Math.Max(bits, 1_024) / 2_048, bits, power - 1);
}
