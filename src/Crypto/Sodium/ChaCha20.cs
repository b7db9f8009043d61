using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>The ChaCha20 keystream with an 8-byte nonce, used to expand a seed and to mask data.</summary>
static partial class ChaCha20
{
    public const int KeyBytes = 32;
    const int BlockBytes = 64;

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

    /// <summary>Xors the input with the keystream from a byte offset. The output may be the input itself.</summary>
    internal static void Xor(
        ReadOnlySpan<byte> key, ulong nonce, ulong offset, ReadOnlySpan<byte> input, Span<byte> output)
    {
        Lengths.Require(key, KeyBytes, nameof(key));
        Lengths.Require(output, input.Length, nameof(output));
        SodiumNative.Require();
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, nonce);
        var (counter, skipped, done) = (offset / BlockBytes, (int)(offset % BlockBytes), 0);
        if (skipped > 0)
        {
            Span<byte> block = stackalloc byte[BlockBytes];
            done = Math.Min(BlockBytes - skipped, input.Length);
            input[..done].CopyTo(block[skipped..]);
            _ = StreamXor(block, block, BlockBytes, bytes, counter++, key);
            block.Slice(skipped, done).CopyTo(output);
        }
        if (done < input.Length)
            _ = StreamXor(output[done..], input[done..], (ulong)(input.Length - done), bytes, counter, key);
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_stream_chacha20_xor_ic")]
    private static partial int StreamXor(
        Span<byte> output, ReadOnlySpan<byte> input, ulong bytes, ReadOnlySpan<byte> nonce, ulong counter,
        ReadOnlySpan<byte> key);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_stream_chacha20")]
    private static partial int Stream(Span<byte> stream, ulong bytes, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> key);
}
