using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.Erasure;

/// <summary>A matrix over <see cref="Gf256"/> that maps input buffers to output buffers, byte by byte. Immutable.
/// </summary>
sealed unsafe class GfMatrix
{
    const int SizeMax = 256, TableBytes = 32, RowsPerPass = 4;

    // A segment of all inputs stays in the cache for the passes after the first.
    const int SegmentBytes = 16 << 10;

    readonly int _rows, _columns;

    // Column-major, so that the tables of one input are adjacent.
    readonly byte[] _tables;

    /// <param name="rows">For each output, the coefficient of each input.</param>
    public GfMatrix(IReadOnlyList<byte[]> rows)
    {
        if (rows is not [{ Length: > 0 and <= SizeMax } first, ..] || rows.Count > SizeMax
            || rows.Any(row => row.Length != first.Length))
            throw new ArgumentException($"a matrix is rectangular, with 1 to {SizeMax} rows and columns", nameof(rows));
        (_rows, _columns) = (rows.Count, first.Length);
        _tables = new byte[_rows * _columns * TableBytes];
        for (var i = 0; i < _rows * _columns; i++)
        {
            var coefficient = rows[i % _rows][i / _rows];
            for (var nibble = 0; nibble < 16; nibble++)
            {
                _tables[i * TableBytes + nibble] = Gf256.Multiply(coefficient, (byte)nibble);
                _tables[i * TableBytes + 16 + nibble] = Gf256.Multiply(coefficient, (byte)(nibble << 4));
            }
        }
    }

    /// <summary>The widest vector of this processor, in bytes.</summary>
    public static int WidestVector
        => Avx512BW.IsSupported ? 64 : Avx2.IsSupported ? 32 : Vector128.IsHardwareAccelerated ? 16 : 1;

    /// <summary>The vector size to use: 1, 16, 32 or 64, and at most <see cref="WidestVector"/>.</summary>
    public int VectorBytes { get; init; } = WidestVector;

    /// <summary>All buffers have the same length, and no output overlaps another buffer.</summary>
    public void Apply(ReadOnlySpan<ReadOnlyMemory<byte>> inputs, ReadOnlySpan<Memory<byte>> outputs)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(inputs.Length, _columns);
        ArgumentOutOfRangeException.ThrowIfNotEqual(outputs.Length, _rows);
        var (length, pins) = (inputs[0].Length, new MemoryHandle[_columns + _rows]);
        var buffers = stackalloc byte*[pins.Length];
        try
        {
            for (var i = 0; i < pins.Length; i++)
            {
                var buffer = i < _columns ? inputs[i] : outputs[i - _columns];
                ArgumentOutOfRangeException.ThrowIfNotEqual(buffer.Length, length);
                pins[i] = buffer.Pin();
                buffers[i] = (byte*)pins[i].Pointer;
            }
            var done = VectorBytes switch
            {
                64 => Apply<GfLanes64, Vector512<byte>>(buffers, 0, length),
                32 => Apply<GfLanes32, Vector256<byte>>(buffers, 0, length),
                16 => Apply<GfLanes16, Vector128<byte>>(buffers, 0, length),
                _ => 0,
            };
            Apply<GfLanes1, byte>(buffers, done, length);
        }
        finally
        {
            foreach (ref var pin in pins.AsSpan())
                pin.Dispose();
        }
    }

    /// <returns>The offset after the last full vector.</returns>
    int Apply<TLanes, T>(byte** buffers, int start, int length) where TLanes : struct, IGfLanes<T> where T : unmanaged
    {
        var end = length - length % sizeof(T);
        fixed (byte* tables = _tables)
        {
            for (nint from = start; from < end; from += SegmentBytes)
            {
                var to = Math.Min(from + SegmentBytes, end);
                for (var row = 0; row < _rows; row += RowsPerPass)
                    Pass<TLanes, T>(buffers, tables, row, from, to);
            }
        }
        return end;
    }

    void Pass<TLanes, T>(byte** buffers, byte* tables, int row, nint from, nint to)
        where TLanes : struct, IGfLanes<T> where T : unmanaged
    {
        var left = _rows - row;
        if (left == 1) Rows<TLanes, T, One>(buffers, tables, row, from, to);
        else if (left == 2) Rows<TLanes, T, Two>(buffers, tables, row, from, to);
        else if (left == 3) Rows<TLanes, T, Three>(buffers, tables, row, from, to);
        else Rows<TLanes, T, Four>(buffers, tables, row, from, to);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    void Rows<TLanes, T, TCount>(byte** inputs, byte* tables, int row, nint from, nint to)
        where TLanes : struct, IGfLanes<T> where T : unmanaged where TCount : struct, IRowCount
    {
        unchecked
        {
            nint columns = _columns, stride = _rows * TableBytes;
            var outputs = inputs + columns + row;
            tables += row * TableBytes;
            for (var at = from; at < to; at += sizeof(T))
            {
                T a = default, b = default, c = default, d = default;
                var table = tables;
                for (nint column = 0; column < columns; column++, table += stride)
                {
                    var bytes = Unsafe.ReadUnaligned<T>(inputs[column] + at);
                    T low = TLanes.LowNibbles(bytes), high = TLanes.HighNibbles(bytes);
                    a = TLanes.MultiplyAdd(a, table, low, high);
                    if (TCount.Value > 1) b = TLanes.MultiplyAdd(b, table + TableBytes, low, high);
                    if (TCount.Value > 2) c = TLanes.MultiplyAdd(c, table + 2 * TableBytes, low, high);
                    if (TCount.Value > 3) d = TLanes.MultiplyAdd(d, table + 3 * TableBytes, low, high);
                }
                Unsafe.WriteUnaligned(outputs[0] + at, a);
                if (TCount.Value > 1) Unsafe.WriteUnaligned(outputs[1] + at, b);
                if (TCount.Value > 2) Unsafe.WriteUnaligned(outputs[2] + at, c);
                if (TCount.Value > 3) Unsafe.WriteUnaligned(outputs[3] + at, d);
            }
        }
    }

    // The JIT compiles the loop once for each count, without the branches.
    interface IRowCount
    {
        static abstract int Value { get; }
    }

    readonly struct One : IRowCount
    {
        public static int Value => 1;
    }

    readonly struct Two : IRowCount
    {
        public static int Value => 2;
    }

    readonly struct Three : IRowCount
    {
        public static int Value => 3;
    }

    readonly struct Four : IRowCount
    {
        public static int Value => 4;
    }
}
