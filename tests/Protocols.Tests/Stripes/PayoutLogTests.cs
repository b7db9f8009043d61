using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class PayoutLogTests
{
    readonly TestHolder _holder = new();
    PayoutLog _log = PayoutLog.Empty;

    [Fact]
    public void Each_proved_period_is_entered_once_with_its_account_across_restarts()
    {
        Observe();
        var accounts = Rent(2);
        for (var frame = 0; frame < 4 * TestMarket.Period; frame++)
        {
            _holder.Run(1);
            // Each read has the deal of only one account, as a page has.
            foreach (var account in accounts)
                Observe(position => position with { Deals = [_holder.Chain.DealOf(account, _holder.Party)] });
        }
        Assert.All(accounts, account => Assert.Equal(_holder.Chain.EscrowOf(account).RentPaid,
            Sum(one => one.Reason == PayoutReason.Rent && one.Account == account.Key)));
        Assert.Equal(_holder.Escrow.EmissionEarned, Sum(static one => one.Reason == PayoutReason.Emission));
        Assert.InRange(_log.Entries.Count(static one => one.Reason == PayoutReason.Rent), 4, 8);
        Assert.DoesNotContain(_log.Entries, static one => one.Account.IsZero || one.IsEarlier);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Pay_that_the_log_has_missed_is_entered_as_a_sum(bool hasBegun)
    {
        if (hasBegun)
            Observe();
        Rent(1);
        _holder.Run(4 * TestMarket.Period);
        Observe();
        _holder.Run(TestMarket.Period / 2);
        Observe();
        Assert.Equal(_holder.Escrow.RentEarned, Sum(static one => one.Reason == PayoutReason.Rent));
        Assert.Equal(!hasBegun, _log.Entries.Single(static one
            => one is { Reason: PayoutReason.Rent, Account.IsZero: true }).IsEarlier);
    }

    [Fact]
    public void Vouchers_tickets_and_validating_are_told_apart_and_a_period_of_validating_is_one_entry()
    {
        Observe();
        foreach (var (emission, validated) in ((uint, uint)[])[(10, 10), (30, 30), (35, 5)])
        {
            Observe(position => position with
            {
                Escrow = position.Escrow with
                {
                    EmissionEarned = emission,
                    Vouchers = new() { ReadsEarned = 2, WorkEarned = 3 },
                    Tickets = position.Escrow.Tickets with { Units = 4 },
                },
                Validator = new Validator(default, default, []) { Pay = new() { ForVotes = new(0, validated) } },
            });
        }
        Assert.Equal([("reads", 2), ("jobs", 3), ("tickets", 4), ("validating", 35)],
            _log.ToView().Items.Select(static one => (one.Reason, (int)one.Units)));
    }

    [Fact]
    public void It_keeps_the_newest_entries_and_begins_new_totals_on_another_chain()
    {
        var first = _holder.Market.Position!;
        for (var units = 0u; units <= PayoutLog.EntriesMax + 2; units++)
            _log = _log.Observe(WithReads(units), TestMarket.Terms);
        Assert.Same(_log, _log.Observe(WithReads(PayoutLog.EntriesMax + 2), TestMarket.Terms));
        Observe(_ => WithReads(7) with { Head = first.Head with { Chain = new ChainId(1) } });
        Assert.Equal((PayoutLog.EntriesMax, 3UL, 7), (_log.Entries.Count, _log.Dropped, (int)_log.Entries[^1].Units));
        Assert.InRange(_log.Encode().Length, 0, PayoutLog.BytesMax / 2);

        MarketPosition WithReads(uint units)
            => first with { Escrow = first.Escrow with { Vouchers = new() { ReadsEarned = units } } };
    }

    [Fact]
    [Trait("wrong-bit", "Holder's payouts")]
    public void A_wrong_bit_or_a_missing_end_is_noticed()
    {
        Observe(static position => position with { Escrow = position.Escrow with { RentEarned = 5 } });
        var bytes = _log.Encode();
        for (var at = 0; at < bytes.Length; at++)
        {
            Assert.Null(PayoutLog.Decode(bytes.AsSpan(0, at)));
            Assert.Null(PayoutLog.Decode([.. bytes[..at], (byte)(bytes[at] ^ 1), .. bytes[(at + 1)..]]));
        }
    }

    TestParty[] Rent(int count)
    {
        TestParty[] accounts = [.. Enumerable.Range(0, count).Select(_ => _holder.Account())];
        foreach (var (index, account) in accounts.Index())
            _holder.Store(account, 4 + index);
        return accounts;
    }

    void Observe(Func<MarketPosition, MarketPosition>? change = null)
    {
        var (head, state) = (_holder.Chain.Head.Number, _holder.Chain.State);
        var position = new MarketPosition(
            new(head, default, state.Summary), _holder.Escrow, null, [.. state.Deals], []);
        _log = PayoutLog.Decode(_log.Observe(change?.Invoke(position) ?? position, TestMarket.Terms).Encode())!;
    }

    UInt128 Sum(Func<Payout, bool> counts)
        => _log.Entries.Where(counts).Aggregate(UInt128.Zero, static (sum, one) => sum + one.Units);
}
