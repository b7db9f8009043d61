using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms;

/// <summary>Hashes and derived keys. Each purpose has a tag, which ends with a zero byte: "qa/x\0"u8.</summary>
static class Kdf
{
    public const int KeyBytes = 32;

    /// <summary>SHA-256(tag || data).</summary>
    public static Bytes32 Hash(ReadOnlySpan<byte> tag, ReadOnlySpan<byte> data) => JoinedHash.Of(tag, data);

    /// <summary>HKDF with SHA-512.</summary>
    public static byte[] Derive(
        ReadOnlySpan<byte> secret, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> info, int bytes = KeyBytes)
    {
        var key = new byte[bytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA512, secret, key, salt, info);
        return key;
    }

    /// <summary>The first bytes of HMAC-SHA-512.</summary>
    public static byte[] Mac(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, int bytes = KeyBytes)
    {
        var sum = new byte[bytes];
        using var mac = new HmacSha512(key);
        mac.Sum(message, sum);
        return sum;
    }

    /// <summary>Gives the key of one message and overwrites the chain's key with the next one.</summary>
    public static void Step(Span<byte> chainKey, Span<byte> messageKey)
    {
        using var mac = new HmacSha512(chainKey);
        mac.Sum([2], messageKey);
        mac.Sum([1], chainKey);
    }
}
