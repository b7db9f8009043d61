using System.Reflection;
using System.Security.Cryptography;
using Org.BouncyCastle.Crypto;

namespace QuilActors.Crypto.Web;

/// <summary>The primitives behind an app's <c>crypto.subtle</c>. Results and fuel depend only on the arguments and on
/// the guest's randomness, so that any node can replay a call. Each operation pays before it computes.</summary>
static class WebCrypto
{
    /// <summary>For all arguments together, and for a result.</summary>
    public const int BytesMax = 64 << 20;

    /// <summary>The caller charges this for each byte of the arguments. It covers copying and hashing.</summary>
    public const int ByteFuel = 12;

    /// <summary>Increase the number after changing a charge, a message or the use of randomness.</summary>
    public static string Version
        => $"1, {typeof(IDigest).Assembly.GetCustomAttribute<AssemblyFileVersionAttribute>()?.Version}";

    /// <param name="request">Its first argument names the operation.</param>
    /// <exception cref="CryptoFailure">The arguments are invalid.</exception>
    public static byte[] Run(CryptoRequest request)
    {
        try
        {
            return Dispatch(request);
        }
        catch (Exception fault) when (fault is CryptoException or CryptographicException or ArgumentException
            or InvalidOperationException or ArithmeticException or IndexOutOfRangeException)
        {
            // The libraries' messages vary by platform, and could serve as a padding oracle.
            throw new CryptoFailure("The key, the data and the parameters are not valid together.");
        }
    }

    static byte[] Dispatch(CryptoRequest request) => request.Text() switch
    {
        "random" => Random(request),
        "digest" => CryptographicOperations.HashData(request.Hash(), request.Bytes()),
        "md5" => CryptographicOperations.HashData(HashAlgorithmName.MD5, request.Bytes()),
        "hmac.sign" => Hmac(request),
        "hmac.verify" => Verdict(CryptographicOperations.FixedTimeEquals(Hmac(request), request.Bytes())),
        "hkdf" => KeyDerivations.Hkdf(request),
        "pbkdf2" => KeyDerivations.Pbkdf2(request),
        "aes.encrypt" => AesModes.Run(request, encrypts: true),
        "aes.decrypt" => AesModes.Run(request, encrypts: false),
        "rsa.generate" => RsaSchemes.Generate(request),
        "rsa.check" => RsaSchemes.CheckPrivateKey(request),
        "rsa.sign" => RsaSchemes.Sign(request),
        "rsa.verify" => Verdict(RsaSchemes.Verify(request)),
        "rsa.encrypt" => RsaSchemes.Oaep(request, encrypts: true),
        "rsa.decrypt" => RsaSchemes.Oaep(request, encrypts: false),
        "ec.generate" => new NistCurve(request).Generate(),
        "ec.public" => new NistCurve(request).PublicKey(),
        "ec.point" => new NistCurve(request).Uncompress(),
        "ec.sign" => new NistCurve(request).Sign(),
        "ec.verify" => Verdict(new NistCurve(request).Verify()),
        "ec.agree" => new NistCurve(request).Agree(),
        "okp.public" => CfrgCurves.PublicKey(request),
        "okp.sign" => CfrgCurves.Sign(request),
        "okp.verify" => Verdict(CfrgCurves.Verify(request)),
        "okp.agree" => CfrgCurves.Agree(request),
        _ => throw new CryptoFailure("The operation is unknown."),
    };

    static byte[] Verdict(bool isValid) => [isValid ? (byte)1 : (byte)0];

    static byte[] Hmac(CryptoRequest request)
        => CryptographicOperations.HmacData(request.Hash(), request.Bytes(), request.Bytes());

    static byte[] Random(CryptoRequest request)
    {
        var bytes = new byte[request.Number("number of random bytes", 0, 1 << 16)];
        request.Budget.FillRandom(bytes);
        return bytes;
    }
}
