using QuilActors.Protocols.Services;

namespace QuilActors.Bench.Processes;

/// <summary>An Express app on three nodes, compared with the same app by itself, behind nginx and on PostgreSQL.
/// </summary>
sealed class ProcessesSuite : IBenchSuite
{
    static readonly (Goal Goal, Func<Testbed, Goal, BenchResult[]> Measure)[] All =
    [
        (new("proxy-cpu", "us", "nginx-cpu", 3), ProxyRows.LocalCpu),
        (new("proxy-remote-cpu", "us", "nginx-two-hops-cpu", 4), ProxyRows.RemoteCpu),
        (new("upload-throughput", "MB/s", "nginx-upload", 0.5), ProxyRows.Upload),
        (new("wake-time", "ms", "bare-start-time", 1.5), ProxyRows.Wake),
        (new("db-writes-32", "1/s", "postgres-writes-32", 0.5), DatabaseRows.Writes),
        (new("db-reads-32", "1/s", "nginx-sqlite-reads-32", 0.4), DatabaseRows.Reads),
        (new("lambda-warm-time", "us", "nginx-handler-time", 4), LambdaRow.WarmTime),
        // Last, because the nodes go on working on what it stores.
        (new("db-restore-time", "ms", "minio-download-time", 4), DatabaseRows.Restore),
    ];

    public string Name => "processes";

    public IReadOnlyList<string> Rows => [.. All.Select(row => row.Goal.Name)];

    public IReadOnlyList<BenchResult> Run(Action<string> note) => Run(Rows, note);

    public IReadOnlyList<BenchResult> Run(IReadOnlyList<string> rows, Action<string> note)
    {
        note("installing the app's packages, and starting three nodes");
        using var testbed = new Testbed(note);
        return [.. All.Where(row => rows.Contains(row.Goal.Name))
            .SelectMany(row => row.Goal.Measure(goal => row.Measure(testbed, goal), note))];
    }
}

/// <param name="Peer">The name of the row with which it is compared.</param>
/// <param name="Ratio">The least for a rate, and the most for a time; null for a row without a goal.</param>
sealed record Goal(string Name, string Unit, string Peer, double? Ratio)
{
    /// <summary>A failure becomes a row that has missed its goal.</summary>
    public BenchResult[] Measure(Func<Goal, BenchResult[]> measure, Action<string> note)
    {
        note($"measuring {Name}");
        try
        {
            return measure(this);
        }
        catch (Exception e) when (e is InvalidOperationException or HttpRequestException or IOException or Refusal)
        {
            note($"{Name} failed: {e}");
            return [new(Name, 0, Unit, null, $"not measured: {e.Message}", Ratio, Ok: false)];
        }
    }

    /// <summary>Measures both in turns, and returns their medians.</summary>
    /// <param name="peer">Null if it is not installed. The row then has neither a ratio nor a verdict.</param>
    public BenchResult[] Compare(int rounds, Func<double> own, Func<double>? peer)
    {
        var values = Interleaved.Rates(rounds, peer is null ? [own] : [own, peer]);
        var row = new BenchResult(Name, values[0], Unit);
        if (peer is null)
            return [row with { Against = $"{Peer} (not measured: the peer is missing)", Bar = Ratio }];
        var baseline = new BenchResult(Peer, values[1], Unit);
        row = row.To(baseline);
        if (Ratio is not { } bar)
            return [baseline, row];
        return [baseline, Unit.EndsWith("/s", StringComparison.Ordinal) ? row.AtLeast(bar) : row.AtMost(bar)];
    }
}
