using System.Security.Cryptography;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>A leader sees somebody's request and adds a rival of its own to the same frame.</summary>
public sealed class RequestOrderTests
{
    const int Frames = 10_000;

    /// <summary>With one degree of freedom and p = 0.01.</summary>
    const double ChiSquareMax = 6.635;

    static Request Ask(Random random, Bytes32 signer)
        => new(default, (byte)RequestKind.Transfer, (ulong)random.NextInt64(), new byte[64], default, 0, 0, signer,
            default);

    /// <returns>In how many frames the rival was executed first.</returns>
    static int Won(Func<Random, Request, Request> rival, Func<IReadOnlyList<Request>, byte[], Request> first)
    {
        var random = new Random(20_26);
        var won = 0;
        for (var i = 0; i < Frames; i++)
        {
            var other = Ask(random, TestChain.Fill(1));
            var own = rival(random, other);
            // Nobody knows this pulse when the frame is cut.
            var pulse = SHA256.HashData(BitConverter.GetBytes(random.NextInt64()));
            won += first([own, other], pulse) == own ? 1 : 0;
        }
        return won;
    }

    static Request First(IReadOnlyList<Request> requests, byte[] pulse)
        => Execution.Ordered(requests, pulse).First().Request;

    static void AssertFair(int won)
    {
        Assert.InRange(won, Frames * 49 / 100, Frames * 51 / 100);
        var off = won - (Frames / 2.0);
        Assert.InRange(2 * off * off / (Frames / 2.0), 0, ChiSquareMax);
    }

    [Fact]
    public void A_rival_of_the_leader_comes_first_in_half_of_all_frames()
        => AssertFair(Won((random, _) => Ask(random, TestChain.Fill(2)), First));

    /// <summary>It makes 16 of them, and takes the one with the smallest hash that the pulse it knows puts first.
    /// </summary>
    [Fact]
    [Trait("speed", "slow")]
    public void Choosing_among_many_rivals_wins_nothing()
        => AssertFair(Won((random, other) =>
        {
            var known = SHA256.HashData(BitConverter.GetBytes(random.NextInt64()));
            Request[] tries = [.. Enumerable.Range(0, 16).Select(_ => Ask(random, TestChain.Fill(2)))];
            return tries.OrderBy(own => First([own, other], known) != own).ThenBy(own => own.RequestHash()).First();
        }, First));

    /// <summary>What the order by pulses is there for: as they were put into the frame, the rival is always first.
    /// </summary>
    [Fact]
    public void In_the_order_of_the_frame_it_would_always_come_first()
        => Assert.Equal(Frames, Won((random, _) => Ask(random, TestChain.Fill(2)), (requests, _) => requests[0]));
}
