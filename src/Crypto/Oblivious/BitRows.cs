using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Block = System.Runtime.Intrinsics.Vector128<ulong>;
using Pair = System.Runtime.Intrinsics.Vector256<byte>;

namespace QuilActors.Crypto.Oblivious;

/// <summary>Constant-time operations on the bit matrices of an OT extension, stored row-major in blocks of 128 bits. No
/// branch or memory address depends on their content.</summary>
static unsafe class BitRows
{
    public const int Height = 128;

    /// <summary>X^128 in the field of <see cref="Dot"/>: X^7 + X^2 + X + 1.</summary>
    const ulong Modulus = 0x87;

    /// <summary>Of 16 rows: byBit[b] = XOR of those whose number has bit b, and the XOR of all.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Fold(ReadOnlySpan<UInt128> rows, Span<UInt128> byBit, Span<UInt128> all)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(rows.Length, 16L * all.Length);
        ArgumentOutOfRangeException.ThrowIfNotEqual(byBit.Length, 4 * all.Length);
        nint width = all.Length;
        fixed (UInt128* from = rows, to = byBit, sum = all)
            for (nint i = 0; i < width; i++)
            {
                Block bit0 = default, bit1 = default;
                var row = (Block*)from + i;
                var a = FoldFour(ref row, width, ref bit0, ref bit1);
                var b = FoldFour(ref row, width, ref bit0, ref bit1);
                var c = FoldFour(ref row, width, ref bit0, ref bit1);
                var d = FoldFour(ref row, width, ref bit0, ref bit1);
                var output = (Block*)to + i;
                (output[0], output[width], output[2 * width], output[3 * width]) = (bit0, bit1, b ^ d, c ^ d);
                ((Block*)sum)[i] = a ^ b ^ c ^ d;
            }
    }

    /// <summary>row ^= other, if the bit is 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(Span<UInt128> row, ReadOnlySpan<UInt128> other, int bit)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(other.Length, row.Length);
        var mask = Vector256.Create(-bit).AsByte();
        fixed (UInt128* to = row, from = other)
        {
            nint i = 0;
            for (; i + 2 <= row.Length; i += 2)
                *(Pair*)(to + i) ^= *(Pair*)(from + i) & mask;
            if (i < row.Length)
                *(Block*)(to + i) ^= *(Block*)(from + i) & mask.GetLower().AsUInt64();
        }
    }

    /// <summary>The sum of the products in GF(2^128), where bit c stands for X^c.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static UInt128 Dot(ReadOnlySpan<UInt128> left, ReadOnlySpan<UInt128> right)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(right.Length, left.Length);
        if (!Pclmulqdq.IsSupported)
            return DotScalar(left, right);
        Block low, middle, high;
        fixed (UInt128* one = left, other = right)
        {
            nint i = 0;
            Vector256<ulong> lows = default, middles = default, highs = default;
            for (; Pclmulqdq.V256.IsSupported && i + 2 <= left.Length; i += 2)
            {
                var (x, y) = (Vector256.Load((ulong*)(one + i)), Vector256.Load((ulong*)(other + i)));
                lows ^= Pclmulqdq.V256.CarrylessMultiply(x, y, 0);
                middles ^= Pclmulqdq.V256.CarrylessMultiply(x, y, 1) ^ Pclmulqdq.V256.CarrylessMultiply(x, y, 0x10);
                highs ^= Pclmulqdq.V256.CarrylessMultiply(x, y, 0x11);
            }
            low = lows.GetLower() ^ lows.GetUpper();
            middle = middles.GetLower() ^ middles.GetUpper();
            high = highs.GetLower() ^ highs.GetUpper();
            for (; i < left.Length; i++)
            {
                var (x, y) = (((Block*)one)[i], ((Block*)other)[i]);
                low ^= Pclmulqdq.CarrylessMultiply(x, y, 0);
                middle ^= Pclmulqdq.CarrylessMultiply(x, y, 1) ^ Pclmulqdq.CarrylessMultiply(x, y, 0x10);
                high ^= Pclmulqdq.CarrylessMultiply(x, y, 0x11);
            }
        }
        low ^= TimesX64(middle ^ TimesX64(high));
        return new UInt128(low[1], low[0]);
    }

    /// <summary>Transposes the first columns (a multiple of 128) of 128 rows: bit r of a column comes from row
    /// r.</summary>
    public static void Transpose(ReadOnlySpan<UInt128> rows, Span<UInt128> columns)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual((rows.Length | columns.Length) % Height, 0);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(columns.Length, rows.Length);
        var (width, blocks) = (rows.Length / Height, columns.Length / Height);
        if (!Avx2.IsSupported || blocks < 2)
        {
            TransposeScalar(rows, columns);
            return;
        }
        var room = stackalloc Pair[Height + 16 + 1];
        var scratch = (Pair*)(((nint)room + 31) & ~31);
        fixed (UInt128* from = rows, to = columns)
            for (var block = 0; block < blocks; block += 2)
            {
                // With an odd number of blocks, the second to last is processed twice.
                var at = Math.Min(block, blocks - 2);
                TransposePair(from + at, width, (Vector128<byte>*)to + at * Height, scratch);
            }
    }

    internal static UInt128 DotScalar(ReadOnlySpan<UInt128> left, ReadOnlySpan<UInt128> right)
    {
        UInt128 sum = 0;
        for (var bit = 127; bit >= 0; bit--)
        {
            sum = (sum << 1) ^ (Modulus & -(sum >> 127));
            for (var i = 0; i < left.Length; i++)
                sum ^= left[i] & -((right[i] >> bit) & 1);
        }
        return sum;
    }

    // Each square exchanges its upper right quarter with the lower left one, then the quarters do so.
    internal static void TransposeScalar(ReadOnlySpan<UInt128> rows, Span<UInt128> columns)
    {
        for (var block = 0; block < columns.Length / Height; block++)
        {
            var square = columns.Slice(block * Height, Height);
            for (var row = 0; row < Height; row++)
                square[row] = rows[row * (rows.Length / Height) + block];
            UInt128 mask = ulong.MaxValue;
            for (var half = Height / 2; half > 0; half /= 2, mask ^= mask << half)
                for (var row = 0; row < Height; row = (row + half + 1) & ~half)
                {
                    var difference = ((square[row] >> half) ^ square[row + half]) & mask;
                    square[row] ^= difference << half;
                    square[row + half] ^= difference;
                }
        }
    }

    // Two squares side by side: first the bits of each 8 x 8, then the bytes of each 16 x 16.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void TransposePair(UInt128* rows, nint width, Vector128<byte>* columns, Pair* scratch)
    {
        for (var to = scratch; to < scratch + 16; to++, rows += 8 * width)
        {
            Pair a = *(Pair*)rows, b = *(Pair*)(rows + width), c = *(Pair*)(rows + 2 * width),
                d = *(Pair*)(rows + 3 * width), e = *(Pair*)(rows + 4 * width), f = *(Pair*)(rows + 5 * width),
                g = *(Pair*)(rows + 6 * width), h = *(Pair*)(rows + 7 * width);
            Exchange(ref a, ref b, 1, 0x55);
            Exchange(ref c, ref d, 1, 0x55);
            Exchange(ref e, ref f, 1, 0x55);
            Exchange(ref g, ref h, 1, 0x55);
            Exchange(ref a, ref c, 2, 0x33);
            Exchange(ref b, ref d, 2, 0x33);
            Exchange(ref e, ref g, 2, 0x33);
            Exchange(ref f, ref h, 2, 0x33);
            Exchange(ref a, ref e, 4, 0x0f);
            Exchange(ref b, ref f, 4, 0x0f);
            Exchange(ref c, ref g, 4, 0x0f);
            Exchange(ref d, ref h, 4, 0x0f);
            (to[0], to[16], to[32], to[48], to[64], to[80], to[96], to[112]) = (a, b, c, d, e, f, g, h);
        }
        var half = scratch + Height;
        for (nint bit = 0; bit < 8; bit++)
        {
            for (nint i = 0; i < 4; i++)
            {
                var to = half + 4 * i;
                Interleave(scratch + 16 * bit + i, out to[0], out to[1], out to[2], out to[3]);
            }
            for (nint i = 0; i < 4; i++)
            {
                Interleave(half + i, out var a, out var b, out var c, out var d);
                var to = columns + 32 * i + bit;
                (to[0], to[8], to[16], to[24]) = (a.GetLower(), b.GetLower(), c.GetLower(), d.GetLower());
                to += Height;
                (to[0], to[8], to[16], to[24]) = (a.GetUpper(), b.GetUpper(), c.GetUpper(), d.GetUpper());
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void Exchange(ref Pair upper, ref Pair lower, int shift, byte mask)
    {
        var difference = ((upper.AsUInt64() >> shift).AsByte() ^ lower) & Vector256.Create(mask);
        upper ^= (difference.AsUInt64() << shift).AsByte();
        lower ^= difference;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void Interleave(Pair* from, out Pair a, out Pair b, out Pair c, out Pair d)
    {
        var (evenLow, evenHigh) = (Avx2.UnpackLow(from[0], from[8]), Avx2.UnpackHigh(from[0], from[8]));
        var (oddLow, oddHigh) = (Avx2.UnpackLow(from[4], from[12]), Avx2.UnpackHigh(from[4], from[12]));
        (a, b) = (Avx2.UnpackLow(evenLow, oddLow), Avx2.UnpackHigh(evenLow, oddLow));
        (c, d) = (Avx2.UnpackLow(evenHigh, oddHigh), Avx2.UnpackHigh(evenHigh, oddHigh));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Block FoldFour(ref Block* row, nint width, ref Block bit0, ref Block bit1)
    {
        var (second, fourth) = (row[width], row[3 * width]);
        var upper = row[2 * width] ^ fourth;
        var all = row[0] ^ second ^ upper;
        bit0 ^= second ^ fourth;
        bit1 ^= upper;
        row += 4 * width;
        return all;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Block TimesX64(Block value) => Sse2.ShiftLeftLogical128BitLane(value, 8)
        ^ Pclmulqdq.CarrylessMultiply(value, Vector128.CreateScalar(Modulus), 1);
}
