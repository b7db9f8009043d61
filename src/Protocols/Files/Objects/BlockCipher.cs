using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Encrypts the blocks of one attempt: key = HKDF-SHA256(object key, salt = attempt id,
/// info "qa/os/block/v1"); AES-256-GCM with nonce = 4 zero bytes || u64be block number. What is stored is
/// ciphertext || tag, and its address is the SHA-256 of that.</summary>
sealed class BlockCipher : IDisposable
{
    /// <summary>Plaintext bytes of a full block.</summary>
    public const int BlockBytes = 1 << 20;
    public const int TagBytes = 16;
    const int KeyBytes = 32;
    const int NonceBytes = 12;

    readonly AesGcm _aes;

    /// <param name="objectKey">32 random bytes.</param>
    /// <param name="attemptId">Random; never used twice with one object key.</param>
    public BlockCipher(ReadOnlySpan<byte> objectKey, UInt128 attemptId)
    {
        Span<byte> salt = stackalloc byte[16], key = stackalloc byte[KeyBytes];
        BinaryPrimitives.WriteUInt128BigEndian(salt, attemptId);
        ShortHmac.DeriveKey(objectKey, salt, "qa/os/block/v1"u8).CopyTo(key);
        _aes = new AesGcm(key, TagBytes);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Encrypts a block. The number is the nonce, so never use it for two different plaintexts.</summary>
    public SealedBlock Seal(ulong number, ReadOnlySpan<byte> plaintext)
    {
        Invariant.Require(plaintext.Length is > 0 and <= BlockBytes, "a block has 1 byte to 1 MiB");
        return Seal(number, plaintext, GC.AllocateUninitializedArray<byte>(plaintext.Length + TagBytes));
    }

    /// <summary>Encrypts into the caller's buffer.</summary>
    /// <param name="number">The block number.</param>
    /// <param name="plaintext">May be the start of the blob, to encrypt in place.</param>
    /// <param name="blob">As long as plaintext and tag.</param>
    public SealedBlock Seal(ulong number, ReadOnlySpan<byte> plaintext, Memory<byte> blob)
    {
        Invariant.Require(blob.Length == plaintext.Length + TagBytes, "a blob is ciphertext and tag");
        Span<byte> nonce = stackalloc byte[NonceBytes];
        BinaryPrimitives.WriteUInt64BigEndian(nonce[4..], number);
        var tag = blob.Span[plaintext.Length..];
        _aes.Encrypt(nonce, plaintext, blob.Span[..plaintext.Length], tag);
        return new SealedBlock(Hashes.Sha256(blob.Span), blob, BinaryPrimitives.ReadUInt128BigEndian(tag));
    }

    /// <summary>Decrypts ciphertext || tag. False if the bytes, the number or the key are wrong.</summary>
    public bool TryOpen(ulong number, ReadOnlySpan<byte> blob, out byte[] plaintext)
    {
        var opened = blob.Length <= TagBytes ? [] : GC.AllocateUninitializedArray<byte>(blob.Length - TagBytes);
        plaintext = TryOpen(number, blob, opened) ? opened : [];
        return plaintext.Length > 0;
    }

    /// <summary>Decrypts into the caller's buffer, possibly in place.</summary>
    public bool TryOpen(ulong number, ReadOnlySpan<byte> blob, Span<byte> plaintext)
    {
        if (blob.Length <= TagBytes)
            return false;
        Span<byte> nonce = stackalloc byte[NonceBytes];
        BinaryPrimitives.WriteUInt64BigEndian(nonce[4..], number);
        try
        {
            _aes.Decrypt(nonce, blob[..^TagBytes], blob[^TagBytes..], plaintext[..(blob.Length - TagBytes)]);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _aes.Dispose();
}

/// <summary>An encrypted block: its address, ciphertext || tag, and the tag again.</summary>
sealed record SealedBlock(Bytes32 Hash, ReadOnlyMemory<byte> Blob, UInt128 Tag);
