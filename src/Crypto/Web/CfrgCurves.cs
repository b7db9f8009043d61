using QuilActors.Crypto.Sodium;
using Ed448 = Org.BouncyCastle.Math.EC.Rfc8032.Ed448;
using X448 = Org.BouncyCastle.Math.EC.Rfc7748.X448;

namespace QuilActors.Crypto.Web;

/// <summary>Ed25519, Ed448, X25519 and X448. The first two arguments are always the curve and a key.</summary>
static class CfrgCurves
{
    const int Curve25519Fuel = 600_000, Curve448Fuel = 6_000_000, ContextBytesMax = 255;

    public static byte[] PublicKey(CryptoRequest request)
    {
        var (curve, key) = Begin(request);
        if (curve is "Ed25519" or "X25519")
            return curve == "Ed25519" ? Ed25519.PublicKeyFromSeed(key) : X25519.PublicKey(key);
        var publicKey = new byte[key.Length];
        if (curve == "Ed448")
            Ed448.GeneratePublicKey(key, 0, publicKey, 0);
        else
            X448.GeneratePublicKey(key, 0, publicKey, 0);
        return publicKey;
    }

    /// <summary>Further arguments: context, data.</summary>
    public static byte[] Sign(CryptoRequest request)
    {
        var (curve, key) = Begin(request);
        var (context, data) = (request.Bytes(ContextBytesMax), request.Bytes());
        request.Budget.Spend(2L * WebCrypto.ByteFuel * data.Length);
        if (curve == "Ed25519")
            return Ed25519.Sign(key, data);
        var signature = new byte[Ed448.SignatureSize];
        Ed448.Sign(key, 0, context, data, 0, data.Length, signature, 0);
        return signature;
    }

    /// <summary>Further arguments: context, data, signature.</summary>
    public static bool Verify(CryptoRequest request)
    {
        var (curve, key) = Begin(request);
        var (context, data) = (request.Bytes(ContextBytesMax), request.Bytes());
        var signature = request.Bytes();
        return curve == "Ed25519" ? Ed25519.Verify(key, data, signature) : signature.Length == Ed448.SignatureSize
            && Ed448.Verify(signature, 0, key, 0, context, data, 0, data.Length);
    }

    /// <summary>Further argument: the other party's public key.</summary>
    public static byte[] Agree(CryptoRequest request)
    {
        var (curve, key) = Begin(request);
        var (other, shared) = (request.Exactly(key.Length, "public key"), new byte[key.Length]);
        var agrees = curve == "X25519"
            ? X25519.TryAgree(key, other, shared) : X448.CalculateAgreement(key, 0, other, 0, shared, 0);
        return agrees ? shared : throw new CryptoFailure("The public key has a small order.");
    }

    static (string Curve, byte[] Key) Begin(CryptoRequest request)
    {
        var curve = request.Text();
        var (bytes, fuel) = curve switch
        {
            "Ed25519" or "X25519" => (X25519.KeyBytes, Curve25519Fuel),
            "Ed448" => (Ed448.SecretKeySize, Curve448Fuel),
            "X448" => (X448.ScalarSize, Curve448Fuel),
            _ => throw new CryptoFailure("The curve is unknown."),
        };
        request.Budget.Spend(fuel);
        return (curve, request.Exactly(bytes, "key"));
    }
}
