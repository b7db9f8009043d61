using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Holder;

/// <summary>The lines of <c>quil holder status</c> on a market with a fair launch.</summary>
static class TicketReport
{
    public static IEnumerable<(string, string)> Lines(HolderMarketView market)
    {
        if (market.Tickets is not { } tickets)
            yield break;
        yield return ("tickets", TicketViews.Describe(tickets));
        if (Rate(tickets) is { } rate)
            yield return ("rate", rate);
        yield return ("winners", $"{tickets.Won} won, {tickets.Paid} paid and {tickets.Expired} expired since the "
            + $"start; {Units.Quil(market.TicketUnits)} in all");
        if (market.NeededUnits > 0)
        {
            var has = market.BondUnits + market.AvailableUnits;
            yield return ("progress",
                $"{Units.Quil(has)} of {Units.Quil(has + market.NeededUnits)} for the bond"
                + (tickets.SecondsToBond is { } seconds ? $"; the rest in about {Duration(seconds)}" : ""));
        }
        if (tickets.Problem is { } problem)
            yield return ("problem", problem);
    }

    /// <summary>Null unless it is making tickets, and has measured its speed.</summary>
    public static string? Rate(HolderTicketsView tickets)
        => tickets is not { TriesPerSecond: > 0, TriesPerWinner: { } odds } ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{tickets.TriesPerSecond * 60:0.#} tries a minute; one in {odds:0} wins {Units.Quil(tickets.PayUnits)}");

    public static string Duration(double seconds)
        => seconds > TimeSpan.FromDays(3_650).TotalSeconds ? "ten years or more"
            : Units.Duration(TimeSpan.FromSeconds(Math.Ceiling(seconds)));
}
