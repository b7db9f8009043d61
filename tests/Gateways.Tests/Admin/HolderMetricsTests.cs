using System.Diagnostics.Metrics;
using QuilActors.Gateways.Metrics;
using QuilActors.Protocols.Admin;

namespace QuilActors.Gateways.Tests.Admin;

public sealed class HolderMetricsTests
{
    [Theory]
    [InlineData(null, 0, 0, 0)]
    [InlineData("disk full", 0, 0, 1)]
    [InlineData(null, 3, 0, 1)]
    [InlineData(null, 0, 3, 1)]
    public void A_failed_disk_and_damaged_or_unlisted_pieces_are_problems(
        string? problem, int damaged, int unlisted, int expected)
    {
        using var meter = new Meter("quil.holder-test");
        using var text = new MetricsText(one => one == meter);
        HolderMetrics.Register(meter,
            () => new("h1", default, null, 0, 0, 0, 0, 0, 0, damaged, null, problem) { UnlistedPieces = unlisted });
        Assert.Contains($"\nquil_holder_problem {expected}\n", text.Write(), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_row_of_the_earnings_has_its_series_unless_its_quantity_is_unknown()
    {
        using var meter = new Meter("quil.holder-test");
        using var text = new MetricsText(one => one == meter);
        EarningRowView[] rows = [new("tickets", "winners", 4, 20, 7), new("jobs", "Gfuel", null, 3, 0)];
        HolderMetrics.Register(meter, () => new("h1", default, null, 0, 0, 0, 0, 0, 0, 0, null, null)
        { Market = new(OfferStates.Offered, "", 8) { Earnings = rows } });
        string[] expected =
        [
            """earned_daily_units{kind="jobs"} 0""", """earned_daily_units{kind="tickets"} 7""",
            """earned_quantity{kind="tickets"} 4""", """earned_units{kind="jobs"} 3""",
            """earned_units{kind="tickets"} 20""", """unit_reward_units{kind="tickets"} 5""",
        ];
        Assert.Equal(expected.Select(static line => $"quil_holder_{line}"), text.Write().Split('\n')
            .Where(static line => line.Contains("{kind=", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("its winners expire", 1)]
    public void Earning_the_bond_is_healthy_unless_the_winners_expire(string? problem, int expected)
    {
        using var meter = new Meter("quil.holder-test");
        using var text = new MetricsText(one => one == meter);
        var tickets = new HolderTicketsView(TicketStates.Making, "bond", 1) { Won = 3, Problem = problem };
        HolderMetrics.Register(meter, () => new("h1", default, null, 0, 0, 0, 0, 0, 0, 0, null, null)
        { Market = new(OfferStates.Earning, "", 8) { Tickets = tickets } });
        Assert.All([$"problem {expected}", "tickets_making 1", "tickets_won 3"],
            line => Assert.Contains($"\nquil_holder_{line}\n", text.Write(), StringComparison.Ordinal));
    }
}
