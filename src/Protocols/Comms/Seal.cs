using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms;

/// <summary>Encryption without a session: anonymous public-key boxes and symmetric wrapping.</summary>
static class Seal
{
    /// <summary>The overhead of <see cref="To"/>: an ephemeral public key and the tag.</summary>
    public const int OverheadBytes = Bytes32.Length + Aead.TagBytes;

    internal const int WrapBytes = Aead.LongNonceBytes + Aead.TagBytes;

    static ReadOnlySpan<byte> ZeroNonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Encrypts to a public key, revealing neither sender nor recipient. Null if the key is invalid.</summary>
    public static byte[]? To(Bytes32 recipient, ReadOnlySpan<byte> plain, Entropy entropy)
    {
        using var once = AgreementKey.Create(entropy);
        if (KeyOf(once, recipient, once.Public, recipient) is not { } key)
            return null;
        var box = new byte[plain.Length + OverheadBytes];
        once.Public.CopyTo(box);
        Aead.Encrypt(key, ZeroNonce, plain, [], box.AsSpan(Bytes32.Length));
        CryptographicOperations.ZeroMemory(key);
        return box;
    }

    /// <summary>Null when it is for another key or was changed.</summary>
    public static byte[]? Open(AgreementKey recipient, ReadOnlySpan<byte> box)
    {
        if (box.Length < OverheadBytes)
            return null;
        var once = new Bytes32(box[..Bytes32.Length]);
        if (KeyOf(recipient, once, once, recipient.Public) is not { } key)
            return null;
        var plain = new byte[box.Length - OverheadBytes];
        var isOpen = Aead.TryDecrypt(key, ZeroNonce, box[Bytes32.Length..], [], plain);
        CryptographicOperations.ZeroMemory(key);
        return isOpen ? plain : null;
    }

    /// <summary>Encrypts under a reusable symmetric key: a random nonce, then XChaCha20-Poly1305.</summary>
    /// <param name="place">Associated data, which must match on decryption.</param>
    public static byte[] Wrap(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> plain, ReadOnlySpan<byte> place, Entropy entropy)
    {
        var box = new byte[plain.Length + WrapBytes];
        entropy(Aead.LongNonceBytes).CopyTo(box, 0);
        Aead.Encrypt(key, box.AsSpan(0, Aead.LongNonceBytes), plain, place, box.AsSpan(Aead.LongNonceBytes));
        return box;
    }

    /// <summary>Null if the key or associated data is wrong, or the box was modified.</summary>
    public static byte[]? Unwrap(ReadOnlySpan<byte> key, ReadOnlySpan<byte> box, ReadOnlySpan<byte> place)
    {
        if (box.Length < WrapBytes)
            return null;
        var plain = new byte[box.Length - WrapBytes];
        return Aead.TryDecrypt(key, box[..Aead.LongNonceBytes], box[Aead.LongNonceBytes..], place, plain)
            ? plain
            : null;
    }

    static byte[]? KeyOf(AgreementKey own, Bytes32 other, Bytes32 once, Bytes32 recipient)
    {
        Span<byte> shared = stackalloc byte[X25519.KeyBytes];
        if (!own.TryAgree(other, shared))
            return null;
        var key = Kdf.Derive(shared, [.. once.ToArray(), .. recipient.ToArray()], "qa/seal/v1\0"u8);
        CryptographicOperations.ZeroMemory(shared);
        return key;
    }
}
