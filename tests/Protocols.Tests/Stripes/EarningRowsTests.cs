using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Tests.Validators;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class EarningRowsTests
{
    static readonly ConsensusProfile Mainnet = ConsensusProfile.Mainnet with { IsFairLaunch = true };

    [Fact]
    public void The_rows_add_up_to_the_escrow_in_each_frame_whether_the_log_is_kept_or_lost()
    {
        var open = new OpenMarket(holders: 1, level: ChainLevel.Defaults, isFairLaunch: true);
        var (market, holder, account) = (open.Market, open.Holders[0], open.Account!);
        market.Apply(account, TestMarket.Limit(account, holder, 1) with { Allowance = 1_000 });
        market.Apply(holder, new Redeem(market.VoucherOf(account, holder, 30, 40)));
        var (kept, profile) = (PayoutLog.Empty, market.Chain.Genesis.Profile);
        IReadOnlyList<EarningRowView> rows = [];
        for (var frame = 0; frame < 2 * TestMarket.Term; frame++)
        {
            market.Step(frame % 16 == 15 ? [market.Sign(holder, market.Win(holder))] : []);
            var (head, escrow) = (market.Head.Header, market.EscrowOf(holder));
            var position = new MarketPosition(new(head.Number, head.Timestamp, market.State.Summary), escrow,
                market.State.OfferOf(holder.Key), [.. market.State.Deals], [])
            { Validator = open.Of(holder) };
            kept = PayoutLog.Decode(kept.Observe(position, profile.Market).Encode())!;
            foreach (var log in (PayoutLog[])[PayoutLog.Empty.Observe(position, profile.Market), kept])
            {
                rows = EarningRows.Of(position, position.Deals, log, profile);
                Assert.Equal(escrow.Balance + escrow.Bond - escrow.Funded,
                    rows.Aggregate(UInt128.Zero, static (sum, row) => sum + row.Units));
            }
        }
        Assert.Equal(["tickets", "rent", "reads", "jobs", "votes", "frames"], rows.Select(static row => row.Kind));
        Assert.DoesNotContain(rows, static row => row.Units == 0);
        var (rent, termDays) = (rows[1], TestMarket.Term / 86_400.0);
        Assert.Equal((15, false), (rows[0].Quantity, rent.IsEstimate));
        Assert.Equal(1, rent.UnitReward!.Value / (TestMarket.Price / termDays), 1e-6);
    }

    [Fact]
    public void Pay_that_was_not_measured_gets_its_quantity_from_the_price()
    {
        const ulong Price = 3_072;
        var escrow = new Escrow(default) { RentEarned = 2 * Price, Vouchers = new(5 * Price, Price, 0, 0, 0, 0) };
        var offer = new StorageOffer(default, [], 1, Price, 0) { Compute = new(1, default, Price) };
        var deal = new ChainDeal(default, default, 0, 0, 0) { Vouchers = new(Price, 0, new(Price, 0), 0, 0) };

        Assert.Equal([(0, false), (60, true), (5 * 1_024, true), (1_000, true)], Quantities(offer));
        Assert.Equal([(0, false), (null, true), (5 * 1_024, true), (null, true)], Quantities(null));

        IEnumerable<(double?, bool)> Quantities(StorageOffer? known) => EarningRows
            .Of(At(0, escrow) with { Offer = known }, [deal], PayoutLog.Empty, Mainnet)
            .Select(static row => (row.Quantity is { } exact ? Math.Round(exact, 6) : (double?)null, row.IsEstimate));
    }

    [Fact]
    public void The_rate_leaves_out_what_was_earned_before_the_log_and_follows_the_last_seven_periods()
    {
        var (log, units, rates) = (PayoutLog.Empty, 1_000_000UL, new Dictionary<double, UInt128>());
        for (var day = 0.0; day <= 20; day += 0.25, units += day <= 10 ? 100UL : 25)
        {
            var position = At(day, new Escrow(default) { Tickets = new(units, 1, []) });
            log = log.Observe(position, Mainnet.Market);
            rates[day] = EarningRows.Of(position, [], log, Mainnet)[0].DailyUnits;
        }
        Assert.Equal<UInt128>([0, 400, 400, 100], [rates[0], rates[0.25], rates[10], rates[18]]);
        Assert.InRange<UInt128>(rates[14], 200, 300);
        Assert.Equal(22, log.Entries.Count);
    }

    static MarketPosition At(double day, Escrow escrow) => new(
        new((ulong)(day * 8_640), new Instant(0) + TimeSpan.FromDays(day),
            MarketState.None.Summary with { Totals = new() { Tickets = new() { RecentUnits = 0 } } }),
        escrow, null, [], []);
}
