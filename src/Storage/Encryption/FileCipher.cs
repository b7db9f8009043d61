using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Storage.Encryption;

/// <summary>ChaCha20 for a file that is read at any offset. It does not authenticate. Each offset may be written only
/// once under one nonce.</summary>
sealed class FileCipher(byte[] key)
{
    /// <summary>For a temporary file, which nobody can read once this object is gone.</summary>
    public static FileCipher Ephemeral() => new(RandomNumberGenerator.GetBytes(ChaCha20.KeyBytes));

    /// <summary>Encrypts or decrypts in place.</summary>
    public void Apply(Span<byte> bytes, long offset, ulong nonce = 0)
        => ChaCha20.Xor(key, nonce, (ulong)offset, bytes, bytes);
}
