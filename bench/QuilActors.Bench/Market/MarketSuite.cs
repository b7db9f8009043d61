using QuilActors.Protocols.Tests.Economics;

namespace QuilActors.Bench.Market;

/// <summary>The storage market: its cost at four sizes, what cheating earns, and the cost of an idle holder.</summary>
sealed class MarketSuite(string name, params Func<Action<string>, IEnumerable<BenchResult>>[] parts) : IBenchSuite
{
    /// <summary>The whole suite, and each of its parts.</summary>
    public static IBenchSuite[] All =>
    [
        new MarketSuite("market", IdleHolderRows.Run, Economics, LaunchRows.Run, Scale),
        new MarketSuite("market-scale", Scale), new MarketSuite("market-launch", LaunchRows.Run),
        new MarketSuite("market-economics", Economics), new MarketSuite("market-idle", IdleHolderRows.Run),
    ];

    public string Name => name;

    /// <summary>A deal of 200 GiB.</summary>
    public static GeneratedPieces Pieces => field ??= new GeneratedPieces(200 * 1_024);

    public IReadOnlyList<BenchResult> Run(Action<string> note) => [.. parts.SelectMany(part => part(note))];

    static List<BenchResult> Scale(Action<string> note)
    {
        var rows = new List<BenchResult>();
        foreach (var holders in (int[])[100, 1_000, 10_000, 60_000])
        {
            note($"a market of {holders} holders");
            rows.AddRange(ScaleRows.Of(holders, Pieces).Select(row => row with { Name = $"{row.Name}-{holders}" }));
        }
        return [.. rows, Growth("holder-traffic").AtMost(1.2), Growth("holder-daily")];

        BenchResult Growth(string row) => new($"{row}-growth",
            rows.Single(one => one.Name == $"{row}-60000").Value / rows.Single(one => one.Name == $"{row}-100").Value,
            "times");
    }

    static List<BenchResult> Economics(Action<string> note)
    {
        note("holders that cheat");
        return [.. EconomicsRows.Incomes(new IncomeTrials(Pieces)), .. EconomicsRows.Draws()];
    }
}
