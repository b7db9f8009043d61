using System.Globalization;
using System.Numerics;
using System.Text.Json;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class RewardProfileTests
{
    const string Vectors = "consensus/economics_vectors.json";

    static Bytes32 Prover(int number) => new(Enumerable.Repeat((byte)number, 32).ToArray());

    static JsonElement[] Rows(string name)
    {
        using var file = JsonDocument.Parse(File.ReadAllText(SharedVectors.Path(Vectors)));
        return [.. file.RootElement.GetProperty(name).EnumerateArray().Select(row => row.Clone())];
    }

    static BigInteger Big(JsonElement row, string name)
        => BigInteger.Parse(row.GetProperty(name).GetString()!, CultureInfo.InvariantCulture);

    static UInt128 PaidTo(string profile, FrameWork work, int prover)
        => RewardProfile.Find(profile)!.Policy(160_000).Reward(work).Provers
            .SingleOrDefault(paid => paid.Prover == Prover(prover))?.Units ?? 0;

    static UInt128[] PaidToAll(string profile, FrameWork work)
        => [PaidTo(profile, work, 1), PaidTo(profile, work, 2), PaidTo(profile, work, 3)];

    [VectorFact(Vectors)]
    public void Release_2_0_1_pays_every_published_amount()
    {
        var rows = Rows("v201MintUnits");
        Assert.Equal(44, rows.Length);
        Assert.All(rows, row => Assert.Equal(Big(row, "expected"), (BigInteger)MintReward.UnitsOf(
            row.GetProperty("scale").GetInt32(), row.GetProperty("ring").GetInt32())));
    }

    [VectorFact(Vectors)]
    public void Release_2_1_pays_every_published_amount()
    {
        var rows = Rows("reward");
        Assert.Equal(8, rows.Length);
        foreach (var row in rows)
        {
            var world = Big(row, "worldStateBytes");
            var basis = Emission.Basis(
                row.GetProperty("difficulty").GetUInt64(), world, row.GetProperty("units").GetUInt64());
            var sum = row.GetProperty("allocations").EnumerateArray().Aggregate(UInt128.Zero, (sum, one) => sum
                + PomwReward.OfRing(Big(one, "stateSize"), (int)Big(one, "ring"), basis, world, Big(one, "shards")));
            Assert.Equal(Big(row, "expected"), sum);
        }
    }

    [Fact]
    public void The_same_frame_is_paid_by_the_rules_of_each_release()
    {
        // Two shards of the same size: one prover holds both, the other is in the second ring of one.
        var work = new FrameWork(Prover(3),
        [
            new AcceptedProof(Prover(1), Prover(8), 1 << 29, 0, 9),
            new AcceptedProof(Prover(1), Prover(9), 1 << 29, 0, 9),
            new AcceptedProof(Prover(2), Prover(9), 1 << 29, 1, 9),
        ], 1 << 30, 2)
        { Shards = 2 };
        foreach (var profile in (string[])["v1.4.18", "v1.4.19"])
            Assert.Equal([1_200_000, 1_200_000, 1_200_000], PaidToAll(profile, work));
        Assert.Equal([8 * Emission.UnitsPerQuil, 2 * Emission.UnitsPerQuil, 0], PaidToAll("v2.0.1", work));
        // 1,024 QUIL / (2 * 2 * sqrt(2)) for each shard, and an eighth of it for the prover.
        var shard = IntegerRoot.SquareRoot(
            BigInteger.Pow(new BigInteger(512) * Emission.UnitsPerQuil, 2) / 8);
        Assert.Equal([(UInt128)(2 * shard / 8), (UInt128)(shard / 2 / 8), 0], PaidToAll("v2.1", work));
    }

    [Fact]
    public void An_empty_world_pays_nothing_by_its_size()
    {
        Assert.Equal(UInt128.Zero, PaidTo("v2.1", new FrameWork(Prover(1), [], 0, 1), 1));
        Assert.Throws<DivideByZeroException>(() => PomwReward.OfRing(1, 0, 1, 0, 1));
        Assert.Throws<DivideByZeroException>(() => PomwReward.OfRing(1, 0, 1, 1, 0));
        Assert.Equal(UInt128.Zero, PomwReward.OfRing(1 << 30, 63, 1 << 30, 1, 1));
        Assert.Null(RewardProfile.Find("v3"));
    }
}
