using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>SipHash-2-4: a keyed 64-bit hash of short messages, unpredictable without the key.</summary>
static partial class SipHash
{
    public const int KeyBytes = 16;

    /// <exception cref="ArgumentException">The key is not 16 bytes long.</exception>
    public static ulong Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message)
    {
        Lengths.Require(key, KeyBytes, nameof(key));
        SodiumNative.Require();
        Span<byte> sum = stackalloc byte[sizeof(ulong)];
        _ = Hash(sum, message, (ulong)message.Length, key);
        return BinaryPrimitives.ReadUInt64LittleEndian(sum);
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_shorthash_siphash24")]
    private static partial int Hash(
        Span<byte> sum, ReadOnlySpan<byte> message, ulong messageBytes, ReadOnlySpan<byte> key);
}
