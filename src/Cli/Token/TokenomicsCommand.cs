using System.Text;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Token;

/// <summary><c>quil tokenomics project</c>: how the supply may grow, as a table, a file for spreadsheets or a plot.
/// </summary>
static class TokenomicsCommand
{
    const int DaysPerYear = 365;
    const int YearsMax = 100;
    const int RingsMax = 64;

    public static Command Build(CliContext context)
        => Verb.Group("tokenomics", "Model the emission of QUIL", Project(context), LaunchVerb.Build(context));

    static Command Project(CliContext context)
    {
        var era = new Option<string>("--era")
        {
            Description = "emission model: basis depends on the amount of stored data, score on the number of cores",
            DefaultValueFactory = _ => "basis",
        };
        era.AcceptOnlyFromAmong("basis", "score");
        var world = SizeOption.InGibibytes("--world", "with --era basis: GiB stored at the start", 1.0, 1e12, 64);
        var cores = NumberOption.Of("--cores", "with --era score: number of cores at the start", 1.0, 1e9, 100_000);
        var proof = DurationOption.In(DurationOption.Second,
            "--proof-seconds", "with --era score: seconds per proof on one core", 1.0, 1e6, 30);
        var doubling = DurationOption.In(TimeSpan.FromDays(1),
            "--doubling", "days for the stored data or the core count to double", 1.0, 1e5, 260);
        var difficulty = NumberOption.Of(
            "--difficulty", "with --era basis: VDF difficulty; the formula changes at 10^8",
            1UL, uint.MaxValue, 160_000UL);
        var rings = NumberOption.Of("--rings", $"with --era basis: number of prover rings, 1 to {RingsMax}",
            1, RingsMax, RingsMax);
        var years = NumberOption.Of("--years", $"number of years to project, 1 to {YearsMax}", 1, YearsMax, 10);
        var every = DurationOption.In(TimeSpan.FromDays(1),
            "--every", "days between two rows, rounded up", 1, YearsMax * DaysPerYear, DaysPerYear);
        var csv = new Option<string>("--csv") { Description = "write the rows to a CSV file", HelpName = "file" };
        var svg = new Option<string>("--svg") { Description = "write a plot to an SVG file", HelpName = "file" };
        return Verb.Plain("project", "Project the supply of QUIL over the years", async (parsed, cancel) =>
        {
            var isBasis = parsed.GetValue(era) == "basis";
            Func<int, SupplyPoint> at = isBasis
                ? day => Basis(parsed.GetValue(difficulty), day)
                : day => SupplyProjection.ByScore(
                    parsed.GetValue(cores), parsed.GetValue(doubling), parsed.GetValue(proof), day);
            var days = parsed.GetValue(years) * DaysPerYear;
            var rows = new List<ProjectedSupply>();
            for (var day = 0; day <= days; day += (int)Math.Ceiling(parsed.GetValue(every)))
                rows.Add(RowOf(at(day), isBasis));
            context.Say(parsed, isBasis
                ? Said($"assumed: {parsed.GetValue(world)} GiB at the start, twice as much every ")
                    + Said($"{parsed.GetValue(doubling)} days; more data means less issued")
                : Said($"assumed: {parsed.GetValue(cores)} cores at the start, twice as many every ")
                    + Said($"{parsed.GetValue(doubling)} days; more cores mean more issued"));
            if (parsed.GetValue(csv) is { } table)
                await WriteAsync(table, Csv(rows), cancel);
            if (parsed.GetValue(svg) is { } plot)
            {
                // The next emission generation starts at difficulty 10^8; plot it for comparison.
                await WriteAsync(plot, SupplyPlot.Draw(
                    at, isBasis ? day => Basis(100_000_000, day) : null, days), cancel);
            }
            context.Printer(parsed).List(rows, TokenJson.Default.ProjectedSupply,
                new("DATE", row => row.Date),
                new("WORLD", row => row.WorldGib is { } gib ? Units.Bytes(gib * (1 << 30)) : "-", Right: true),
                new("QUIL PER DAY", row => row.PerDay.ToString("N0", CultureInfo.InvariantCulture), Right: true),
                new("QUIL", row => row.Supply.ToString("N0", CultureInfo.InvariantCulture), Right: true));
            return ExitCode.Ok;

            SupplyPoint Basis(ulong at, int day) => SupplyProjection.ByBasis(
                parsed.GetValue(world), parsed.GetValue(doubling), at, parsed.GetValue(rings), day);
        }, era, world, cores, proof, doubling, difficulty, rings, years, every, csv, svg);
    }

    static string Said(FormattableString text) => FormattableString.Invariant(text);

    static ProjectedSupply RowOf(SupplyPoint point, bool hasWorld) => new(
        SupplyProjection.Start.AddDays(point.Day).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
        hasWorld ? Rounded(point.WorldGib) : null, Rounded(point.PerDay), Rounded(point.Supply));

    static double Rounded(double number) => Math.Round(number, 4);

    static string Csv(List<ProjectedSupply> rows)
    {
        var text = new StringBuilder("date,world_gib,quil_per_day,quil\r\n");
        foreach (var row in rows)
            text.Append(CultureInfo.InvariantCulture,
                $"{row.Date},{row.WorldGib},{row.PerDay},{row.Supply}\r\n");
        return text.ToString();
    }

    static async Task WriteAsync(string path, string text, CancellationToken cancel)
        => await File.WriteAllTextAsync(NamedFile.RequireFolder(path, "name a file that can be written"), text, cancel);
}
