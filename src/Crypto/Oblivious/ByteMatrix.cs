using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.Oblivious;

/// <summary>The SIMD implementations of the matrix product. A processor that supports one supports the earlier
/// ones.</summary>
enum ScanKernel
{
    Scalar,
    Vector128,
    Avx2,
}

/// <summary>Products modulo 2^32 of a matrix of bytes, stored row after row, with vectors of words.</summary>
static unsafe class ByteMatrix
{
    const int RowsAtOnce = 4;
    const int ColumnsAtOnce = 32;

    /// <summary>Rows per tile: they stay in the cache while they are multiplied by all vectors.</summary>
    const int TileRows = 16;

    public static ScanKernel Fastest => Avx2.IsSupported ? ScanKernel.Avx2
        : Vector128.IsHardwareAccelerated ? ScanKernel.Vector128
        : ScanKernel.Scalar;

    /// <summary>Multiplies the matrix by each vector. The vectors are concatenated, and so are the products.</summary>
    public static void Multiply(
        ReadOnlySpan<byte> matrix, int columns, ReadOnlySpan<uint> vectors, Span<uint> products, ScanKernel kernel)
    {
        var (rows, count) = (matrix.Length / columns, vectors.Length / columns);
        ArgumentOutOfRangeException.ThrowIfNotEqual(products.Length, (long)rows * count);
        if (kernel != ScanKernel.Avx2 || columns % ColumnsAtOnce != 0 || rows % TileRows != 0)
        {
            for (var row = 0; row < rows; row++)
                for (var vector = 0; vector < count; vector++)
                    products[vector * rows + row] = Dot(matrix.Slice(row * columns, columns),
                        vectors.Slice(vector * columns, columns), kernel != ScanKernel.Scalar);
            return;
        }
        fixed (byte* entries = matrix)
        fixed (short* room = new short[2 * vectors.Length + 16])
        fixed (uint* to = products)
        {
            var halves = (short*)(((nint)room + 31) & ~31);
            Halve(vectors[..(count * columns)], halves);
            for (var tile = 0; tile < rows; tile += TileRows)
                for (var vector = 0; vector < count; vector++)
                    for (var row = tile; row < tile + TileRows; row += RowsAtOnce)
                        DotFour(entries + row * columns, columns, (Vector256<short>*)(halves + 2 * vector * columns),
                            to + vector * rows + row);
        }
    }

    /// <summary>sum += factor * vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddMultiple(Span<uint> sum, ReadOnlySpan<uint> vector, uint factor)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(vector.Length, sum.Length);
        var to = MemoryMarshal.Cast<uint, Vector<uint>>(sum);
        var from = MemoryMarshal.Cast<uint, Vector<uint>>(vector);
        var factors = new Vector<uint>(factor);
        for (var i = 0; i < to.Length; i++)
            to[i] += from[i] * factors;
        for (var i = to.Length * Vector<uint>.Count; i < sum.Length; i++)
            sum[i] += vector[i] * factor;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static uint Dot(ReadOnlySpan<byte> row, ReadOnlySpan<uint> vector, bool isWide)
    {
        var (sums, i) = (Vector128<uint>.Zero, 0);
        fixed (byte* entries = row)
        fixed (uint* words = vector)
            for (; isWide && i + 16 <= row.Length; i += 16)
            {
                var (low, high) = Vector128.Widen(Vector128.Load(entries + i));
                var factors = (Vector128<uint>*)(words + i);
                sums += Vector128.WidenLower(low) * factors[0] + Vector128.WidenUpper(low) * factors[1]
                    + Vector128.WidenLower(high) * factors[2] + Vector128.WidenUpper(high) * factors[3];
            }
        var sum = Vector128.Sum(sums);
        for (; i < row.Length; i++)
            sum += row[i] * vector[i];
        return sum;
    }

    // word = low + 65536 * high with signed halves, which multiply twice as fast. For each 32 columns: the lows of the
    // even ones, those of the odd ones, then the highs.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void Halve(ReadOnlySpan<uint> words, short* halves)
    {
        for (var i = 0; i < words.Length; i++)
        {
            var to = halves + 2 * (i & ~31) + 16 * (i & 1) + (i & 31) / 2;
            (to[0], to[32]) = ((short)words[i], (short)((words[i] + 0x8000) >> 16));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void DotFour(byte* row, nint columns, Vector256<short>* halves, uint* products)
    {
        Vector256<int> low0 = default, low1 = default, low2 = default, low3 = default;
        Vector256<int> high0 = default, high1 = default, high2 = default, high3 = default;
        for (var end = row + columns; row < end; row += ColumnsAtOnce, halves += 4)
        {
            var (a, b, c, d) = (halves[0], halves[1], halves[2], halves[3]);
            Accumulate(row, a, b, c, d, ref low0, ref high0);
            Accumulate(row + columns, a, b, c, d, ref low1, ref high1);
            Accumulate(row + 2 * columns, a, b, c, d, ref low2, ref high2);
            Accumulate(row + 3 * columns, a, b, c, d, ref low3, ref high3);
        }
        products[0] = (uint)Vector256.Sum(low0 + (high0 << 16));
        products[1] = (uint)Vector256.Sum(low1 + (high1 << 16));
        products[2] = (uint)Vector256.Sum(low2 + (high2 << 16));
        products[3] = (uint)Vector256.Sum(low3 + (high3 << 16));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void Accumulate(
        byte* entries, Vector256<short> evenLows, Vector256<short> oddLows, Vector256<short> evenHighs,
        Vector256<short> oddHighs, ref Vector256<int> low, ref Vector256<int> high)
    {
        var pairs = Vector256.Load((short*)entries);
        var even = pairs & Vector256.Create((short)0xff);
        low += Avx2.MultiplyAddAdjacent(even, evenLows);
        high += Avx2.MultiplyAddAdjacent(even, evenHighs);
        var odd = pairs >>> 8;
        low += Avx2.MultiplyAddAdjacent(odd, oddLows);
        high += Avx2.MultiplyAddAdjacent(odd, oddHighs);
    }
}
