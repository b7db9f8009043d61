using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>ChaCha20-Poly1305 of RFC 8439 with a 12-byte nonce, or XChaCha20-Poly1305 with a 24-byte nonce. The tag
/// follows the ciphertext, and <c>bound</c> is the associated data. It may run in place.</summary>
static partial class Aead
{
    public const int KeyBytes = 32;
    public const int NonceBytes = 12;

    /// <summary>Long enough to be chosen at random.</summary>
    public const int LongNonceBytes = 24;

    public const int TagBytes = 16;

    public static void Encrypt(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> plain, ReadOnlySpan<byte> bound,
        Span<byte> cipher)
    {
        Lengths.Require(cipher, plain.Length + TagBytes, nameof(cipher));
        _ = IsLong(key, nonce)
            ? EncryptLong(cipher, 0, plain, (ulong)plain.Length, bound, (ulong)bound.Length, 0, nonce, key)
            : EncryptShort(cipher, 0, plain, (ulong)plain.Length, bound, (ulong)bound.Length, 0, nonce, key);
    }

    /// <summary>False if authentication fails, or the ciphertext's length is not that of plaintext plus tag.</summary>
    public static bool TryDecrypt(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> cipher, ReadOnlySpan<byte> bound,
        Span<byte> plain)
        => cipher.Length == plain.Length + TagBytes && 0 == (IsLong(key, nonce)
            ? DecryptLong(plain, 0, 0, cipher, (ulong)cipher.Length, bound, (ulong)bound.Length, nonce, key)
            : DecryptShort(plain, 0, 0, cipher, (ulong)cipher.Length, bound, (ulong)bound.Length, nonce, key));

    static bool IsLong(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce)
    {
        Lengths.Require(key, KeyBytes, nameof(key));
        if (nonce.Length != LongNonceBytes)
            Lengths.Require(nonce, NonceBytes, nameof(nonce));
        SodiumNative.Require();
        return nonce.Length == LongNonceBytes;
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_aead_chacha20poly1305_ietf_encrypt")]
    private static partial int EncryptShort(
        Span<byte> cipher, nint written, ReadOnlySpan<byte> plain, ulong plainBytes, ReadOnlySpan<byte> bound,
        ulong boundBytes, nint unused, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_aead_xchacha20poly1305_ietf_encrypt")]
    private static partial int EncryptLong(
        Span<byte> cipher, nint written, ReadOnlySpan<byte> plain, ulong plainBytes, ReadOnlySpan<byte> bound,
        ulong boundBytes, nint unused, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_aead_chacha20poly1305_ietf_decrypt")]
    private static partial int DecryptShort(
        Span<byte> plain, nint written, nint unused, ReadOnlySpan<byte> cipher, ulong cipherBytes,
        ReadOnlySpan<byte> bound, ulong boundBytes, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_aead_xchacha20poly1305_ietf_decrypt")]
    private static partial int DecryptLong(
        Span<byte> plain, nint written, nint unused, ReadOnlySpan<byte> cipher, ulong cipherBytes,
        ReadOnlySpan<byte> bound, ulong boundBytes, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);
}
