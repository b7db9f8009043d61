using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Consensus;

/// <summary>Random requests of parties that both buy and sell. <see cref="TestMarket"/> counts all units in each frame.
/// </summary>
public sealed class MarketConservationTests
{
    [Fact]
    public void No_sequence_of_requests_creates_units_or_locks_them_for_ever()
    {
        var applied = new HashSet<RequestKind>();
        for (var seed = 0; seed < Tier.Count(fast: 2, all: 4, soak: 200); seed++)
        {
            var market = new TestMarket(chargesFees: seed % 2 == 1, level: ChainLevel.Resilience);
            var random = new Random(seed);
            TestParty[] parties = [market.Holder(), market.Holder(), market.Holder(4 * TestMarket.PieceBytes)];
            var kinds = new Dictionary<Bytes32, RequestKind>();
            for (var frame = 0; frame < 400; frame++)
            {
                var requests = Enumerable.Range(0, 3).Select(_ => Draw(market, parties, random)).ToArray();
                foreach (var request in requests)
                    kinds[request.RequestHash()] = (RequestKind)request.Kind;
                market.Step(requests);
                applied.UnionWith(market.Head.Executed.Where(one => one.Result == RequestResult.Applied)
                    .Select(one => kinds[one.Hash]));
                Assert.All(market.State.Escrows, escrow => Assert.True(escrow.BondedBytes <= escrow.Bond));
            }
            AssertAllIsReleased(market);
        }
        Assert.Equal(8, applied.Count);
    }

    static void AssertAllIsReleased(TestMarket market)
    {
        market.Run(TestMarket.Period);
        market.RunUntil(() => market.State.Deals.Count == 0);
        Assert.All(market.State.Escrows, escrow
            => Assert.Equal((UInt128.Zero, 0, 0UL), (escrow.Reserved, escrow.DealCount, escrow.BondedBytes)));
        // Only rounding remainders are left, of less than a unit for each change of a deal.
        Assert.True(market.State.Totals.PoolUnits < 2_000);
    }

    static Request Draw(TestMarket market, TestParty[] parties, Random random)
    {
        random.Shuffle(parties);
        var (account, holder) = (parties[0], parties[1]);
        var (deal, escrow) = (market.State.DealOf(account.Key, holder.Key), market.EscrowOf(account));
        var set = TestMarket.Limit(account, holder, random.Next(1, 6));
        var offer = TestMarket.Offer(holder, (ulong)market.EscrowOf(holder).Bond);
        return random.Next(40) switch
        {
            0 => market.Sign(parties[random.Next(3)], new EndDeal(account.Key, holder.Key, 0, deal?.OpenedAt ?? 0)),
            1 => market.Sign(account, set with { Price = ulong.MaxValue }),
            2 => market.Sign(account, set with { LimitBytes = MarketTerms.DealBytesMax }),
            3 => market.Sign(holder, offer with { SizeBytes = 0, Bond = random.Next(2) == 0 ? 0 : offer.Bond }),
            < 6 => market.Sign(holder, offer),
            < 8 => market.Sign(account, new FundEscrow(market.GiveCoin(account, 10_000_000), holder.Address)),
            < 12 => market.Sign(account, new WithdrawEscrow(escrow.Available, escrow.Withdrawn)),
            < 18 => market.Sign(holder, market.Commit(account, holder, random.Next(6))),
            < 32 when deal?.Challenge is not null => market.Sign(holder, market.Answer(deal)),
            < 34 when deal is not null => market.Sign(holder, new Redeem(
                market.VoucherOf(account, holder, (ulong)random.Next(1_000_000), (ulong)random.Next(1_000_000)))),
            < 36 => market.Sign(account, set with { Allowance = (ulong)random.Next(2_000_000) }),
            _ => market.Sign(account, set),
        };
    }
}
