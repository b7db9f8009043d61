using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class StripeCodecTests
{
    static readonly PieceMask Mask = new(new byte[32], new Bytes32("the identifier of a test stripe."u8));

    [Fact]
    public void A_known_text_gives_the_known_parity()
    {
        byte[][] parity = [new byte[4], new byte[4]];

        ReedSolomon.Encode([.. "QuilActors piece"u8.ToArray().Chunk(4)], [.. parity]);

        Assert.Equal(["2d3fe507", "04c54041"], parity.Select(piece => Convert.ToHexStringLower(piece)));
    }

    [IsaLFact]
    public void The_parity_equals_that_of_isa_l()
    {
        var random = new Random(1);
        foreach (var (k, n) in ((int, int)[])[(1, 2), (2, 3), (4, 6), (5, 8), (10, 30), (1, 64), (63, 64)])
        {
            var length = random.Next(20_000, 40_000);
            var (data, expected) = (IsaL.Buffers(k, length), IsaL.Buffers(n - k, length));
            Array.ForEach(data, random.NextBytes);
            IsaL.Encoder(data, expected)();

            var pieces = StripeCodec.Encode(new(k, n), Mask, [.. data]);

            Assert.Equal(expected, pieces.Select((piece, index) => Unmasked(index, 0, piece)).Skip(k));
        }
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(4, 6)]
    [InlineData(10, 30)]
    [InlineData(32, 64)]
    public void Any_range_of_any_k_pieces_rebuilds_that_range_of_all_pieces(int k, int n)
    {
        var random = new Random(n);
        var pieces = StripeCodec.Encode(new(k, n), Mask, [RandomBytes(random, 300 * k - 1)]);
        int[] indexes = [.. Enumerable.Range(0, n)];
        for (var trial = 0; trial < 60; trial++)
        {
            random.Shuffle(indexes);
            var start = random.Next(200);
            var range = start..(start + random.Next(1, 100));

            var rebuilt = StripeCodec.Rebuild(Mask,
                [.. indexes[..k].Select(index => (index, (ReadOnlyMemory<byte>)pieces[index][range]))], indexes, start);

            Assert.Equal(indexes.Select(index => pieces[index][range]), rebuilt);
        }
    }

    [Fact]
    public void Each_block_is_read_from_its_ranges_of_the_data_pieces()
    {
        var random = new Random(2);
        byte[][] blocks = [.. ((int[])[5000, 900, 64, 17, 1]).Select(size => RandomBytes(random, size))];
        var (pieces, start) = (StripeCodec.Encode(new(4, 6), Mask, [.. blocks]), 0);

        foreach (var block in blocks)
        {
            Assert.Equal(block, StripeCodec.RangesOf(pieces[0].Length, start, block.Length).SelectMany(range
                => Unmasked(range.Piece, range.Offset, pieces[range.Piece].AsSpan(range.Offset, range.Length))));
            start += block.Length;
        }
    }

    [Fact]
    public void Equal_data_gives_different_pieces_in_every_position_and_stripe()
    {
        var roots = ((PieceMask[])[Mask, new(new byte[32], Bytes32.Zero)])
            .SelectMany(mask => StripeCodec.Encode(new(1, 64), mask, [new byte[1]]))
            .Select(piece => StripeCodec.RootOf(piece));

        Assert.Equal(128, roots.Distinct().Count());
    }

    [Theory]
    [InlineData("4/6", "4/6")]
    [InlineData(" 10 / 30 ", "10/30")]
    [InlineData("4+2", "4/6")]
    [InlineData("6/4", null)]
    [InlineData("4/4", null)]
    [InlineData("0/2", null)]
    [InlineData("4/65", null)]
    [InlineData("4/6/8", null)]
    [InlineData("4", null)]
    public void A_code_is_parsed_within_its_limits(string text, string? expected)
        => Assert.Equal(expected, ErasureCode.TryParse(text, out var code) ? code.ToString() : null);

    static byte[] Unmasked(int piece, int offset, ReadOnlySpan<byte> masked)
    {
        var bytes = new byte[masked.Length];
        Mask.Apply(piece, offset, masked, bytes);
        return bytes;
    }

    static byte[] RandomBytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    sealed class IsaLFactAttribute : FactAttribute
    {
        public IsaLFactAttribute() => Skip = IsaL.IsInstalled ? null : IsaL.Missing;
    }
}
