using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>Each holder is a letter: . is honest, F fails, S is silent, L lies, R lies only about partial ranges, T
/// truncates its answers, and M answers that its piece is missing.</summary>
public sealed class StripeReadTests
{
    static readonly PieceMask Mask = new(new byte[32], default);

    // With pieces of 100 bytes: a whole piece, a block inside one, one across three, and one before the padding.
    static readonly byte[][] Blocks = [.. ((int[])[100, 30, 200, 68]).Select(static size
        => new Random(size).GetItems<byte>([1, 2, 3, 250], size))];

    static readonly byte[][] Pieces = StripeCodec.Encode(new ErasureCode(4, 6), Mask, [.. Blocks]);

    static readonly Stripe Coded = new(default, 1, 4, 100, [.. Pieces.Select(static one => StripeCodec.RootOf(one))],
        [.. Blocks.Select(static block => new BlobRef(Hashes.Sha256(block), (uint)block.Length))]);

    readonly List<PieceRange> _requests = [];
    readonly Random _random = new(1);

    [Fact]
    public void Healthy_holders_are_asked_only_for_the_bytes_of_the_block()
    {
        Assert.True(Read(2, "......").IsComplete);
        Assert.Equal([new(1, 30, 70), new(2, 0, 100), new(3, 0, 30)], _requests);
    }

    [Theory]
    [InlineData(".F....")]
    [InlineData(".S....")]
    public void A_failed_or_late_range_is_decoded_from_that_range_of_k_others(string holders)
    {
        Assert.True(Read(1, holders).IsComplete);
        Assert.Equal([new(1, 0, 30), new(0, 0, 30), new(2, 0, 30), new(3, 0, 30), new(4, 0, 30)], _requests);
    }

    [Theory]
    [InlineData(".F....", false)]
    [InlineData(".FFFFF", true)]
    public void An_avoided_holder_is_asked_only_if_the_others_do_not_suffice(string holders, bool isAsked)
    {
        Assert.True(Read(0, holders, avoided: 0).IsComplete);
        Assert.Equal(isAsked, _requests.Exists(static range => range.Piece == 0));
    }

    [Theory]
    [InlineData(".L....", 1)]
    [InlineData(".R....", 1)]
    [InlineData(".T....", 1)]
    [InlineData(".F..L.", 4)]
    [InlineData(".F..R.", 4)]
    public void The_liar_is_named(string holders, int liar) => Assert.Equal([liar], Read(1, holders).WrongPieces);

    [Fact]
    public void Any_two_faults_are_tolerated_and_more_never_give_wrong_bytes_or_blame_an_honest_holder()
    {
        var failed = 0;
        for (var round = 0; round < 5000; round++)
        {
            var holders = _random.GetString("......FSLRT", 6);
            var read = Read(round % Blocks.Length, holders, avoided: _random.Next(12));
            Assert.True(read.IsComplete || holders.Count('.') < 4, holders);
            Assert.All(read.WrongPieces, piece => Assert.Contains(holders[piece], "LRT"));
            Assert.InRange(_requests.Count, 1, 12);
            failed += read.IsComplete ? 0 : 1;
        }
        Assert.NotEqual(0, failed);
    }

    [Fact]
    public void Whether_a_stripe_can_supply_a_block_predicts_the_read()
    {
        var up = Coded.Roots[0];
        for (var round = 0; round < 200; round++)
        {
            var (holders, block) = (_random.GetString(".F", 6), round % Blocks.Length);
            var stripe = Coded with { Holders = [.. holders.Select(holder => holder == '.' ? up : default)] };
            Assert.Equal(Read(block, holders).IsComplete, stripe.CanSupply(Coded.Blocks[block].Hash, key => key == up));
        }
    }

    [Fact]
    public void A_block_is_lost_exactly_if_the_return_of_the_failed_holders_would_not_help()
    {
        for (var round = 0; round < 2000; round++)
        {
            var (holders, block) = (_random.GetString("..FMMT", 6), round % Blocks.Length);
            Assert.Equal(!Read(block, holders.Replace('F', '.')).IsComplete, Read(block, holders).IsLost);
        }
        Assert.True(Read(0, "LLL...").IsLost);
    }

    StripeRead Read(int block, string holders, int avoided = -1)
    {
        var (result, open) = (new byte[Blocks[block].Length], new List<PieceRange>());
        var read = new StripeRead(Coded, Mask, Coded.Blocks[block].Hash, result,
            holders.Select((_, piece) => piece == avoided ? HolderRank.Avoided : HolderRank.Preferred));
        _requests.Clear();
        while (read.Advance() is var requests && read.IsWaiting && open.Count + requests.Count > 0)
        {
            _requests.AddRange(requests);
            open.AddRange(requests);
            var range = open[_random.Next(open.Count)];
            open.Remove(range);
            Answer(read, range, holders[range.Piece]);
        }
        if (read.IsComplete)
            Assert.Equal(Blocks[block], result);
        return read;
    }

    static void Answer(StripeRead read, PieceRange range, char holder)
    {
        var bytes = Pieces[range.Piece].AsSpan(range.Offset, range.Length).ToArray();
        if (holder == 'L' || (holder == 'R' && range.Length < Coded.PieceLength))
            bytes[0] ^= 1;
        if (holder is 'F' or 'M') read.OnFailure(range);
        else if (holder == 'S') read.OnLate(range);
        else read.OnAnswer(range, holder == 'T' ? bytes[1..] : bytes);
        if (holder == 'M')
            read.OnLost(range.Piece);
    }
}
