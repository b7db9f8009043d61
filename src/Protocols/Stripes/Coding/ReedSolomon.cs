using QuilActors.Crypto.Erasure;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A systematic Reed-Solomon code with a Cauchy matrix. Pieces below k are the data. Piece i from k onwards is
/// the sum of data piece j times 1 / (i xor j). The code works on each offset separately, so any range of the pieces
/// can be coded by itself.</summary>
static class ReedSolomon
{
    /// <summary>Computes the parity pieces, from piece k onwards.</summary>
    public static void Encode(ReadOnlySpan<ReadOnlyMemory<byte>> data, ReadOnlySpan<Memory<byte>> parity)
    {
        var k = data.Length;
        if (parity.IsEmpty)
            return;
        new GfMatrix([.. Enumerable.Range(k, parity.Length).Select(index => Row(k, index))]).Apply(data, parity);
    }

    /// <summary>Computes any pieces from exactly k distinct pieces.</summary>
    public static void Reconstruct(
        IReadOnlyList<(int Index, ReadOnlyMemory<byte> Bytes)> sources,
        IReadOnlyList<(int Index, Memory<byte> Bytes)> targets)
    {
        if (targets.Count == 0)
            return;
        var k = sources.Count;
        var inverse = Invert([.. sources.Select(source => Row(k, source.Index))]);
        new GfMatrix([.. targets.Select(target => Multiply(Row(k, target.Index), inverse))]).Apply(
            [.. sources.Select(static source => source.Bytes)], [.. targets.Select(static target => target.Bytes)]);
    }

    static byte[] Row(int k, int index)
    {
        var row = new byte[k];
        for (var j = 0; j < k; j++)
            row[j] = index >= k ? Gf256.Inverse((byte)(index ^ j)) : (byte)(index == j ? 1 : 0);
        return row;
    }

    static byte[] Multiply(byte[] row, byte[][] matrix)
    {
        var product = new byte[row.Length];
        for (var i = 0; i < row.Length; i++)
            AddMultiple(product, matrix[i], row[i]);
        return product;
    }

    // Gauss-Jordan elimination on the matrix with the identity appended.
    static byte[][] Invert(byte[][] matrix)
    {
        var k = matrix.Length;
        byte[][] rows = [.. matrix.Select(byte[] (row, i) => [.. row, .. Row(k, i)])];
        for (var column = 0; column < k; column++)
        {
            var found = Array.FindIndex(rows, column, row => row[column] != 0);
            Invariant.Require(found >= 0, "the source pieces are distinct");
            var pivot = new byte[2 * k];
            AddMultiple(pivot, rows[found], Gf256.Inverse(rows[found][column]));
            rows[found] = rows[column];
            rows[column] = pivot;
            foreach (var row in rows.Where(row => row != pivot))
                AddMultiple(row, pivot, row[column]);
        }
        return [.. rows.Select(row => row[k..])];
    }

    static void AddMultiple(byte[] sum, byte[] row, byte factor)
    {
        for (var i = 0; factor != 0 && i < sum.Length; i++)
            sum[i] ^= Gf256.Multiply(row[i], factor);
    }
}
