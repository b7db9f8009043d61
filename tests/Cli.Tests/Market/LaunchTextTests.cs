using QuilActors.Cli.Market;
using QuilActors.Gateways.Admin;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Cli.Tests.Market;

public sealed class LaunchTextTests
{
    const ulong Quil = 8_000_000_000;

    static readonly TicketPool Pool = new() { PotUnits = 512 * Quil, Paid = 7, PaidUnits = 9 * Quil, Surplus = 1_080 };

    [Fact]
    public void The_status_of_a_fair_launch_shows_its_tickets_and_what_was_burned()
    {
        var lines = LaunchText.Lines(View(ConsensusProfile.Mainnet, Pool)).ToDictionary();

        Assert.Matches(@"^7 paid with 9\S* QUIL; the next gets 2\S* QUIL, and one try in 1024 wins$", lines["tickets"]);
        Assert.StartsWith("5", lines["burned"], StringComparison.Ordinal);
        Assert.Contains("level 9", lines["warning"], StringComparison.Ordinal);
        Assert.DoesNotContain(
            "warning", LaunchText.Lines(View(ConsensusProfile.Mainnet, Pool with { RecentUnits = 0 })).ToDictionary());
        Assert.Empty(LaunchText.Lines(View(ConsensusProfile.Mainnet, null)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Voters_for_open_consensus_are_warned_of_a_party_with_100_cores(bool isSecure)
    {
        var warning = LaunchText.ConsensusWarning(
            View(isSecure ? ConsensusProfile.Mainnet : ConsensusProfile.Devnet, Pool).Launch!);

        Assert.Matches("proof of work.*100 cores wins 50%", warning);
        Assert.Equal(isSecure, warning.Contains("would now win about 12%", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "all the emission, 4,423,680 QUIL a day")]
    [InlineData(true, "nine tenths of 34,560 QUIL a day; the members get a hundredth")]
    public void Founders_are_told_what_they_get(bool isFair, string text)
    {
        var note = FairLaunch.FoundersNote(ConsensusProfile.Mainnet with { IsFairLaunch = isFair });
        Assert.Contains(text, note, StringComparison.Ordinal);
    }

    static MarketView View(ConsensusProfile profile, TicketPool? pool) => MarketViews.Of(
        new Genesis(profile, default, 0, default, default, 0, []), 100,
        new MarketTotals { BondPerTiB = 1, BurnedUnits = 5 * Quil, Tickets = pool }, [], []);
}
