using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.Erasure;

/// <summary>Multiplies a vector of bytes by a constant with two lookups, one for each nibble. A table has the 16
/// products of the low nibble, followed by those of the high nibble.</summary>
unsafe interface IGfLanes<T> where T : unmanaged
{
    static abstract T LowNibbles(T bytes);

    static abstract T HighNibbles(T bytes);

    static abstract T MultiplyAdd(T sum, byte* table, T low, T high);
}

readonly unsafe struct GfLanes64 : IGfLanes<Vector512<byte>>
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<byte> LowNibbles(Vector512<byte> bytes) => bytes & Vector512.Create((byte)15);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<byte> HighNibbles(Vector512<byte> bytes) => LowNibbles((bytes.AsUInt16() >>> 4).AsByte());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<byte> MultiplyAdd(
        Vector512<byte> sum, byte* table, Vector512<byte> low, Vector512<byte> high)
        => sum ^ Avx512BW.Shuffle(Avx512F.BroadcastVector128ToVector512((uint*)table).AsByte(), low)
            ^ Avx512BW.Shuffle(Avx512F.BroadcastVector128ToVector512((uint*)(table + 16)).AsByte(), high);
}

readonly unsafe struct GfLanes32 : IGfLanes<Vector256<byte>>
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> LowNibbles(Vector256<byte> bytes) => bytes & Vector256.Create((byte)15);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> HighNibbles(Vector256<byte> bytes) => LowNibbles((bytes.AsUInt16() >>> 4).AsByte());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> MultiplyAdd(
        Vector256<byte> sum, byte* table, Vector256<byte> low, Vector256<byte> high)
        => sum ^ Avx2.Shuffle(Avx2.BroadcastVector128ToVector256(table), low)
            ^ Avx2.Shuffle(Avx2.BroadcastVector128ToVector256(table + 16), high);
}

/// <summary>SSSE3 or ARM NEON.</summary>
readonly unsafe struct GfLanes16 : IGfLanes<Vector128<byte>>
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> LowNibbles(Vector128<byte> bytes) => bytes & Vector128.Create((byte)15);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> HighNibbles(Vector128<byte> bytes) => bytes >>> 4;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> MultiplyAdd(
        Vector128<byte> sum, byte* table, Vector128<byte> low, Vector128<byte> high)
        => sum ^ Vector128.ShuffleNative(Vector128.Load(table), low)
            ^ Vector128.ShuffleNative(Vector128.Load(table + 16), high);
}

/// <summary>The portable fallback, which also handles the bytes after the last full vector.</summary>
readonly unsafe struct GfLanes1 : IGfLanes<byte>
{
    public static byte LowNibbles(byte bytes) => (byte)(bytes & 15);

    public static byte HighNibbles(byte bytes) => (byte)(bytes >> 4);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static byte MultiplyAdd(byte sum, byte* table, byte low, byte high)
        => (byte)(sum ^ table[low] ^ table[16 + high]);
}
