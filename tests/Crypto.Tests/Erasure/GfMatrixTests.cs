using QuilActors.Crypto.Erasure;

namespace QuilActors.Crypto.Tests.Erasure;

public sealed class GfMatrixTests
{
    public static TheoryData<int> VectorSizes
        => [.. ((int[])[1, 16, 32, 64]).Where(bytes => bytes <= GfMatrix.WidestVector)];

    [Fact]
    public void Every_element_but_zero_has_an_inverse()
        => Assert.All(Enumerable.Range(1, 255), a => Assert.Equal(1, Product(a, Gf256.Inverse((byte)a))));

    [Theory]
    [MemberData(nameof(VectorSizes))]
    public void Every_kernel_equals_bitwise_multiplication_and_stays_inside_its_outputs(int vectorBytes)
    {
        var random = new Random(vectorBytes);
        foreach (var length in (int[])[0, 1, 15, 64, 97, 16_384 + 77])
        {
            for (var count = 1; count <= 9; count++)
            {
                var columns = random.Next(1, 6);
                var (rows, inputs) = (Buffers(random, count, columns), Buffers(random, columns, length));
                var outputs = Buffers(random, count, length + 2);
                byte[][] expected = [.. rows.Zip(outputs, byte[] (row, output)
                    => [output[0], .. Enumerable.Range(0, length).Select(at => Dot(row, inputs, at)), output[^1]])];

                new GfMatrix(rows) { VectorBytes = vectorBytes }
                    .Apply([.. inputs], [.. outputs.Select(output => output.AsMemory(1, length))]);

                Assert.Equal(expected, outputs);
            }
        }
    }

    [Fact]
    public void Buffers_of_different_lengths_are_refused()
        => Assert.Throws<ArgumentOutOfRangeException>(() => new GfMatrix([[1]]).Apply([new byte[64]], [new byte[63]]));

    static byte Dot(byte[] row, byte[][] inputs, int at)
        => (byte)row.Zip(inputs, (factor, input) => Product(factor, input[at])).Aggregate((a, b) => a ^ b);

    static int Product(int a, int b)
        => b == 0 ? 0 : ((b & 1) * a) ^ Product((a << 1) ^ ((a >> 7) * 0x11d), b >> 1);

    static byte[][] Buffers(Random random, int count, int length)
    {
        byte[][] buffers = [.. Enumerable.Range(0, count).Select(_ => new byte[length])];
        Array.ForEach(buffers, random.NextBytes);
        return buffers;
    }
}
