namespace QuilActors.Cli.Apps;

/// <summary>What <c>quil app job show</c> adds for a job on a market.</summary>
static class MarketJobReport
{
    public static IEnumerable<(string Name, string? Value)> Lines(JobMarketView? market)
    {
        if (market is null)
            yield break;
        yield return ("market", $"(experimental) results are {market.Assurance}");
        yield return ("cost", $"{Units.Quil(market.CostUnits)} of {Units.Quil(market.BudgetUnits)}, "
            + $"including {Units.Quil(market.AdvanceUnits)} of advances");
        yield return ("copies", $"{market.Copies}");
        yield return ("checks", string.Create(CultureInfo.InvariantCulture,
            $"{market.Checks}: each worker's first result, then {100 * market.CheckRate:0.###} %"));
        yield return ("mismatches", $"{market.Mismatches}");
        foreach (var worker in market.Workers)
        {
            yield return ("worker", $"{worker.Name}: {Units.Count(worker.Tasks, "result")}, {worker.Checks} confirmed, "
                + Units.Quil(worker.PaidUnits)
                + (worker.Mismatch is { } lie ? $"; dismissed for a wrong result of {lie.Key}" : ""));
        }
    }
}
