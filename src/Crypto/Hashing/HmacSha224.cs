using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace QuilActors.Crypto.Hashing;

/// <summary>HMAC-SHA-224 from BouncyCastle, which is loaded on first use. Neither .NET nor libsodium has
/// SHA-224.</summary>
static class HmacSha224
{
    public static byte[] Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message)
    {
        var hmac = new HMac(new Sha224Digest());
        hmac.Init(new KeyParameter(key));
        hmac.BlockUpdate(message);
        var mac = new byte[hmac.GetMacSize()];
        hmac.DoFinal(mac);
        return mac;
    }
}
