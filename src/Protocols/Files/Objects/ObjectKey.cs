using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Wraps the random key of an object under the cluster key: nonce 12 || ciphertext 32 || tag 16, AES-256-GCM,
/// associated data "qa/os/key/v1" || file address, so a wrapped key does not open in another file. From level 9 on,
/// each file has a wrapping key of its own, so the cluster key has no limit of uses.</summary>
static class ObjectKey
{
    /// <summary>The system metadata name of an SSE-KMS envelope, from which the key service recovers the data
    /// key.</summary>
    public const string NamedNote = ObjectRules.NotePrefix + "kms";

    /// <summary>The system metadata name of the salt and verifier of an SSE-C key.</summary>
    internal const string CustomerNote = ObjectRules.NotePrefix + "customer-key";

    public const int KeyBytes = 32;
    public const int NonceBytes = 12;
    const int TagBytes = 16;

    /// <summary>Bytes of a wrapped key.</summary>
    public const int WrappedBytes = NonceBytes + KeyBytes + TagBytes;

    /// <summary>The key to give to <see cref="Wrap"/> and <see cref="TryUnwrap"/> in place of the cluster key.
    /// </summary>
    internal static byte[] WrappingKey(ReadOnlySpan<byte> clusterKey, Bytes32 file)
        => HMACSHA256.HashData(clusterKey, [.. "qa/os/wrapping-key/v1"u8, .. file.ToArray()]);

    /// <param name="clusterKey">32 bytes.</param>
    /// <param name="file">Address of the File vertex.</param>
    /// <param name="objectKey">32 bytes.</param>
    /// <param name="nonce">12 random bytes.</param>
    public static byte[] Wrap(
        ReadOnlySpan<byte> clusterKey, Bytes32 file, ReadOnlySpan<byte> objectKey, ReadOnlySpan<byte> nonce)
    {
        var wrapped = new byte[WrappedBytes];
        nonce.CopyTo(wrapped);
        using var aes = new AesGcm(clusterKey, TagBytes);
        aes.Encrypt(nonce, objectKey, wrapped.AsSpan(NonceBytes, KeyBytes), wrapped.AsSpan(NonceBytes + KeyBytes),
            AssociatedData(file));
        return wrapped;
    }

    /// <summary>False when the bytes are not a key wrapped under this cluster key for this file.</summary>
    public static bool TryUnwrap(
        ReadOnlySpan<byte> clusterKey, Bytes32 file, ReadOnlySpan<byte> wrapped, out byte[] objectKey)
    {
        objectKey = [];
        if (wrapped.Length != WrappedBytes)
            return false;
        var key = new byte[KeyBytes];
        using var aes = new AesGcm(clusterKey, TagBytes);
        try
        {
            aes.Decrypt(wrapped[..NonceBytes], wrapped.Slice(NonceBytes, KeyBytes), wrapped[(NonceBytes + KeyBytes)..],
                key, AssociatedData(file));
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
        objectKey = key;
        return true;
    }

    /// <summary>Derives the block key of an SSE-KMS object, so that neither the cluster key nor the data key alone can
    /// decrypt it.</summary>
    public static byte[] Joined(byte[] objectKey, ReadOnlySpan<byte> dataKey)
        => HMACSHA256.HashData(dataKey, [.. "qa/os/named-key/v1"u8, .. objectKey]);

    static byte[] AssociatedData(Bytes32 file) => [.. "qa/os/key/v1"u8, .. file.ToArray()];
}
