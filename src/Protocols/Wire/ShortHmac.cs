using System.Security.Cryptography;

namespace QuilActors.Protocols.Wire;

/// <summary>HMAC-SHA256 (RFC 2104) and HKDF (RFC 5869) on <see cref="JoinedHash"/>. Each S3 request needs seven such
/// MACs, and the platform spends most of each on creating OpenSSL's contexts.</summary>
static class ShortHmac
{
    const int BlockBytes = 64;
    const byte InnerPad = 0x36, OuterPad = 0x5c;

    public static Bytes32 Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message)
    {
        Span<byte> padded = stackalloc byte[BlockBytes], inner = stackalloc byte[Bytes32.Length];
        if (key.Length > BlockBytes) JoinedHash.Of(key).CopyTo(padded);
        else key.CopyTo(padded);
        Xor(padded, InnerPad);
        JoinedHash.Of(padded, message).CopyTo(inner);
        Xor(padded, InnerPad ^ OuterPad);
        var mac = JoinedHash.Of(padded, inner);
        CryptographicOperations.ZeroMemory(padded);
        return mac;
    }

    /// <summary>The first 32 bytes of HKDF's output.</summary>
    public static Bytes32 DeriveKey(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> info)
    {
        Span<byte> extracted = stackalloc byte[Bytes32.Length];
        Of(salt, secret).CopyTo(extracted);
        var key = Of(extracted, [.. info, 1]);
        CryptographicOperations.ZeroMemory(extracted);
        return key;
    }

    static void Xor(Span<byte> bytes, byte pad)
    {
        for (var index = 0; index < bytes.Length; index++)
            bytes[index] ^= pad;
    }
}
