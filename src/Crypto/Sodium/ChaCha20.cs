using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>The ChaCha20 keystream with an 8-byte nonce, used to expand a seed.</summary>
public static partial class ChaCha20
{
    public const int KeyBytes = 32;

    /// <param name="nonce">Encoded little-endian.</param>
    public static void Fill(ReadOnlySpan<byte> key, ulong nonce, Span<byte> stream)
    {
        Lengths.Require(key, KeyBytes, nameof(key));
        SodiumNative.Require();
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, nonce);
        if (!stream.IsEmpty)
            _ = Stream(stream, (ulong)stream.Length, bytes, key);
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_stream_chacha20")]
    private static partial int Stream(Span<byte> stream, ulong bytes, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);
}
