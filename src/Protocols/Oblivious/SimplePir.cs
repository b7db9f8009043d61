using System.Runtime.InteropServices;
using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>SimplePIR: fetches one column of a byte matrix D without revealing which. Modulo 2^32, with a public random
/// A: hint = D A, query = A s + e + 2^24 unit(column), answer = D query; the top bytes of answer - hint s are the
/// column. A and the hint are column-major, with 1,024 columns.</summary>
sealed class SimplePir(ReadOnlySpan<byte> seed, int rows, int columns)
{
    public const int Dimension = 1024;

    const double Sigma = 6.4;
    const int NoiseMax = 64;
    const int ScaleBits = 24;

    /// <summary>For each k, the probability that |e| > k, scaled by 2^63.</summary>
    static readonly long[] Tails = TailsOfGaussian();

    readonly Aes128 _public = new(seed);

    /// <summary>Computes some of the hint's columns.</summary>
    public void FillHint(ReadOnlySpan<byte> matrix, int first, int count, Span<byte> hint)
    {
        var (vectors, line) = (new uint[count * columns], NewLine());
        for (var i = 0; i < count; i++)
            PublicColumn(first + i, line).CopyTo(vectors.AsSpan(i * columns));
        ByteMatrix.Multiply(matrix, columns, vectors,
            MemoryMarshal.Cast<byte, uint>(hint).Slice(first * rows, count * rows), ByteMatrix.Fastest);
    }

    /// <summary>Each query has a secret of its own: two with the same one would show their difference.</summary>
    public (byte[] Query, uint[] Secret) Ask(int column, Entropy entropy)
    {
        var (secret, line) = (new uint[Dimension], NewLine());
        var (query, draws) = (new uint[columns], new ulong[line.Length]);
        var chance = new Aes128(entropy(Aes128.BlockBytes));
        chance.Stream(0, secret.AsSpan());
        chance.Stream(Dimension, draws.AsSpan());
        for (var i = 0; i < columns; i++)
            query[i] = (uint)(Noise(draws[i]) + (((i ^ column) - 1) >>> 31 << ScaleBits));
        for (var i = 0; i < Dimension; i++)
            ByteMatrix.AddMultiple(query, PublicColumn(i, line), secret[i]);
        return (MemoryMarshal.AsBytes(query.AsSpan()).ToArray(), secret);
    }

    public byte[] Answer(ReadOnlySpan<byte> matrix, ReadOnlySpan<byte> query)
    {
        var answer = new byte[rows * sizeof(uint)];
        ByteMatrix.Multiply(matrix, columns, MemoryMarshal.Cast<byte, uint>(query),
            MemoryMarshal.Cast<byte, uint>(answer.AsSpan()), ByteMatrix.Fastest);
        return answer;
    }

    public byte[] Open(ReadOnlySpan<byte> hint, uint[] secret, ReadOnlySpan<byte> answer)
        => Array.ConvertAll(
            Unmask(hint, secret, answer), static word => (byte)((word + (1 << (ScaleBits - 1))) >> ScaleBits));

    /// <summary>answer - hint s: the column times 2^24, and noise.</summary>
    public uint[] Unmask(ReadOnlySpan<byte> hint, uint[] secret, ReadOnlySpan<byte> answer)
    {
        var words = MemoryMarshal.Cast<byte, uint>(answer).ToArray();
        for (var i = 0; i < Dimension; i++)
            ByteMatrix.AddMultiple(words, MemoryMarshal.Cast<byte, uint>(hint).Slice(i * rows, rows), 0 - secret[i]);
        return words;
    }

    // Reads the whole table without branching, so that timing does not leak the noise.
    static int Noise(ulong draw)
    {
        var (size, sign) = (0, -(int)(draw & 1));
        foreach (var tail in Tails)
            size += (int)(((long)(draw >> 1) - tail) >>> 63);
        return (size ^ sign) - sign;
    }

    static long[] TailsOfGaussian()
    {
        var (tails, sum) = (new double[NoiseMax], 0.0);
        for (var k = NoiseMax; k > 0; k--)
            tails[k - 1] = sum += 2 * Math.Exp(-k * k / (2 * Sigma * Sigma));
        return Array.ConvertAll(tails, tail => (long)Math.ScaleB(tail / (sum + 1), 63));
    }

    // Rounded up to whole cipher blocks.
    uint[] NewLine() => new uint[(columns + 3) & ~3];

    Span<uint> PublicColumn(int number, uint[] line)
    {
        _public.Stream((ulong)number << 32, line.AsSpan());
        return line.AsSpan(0, columns);
    }
}
