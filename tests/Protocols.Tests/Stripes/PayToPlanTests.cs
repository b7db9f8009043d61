using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class PayToPlanTests
{
    const ulong Reserve = PayToPlan.FeeReserve;

    static readonly ConsensusProfile Profile = ConsensusProfile.Mainnet;

    [Theory]
    [InlineData(100 * Reserve, 5 * Reserve, 7 * Reserve)]
    [InlineData(100 * Reserve, 0, 2 * Reserve)]
    [InlineData(102 * Reserve, 0, 0)]
    [InlineData(0, 5 * Reserve, 0)]
    public void It_sends_neither_the_bond_nor_one_that_has_returned_nor_dust(ulong bond, ulong coins, ulong expected)
    {
        var escrow = new Escrow(default) { Funded = 100 * Reserve, RentEarned = 3 * Reserve, Bond = bond };
        Assert.Equal(expected, PayToPlan.Amount(coins, escrow, Profile));
    }

    [Fact]
    public void It_sends_nothing_while_the_bond_needs_money() => Assert.DoesNotContain(
        [null, OfferStates.Connecting, OfferStates.Unfunded, OfferStates.Offering, OfferStates.Unreachable,
            OfferStates.Left], PayToPlan.Allows);

    [Fact]
    public void A_payment_that_waits_or_has_failed_is_shown_with_its_reason()
    {
        var order = new TrackedOrder(1, "", OrderGoal.Pay(default, 1));
        Assert.Equal("order 1 is under way", PayToPlan.Describe(order));
        order.Await("no member answers");
        Assert.Equal("order 1 is under way: no member answers", PayToPlan.Describe(order));
        order.Fail("the coins are spent");
        Assert.Equal("order 1 has ended without proof: the coins are spent", PayToPlan.Describe(order));
    }

    [Fact]
    public void It_pays_once_a_period_and_sooner_only_after_a_failure()
    {
        var (start, period) = (new Instant(TimeSpan.TicksPerDay * 1_000), PayToPlan.Period(Profile));
        var order = new TrackedOrder(1, "", OrderGoal.Pay(default, 1)) { Placed = start };
        Assert.False(PayToPlan.IsDue(order, start + (2 * period), Profile));
        order.Abandon("");
        Assert.Equal([false, true, true], ((double[])[0.99, 1, -2])
            .Select(periods => PayToPlan.IsDue(order, start + (periods * period), Profile)));
        order.Fail("");
        Assert.True(PayToPlan.IsDue(order, start + (period / 4), Profile));
    }
}
