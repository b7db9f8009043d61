using System.Numerics;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Protocols.Tests.Comms.Mix;

public sealed class F61Tests
{
    static readonly ulong[] Samples
        = [0, 1, 2, 1UL << 60, F61.P - 2, F61.P - 1, .. new SeedStream(new byte[32]).Elements(60)];

    [Fact]
    public void Arithmetic_is_that_of_big_integers()
    {
        foreach (var (a, b) in Samples.SelectMany(a => Samples.Select(b => (a, b))))
        {
            Assert.Equal((a + b) % F61.P, F61.Add(a, b));
            Assert.Equal((a + F61.P - b) % F61.P, F61.Subtract(a, b));
            Assert.Equal((BigInteger)a * b % F61.P, F61.Multiply(a, b));
        }
        Assert.All(Samples[1..], a => Assert.Equal(1UL, F61.Multiply(a, F61.Invert(a))));
        Assert.Equal(Samples.Zip(Samples[1..]).Aggregate(BigInteger.Zero, (sum, pair)
            => sum + (BigInteger)pair.First * pair.Second) % F61.P, F61.Dot(Samples.AsSpan(1), Samples));
        Assert.Equal(
            Samples.Aggregate(BigInteger.Zero, (sum, a) => sum + (BigInteger)a * a) % F61.P, F61.Dot(Samples, Samples));
    }

    [Fact]
    public void Sums_of_the_largest_products_do_not_overflow()
    {
        ulong[] minusOnes = [.. Enumerable.Repeat(F61.P - 1, 200)];
        for (var count = 0; count <= minusOnes.Length; count++)
            Assert.Equal((ulong)count, F61.Dot(minusOnes.AsSpan(0, count), minusOnes));
    }

    [Fact]
    public void Values_from_p_on_and_wrong_lengths_are_refused()
    {
        Assert.True(F61.AreElements(F61.ToBytes([0, F61.P - 1]), 2));
        Assert.False(F61.AreElements(F61.ToBytes([0, F61.P]), 2));
        Assert.False(F61.AreElements(new byte[17], 2));
    }

    /// <summary>RFC 8439, A.1, the first vector.</summary>
    [Fact]
    public void A_seed_is_stretched_by_ChaCha20() => Assert.Equal(
        "76b8e0ada0f13d90405d6ae55386bd28bdd219b8a08ded1aa836efcc8b770dc7",
        MixNetwork.Hex(new SeedStream(new byte[32]).Seed()));
}
