using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Protocols.Transport;

/// <summary>One direction of a Noise channel: ChaCha20-Poly1305 with a counting nonce (4 zero bytes, u64 little
/// endian). Not thread-safe.</summary>
sealed class NoiseCipher : IDisposable
{
    public const int TagBytes = 16;
    internal const int KeyBytes = 32;
    const int NonceBytes = 12;

    /// <summary>The platform's cipher is faster for long messages, but takes longer to begin.</summary>
    internal const int ShortBytesMax = 2_048;

    /// <summary>2^64 - 1 is reserved: the channel must be closed before it.</summary>
    internal const ulong NonceMax = ulong.MaxValue - 1;

    readonly ChaCha20Poly1305? _aead;
    readonly byte[] _sodiumKey;

    /// <param name="usesSodium">Do as on a system that lacks this cipher, such as Windows 10.</param>
    internal NoiseCipher(ReadOnlySpan<byte> key, ulong nonce = 0, bool usesSodium = false)
    {
        _sodiumKey = key.ToArray();
        if (!usesSodium && ChaCha20Poly1305.IsSupported)
            _aead = new ChaCha20Poly1305(key);
        Nonce = nonce;
    }

    internal ulong Nonce { get; private set; }

    public bool IsSpent => Nonce > NonceMax;

    /// <summary>Writes ciphertext and tag: plaintext length + 16 bytes. Works in place.</summary>
    public void Encrypt(ReadOnlySpan<byte> plaintext, Span<byte> output, ReadOnlySpan<byte> data = default)
    {
        Span<byte> nonce = stackalloc byte[NonceBytes];
        Next(nonce);
        if (_aead is null || plaintext.Length <= ShortBytesMax)
            Aead.Encrypt(_sodiumKey, nonce, plaintext, data, output[..(plaintext.Length + TagBytes)]);
        else
            _aead.Encrypt(nonce, plaintext, output[..plaintext.Length], output.Slice(plaintext.Length, TagBytes), data);
    }

    /// <summary>False for a forged or corrupt message, after which the channel is unusable, because the nonce is
    /// consumed anyway. Works in place.</summary>
    public bool TryDecrypt(ReadOnlySpan<byte> message, Span<byte> output, ReadOnlySpan<byte> data = default)
    {
        if (message.Length < TagBytes || IsSpent)
            return false;
        Span<byte> nonce = stackalloc byte[NonceBytes];
        Next(nonce);
        var bytes = message.Length - TagBytes;
        if (_aead is null || bytes <= ShortBytesMax)
            return Aead.TryDecrypt(_sodiumKey, nonce, message, data, output[..bytes]);
        try
        {
            _aead.Decrypt(nonce, message[..bytes], message[bytes..], output[..bytes], data);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _aead?.Dispose();
        CryptographicOperations.ZeroMemory(_sodiumKey);
    }

    void Next(Span<byte> nonce)
    {
        Wire.Invariant.Require(!IsSpent, "a Noise nonce is used once");
        nonce.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(nonce[4..], Nonce++);
    }
}
