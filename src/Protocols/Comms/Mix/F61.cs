using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The field of integers modulo 2^61 - 1. Elements are below <see cref="P"/>, and no branch depends on their
/// values. They are eight little-endian bytes, both in memory and on the wire.</summary>
static class F61
{
    public const ulong P = (1UL << 61) - 1;

    /// <summary>This many products plus one element fit into 128 bits.</summary>
    const int ProductsPerReduction = 60;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Add(ulong a, ulong b) => Subtract(a + b, P);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Subtract(ulong a, ulong b) => a - b + (P & (ulong)((long)(a - b) >> 63));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Multiply(ulong a, ulong b)
    {
        var high = Math.BigMul(a, b, out var low);
        return Add(low & P, low >> 61 | high << 3);
    }

    /// <summary>a^(p - 2).</summary>
    public static ulong Invert(ulong a)
    {
        var power = 1UL;
        for (var exponent = P - 2; exponent > 0; exponent >>= 1, a = Multiply(a, a))
        {
            if ((exponent & 1) == 1)
                power = Multiply(power, a);
        }
        return power;
    }

    /// <summary>The sum of a[i] b[i] over all of <paramref name="a"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static ulong Dot(ReadOnlySpan<ulong> a, ReadOnlySpan<ulong> b)
    {
        var i = Avx2.IsSupported ? a.Length - a.Length % Vector256<ulong>.Count : 0;
        var low = i == 0 ? 0 : DotOfVectors(a[..i], b[..i]);
        while (i < a.Length)
        {
            var high = 0UL;
            for (var end = Math.Min(a.Length, i + ProductsPerReduction); i < end; i++)
            {
                high += Math.BigMul(a[i], b[i], out var product);
                low += product;
                high += low < product ? 1UL : 0UL;
            }
            var folded = (low & P) + ((low >> 61 | high << 3) & P) + (high >> 58);
            low = Add(folded & P, folded >> 61);
        }
        return low;
    }

    /// <summary>Splits each element at bit 31, since AVX2 multiplies only 32-bit numbers, and uses 2^61 = 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static ulong DotOfVectors(ReadOnlySpan<ulong> a, ReadOnlySpan<ulong> b)
    {
        var left = MemoryMarshal.Cast<ulong, Vector256<ulong>>(a);
        var right = MemoryMarshal.Cast<ulong, Vector256<ulong>>(b);
        var (sum, p, low31) = (Vector256<ulong>.Zero, Vector256.Create(P), Vector256.Create((1UL << 31) - 1));
        for (var i = 0; i < left.Length; i++)
        {
            var (a0, a1) = ((left[i] & low31).AsUInt32(), (left[i] >> 31).AsUInt32());
            var (b0, b1) = ((right[i] & low31).AsUInt32(), (right[i] >> 31).AsUInt32());
            var middle = Avx2.Multiply(a0, b1) + Avx2.Multiply(a1, b0);
            sum += Avx2.Multiply(a0, b0) + (Avx2.Multiply(a1, b1) << 1) + (middle >> 30) + (middle << 31 & p);
            sum = (sum & p) + (sum >> 61);
        }
        var total = Vector256.Sum(sum);
        return Add(total & P, total >> 61);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddTo(Span<ulong> sums, ReadOnlySpan<ulong> values)
    {
        for (var i = 0; i < sums.Length; i++)
            sums[i] = Add(sums[i], values[i]);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddTo(Span<ulong> sums, ReadOnlySpan<ulong> values, ulong factor)
    {
        for (var i = 0; i < sums.Length; i++)
            sums[i] = Add(sums[i], Multiply(values[i], factor));
    }

    /// <summary>Whether untrusted bytes encode exactly this many valid elements.</summary>
    public static bool AreElements(ReadOnlySpan<byte> bytes, int count)
        => bytes.Length == count * sizeof(ulong) && !Elements(bytes).ContainsAnyExceptInRange(0UL, P - 1);

    public static ReadOnlySpan<ulong> Elements(ReadOnlySpan<byte> bytes) => MemoryMarshal.Cast<byte, ulong>(bytes);

    public static byte[] ToBytes(ReadOnlySpan<ulong> elements) => MemoryMarshal.AsBytes(elements).ToArray();

    public static void Wipe(Span<ulong> elements)
        => CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(elements));
}
