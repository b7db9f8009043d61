using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>Argon2id of RFC 9106 with 3 passes over 64 MiB in one lane. Stored formats rely on these numbers.</summary>
static partial class Argon2id
{
    public const int SaltBytes = 16;
    const int KeyBytes = 32;
    const ulong Passes = 3;
    const nuint MemoryBytes = 64 << 20;
    const int Algorithm = 2;

    /// <exception cref="InsufficientMemoryException">The memory could not be allocated.</exception>
    public static byte[] Derive(ReadOnlySpan<byte> passphrase, ReadOnlySpan<byte> salt)
    {
        Lengths.Require(salt, SaltBytes, nameof(salt));
        SodiumNative.Require();
        var key = new byte[KeyBytes];
        return Hash(key, KeyBytes, passphrase, (ulong)passphrase.Length, salt, Passes, MemoryBytes, Algorithm) == 0
            ? key
            : throw new InsufficientMemoryException("deriving a key from a passphrase needs 64 MiB of free memory");
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_pwhash")]
    private static partial int Hash(
        Span<byte> key, ulong keyBytes, ReadOnlySpan<byte> passphrase, ulong passphraseBytes, ReadOnlySpan<byte> salt,
        ulong passes, nuint memoryBytes, int algorithm);
}
