using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class StewardRulesTests
{
    static readonly StorageTuning Tuning = StorageTuning.Devnet;

    [Fact]
    public void Placement_fills_unequal_holders_in_zones_up_to_the_reported_capacity()
    {
        var (random, code) = (new Random(1), new ErasureCode(3, 5));
        for (var round = 0; round < 30; round++)
        {
            HolderSpace[] holders = [.. Enumerable.Range(0, 9).Select(_ => random.Next(20, 200))
                .Select((size, i) => new HolderSpace(KeyOf(i), $"z{i % 3}", size, size, HolderCondition.Healthy))];
            var (placement, stored) = (new PiecePlacement(holders, 1), 0L);
            for (; placement.TakeAll(code, 1, PiecePurpose.NewData) is { } chosen; stored += code.K)
            {
                Assert.Equal(code.N, chosen.Distinct().Count());
                Assert.All(holders.Where(holder => chosen.Contains(holder.Key)).CountBy(holder => holder.Domain),
                    zone => Assert.InRange(zone.Value, 1, code.Parity));
            }
            Assert.InRange((double)stored / PiecePlacement.Capacity(code, holders, 1), 0.9, 1);
        }
    }

    [Fact]
    public void Full_blocks_come_first_and_a_stripe_has_at_most_1024_blocks()
    {
        var blocks = Enumerable.Range(0, 2_005)
            .Select(index => new BlobRef(KeyOf(index), index < 2_000 ? 17u : ErasureCode.PieceBytesMax)).ToList();
        var packer = new StripePacker(new(4, 6), Tuning);
        var stripes = packer.Pack(blocks, withRemainder: true);
        Assert.Equal([4, 1_024, 977], stripes.Select(stripe => stripe.Count));
        Assert.Equal(blocks[^1], stripes[1][0]);
        Assert.Equal(2, packer.Pack(blocks, withRemainder: false).Count);
    }

    [Theory]
    [InlineData(4, 6, 1, 1)]
    [InlineData(4, 6, 3, 0)]
    [InlineData(10, 30, 5, 0)]
    [InlineData(10, 30, 6, 6)]
    public void Repair_begins_at_a_third_of_the_parity_and_needs_k_pieces(int k, int n, int missing, int rebuilt)
    {
        var roster = RosterOf(n);
        Bytes32[] keys = [.. roster.All.Select(holder => holder.Key)];
        foreach (var holder in roster.All.Skip(missing))
            holder.Pieces.OnListed(new Deal(null, PieceList.Empty.With(new([new(holder.Key, 32)], []))), []);
        var stripe = new Stripe(default, 1, k, 32, keys, []) { Holders = keys };
        Assert.Equal(rebuilt, new StripeAssessment(stripe, roster).ToRebuild.Count);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(60, false)]
    public void Only_frequent_slow_reads_make_a_holder_slow(int secondsBetween, bool isSlow)
    {
        var holder = RosterOf(1).All[0];
        for (var i = 0; i < 10; i++)
        {
            holder.Advance(TimeSpan.FromSeconds(secondsBetween), countsSilence: true);
            holder.OnFailedRead(default, HolderLapse.Slow);
        }
        Assert.Equal(isSlow, holder.Describe().Condition == HolderCondition.Slow);
    }

    [Fact]
    public void Truncated_messages_are_refused()
    {
        var request = new StewardRequest(StewardOrders.Audit, [new(KeyOf(1), KeyOf(2), HolderLapse.WrongBytes)]);
        var (asked, told) = (request.Encode(), StewardReport.Failed("no quorum").Encode());
        Assert.Equal(request.Suspects, StewardRequest.Decode(asked)!.Suspects);
        Assert.Equal(told, StewardReport.Decode(told)!.Encode());
        Assert.All(Enumerable.Range(0, asked.Length), end => Assert.Null(StewardRequest.Decode(asked.AsSpan(0, end))));
        Assert.All(Enumerable.Range(0, told.Length), end => Assert.Null(StewardReport.Decode(told.AsSpan(0, end))));
    }

    static Bytes32 KeyOf(int number) => new([.. BitConverter.GetBytes(number), .. new byte[28]]);

    static HolderRoster RosterOf(int count)
    {
        var roster = new HolderRoster(Tuning);
        HolderRecord[] records = [.. Enumerable.Range(0, count).Select(i => new HolderRecord(KeyOf(i), $"h{i}", []))];
        roster.Update(CatalogSummary.Empty with { Holders = records }, default);
        foreach (var holder in roster.All)
            holder.Pieces.OnListed(Deal.None, []);
        return roster;
    }
}
