using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Market;

/// <summary>What the commands of <c>quil market</c> say about a fair launch.</summary>
static class LaunchText
{
    public static IEnumerable<(string, string)> Lines(MarketView view)
    {
        if (view.Launch is not { } launch)
            yield break;
        yield return ("launch", view.IsOpen ? "fair: anybody can earn by tickets, which are proof of work"
            : "fair: until the market opens, tickets do not count, and the members earn only enough for fees");
        if (launch.PaysDeals)
        {
            yield return ("warning", "until the market is upgraded to level 9, its members get a tenth of the "
                + "emission, and a holder that deals with itself can take most of the rest");
        }
        if (view.IsOpen)
        {
            yield return ("tickets", $"{launch.Tickets} paid with {Units.Quil(launch.TicketUnits)}; the next gets "
                + $"{Units.Quil(launch.PayUnits)}, and one try in {launch.TriesPerTicket} wins");
        }
        yield return ("burned", $"{Units.Quil(launch.BurnedUnits)} of the emission");
    }

    /// <summary>Before a vote that lets bonds decide who validates.</summary>
    public static string ConsensusWarning(LaunchView launch)
        => "warning: tickets are proof of work, and their coins can become the bonds that win seats. On a mainnet, one "
            + $"party with {FairLaunch.PartyCores} cores wins 50% of the tickets against 100 miners with one core "
            + "each, and 9% against 1,000"
            + (launch.PartyPercent is { } percent ? $"; on this network it would now win about {percent}%" : "")
            + ". A third of the seats can stop the ledger, so compare --target with what such a party can earn.";
}
