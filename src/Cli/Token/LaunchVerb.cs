using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Token;

/// <summary><c>quil tokenomics launch</c>: who gets what in the first year of a new mainnet.</summary>
static class LaunchVerb
{
    const int CountMax = 1_000_000;

    public static Command Build(CliContext context)
    {
        var usual = new LaunchProjection();
        var holders = NumberOption.Of("--holders", "holders after a year, each with 2 TiB", 0, CountMax, usual.Holders);
        var cores = NumberOption.Of("--cores", "cores that make tickets after a year", 0, CountMax, usual.Cores);
        var empty = DurationOption.In(TimeSpan.FromDays(1), "--empty-for", "days before the first deal",
            0, LaunchProjection.Days - 1, usual.EmptyDays);
        return Verb.Plain("launch", "Project a new mainnet's first year with and without a fair launch", (parsed, _) =>
        {
            var year = new LaunchProjection(
                parsed.GetValue(holders), parsed.GetValue(cores), (int)Math.Round(parsed.GetValue(empty)));
            context.Say(parsed, $"assumed: holders and cores arrive evenly, up to {year.Holders} and {year.Cores}; "
                + $"no deal for {Units.Count(year.EmptyDays, "day")}; amounts are in QUIL");
            context.Printer(parsed).List([RowOf(year, isFair: false), RowOf(year, isFair: true)],
                TokenJson.Default.ProjectedLaunch,
                new("LAUNCH", row => row.Launch),
                new("MEMBERS", row => Whole(row.Members), Right: true),
                new("HOLDERS", row => Whole(row.Holders), Right: true),
                new("TICKETS", row => Whole(row.Tickets), Right: true),
                new("SUPPLY", row => Whole(row.Supply), Right: true),
                new("BURNED", row => Whole(row.Burned), Right: true));
            return Task.FromResult(ExitCode.Ok);
        }, holders, cores, empty);
    }

    static ProjectedLaunch RowOf(LaunchProjection year, bool isFair)
    {
        var total = year.Totals(ConsensusProfile.Mainnet with { IsFairLaunch = isFair })[^1];
        return new(isFair ? "fair" : "founders", Math.Round(total.Members), Math.Round(total.Holders),
            Math.Round(total.Tickets), Math.Round(total.Supply), Math.Round(total.Burned));
    }

    static string Whole(double quil) => quil.ToString("N0", CultureInfo.InvariantCulture);
}
