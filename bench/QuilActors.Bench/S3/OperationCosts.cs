using System.Globalization;
using QuilActors.Cli.Shell;
using QuilActors.Host.Setup;

namespace QuilActors.Bench.S3;

/// <summary>What one operation costs all members together, including their background work meanwhile. Each figure is
/// the median of the rounds after the first.</summary>
sealed class OperationCosts(LocalNetwork network)
{
    static readonly (string Row, string Metric, double Scale, string Unit)[] Counters =
    [
        ("cpu", "quil_cpu_seconds_total", 1e3, "ms/op"),
        ("messages", "quil_actor_messages_total", 1, "/op"),
        ("rpcs", "quil_peer_requests_total", 1, "/op"),
        ("fsyncs", "quil_disk_syncs_total", 1, "/op"),
        ("allocated", "quil_allocated_bytes_total", 1e-3, "kB/op"),
    ];

    readonly List<double[]> _rounds = [];
    long _operations;

    /// <summary>Counts an operation of the current round. Thread-safe.</summary>
    public void Count() => Interlocked.Increment(ref _operations);

    /// <summary>Runs a round, and returns its result.</summary>
    /// <param name="operations">Its operations, if they do not call <see cref="Count"/>.</param>
    public double Round(Func<double> run, int operations = 0)
    {
        _operations = operations;
        var before = Totals();
        var result = run();
        _rounds.Add([.. Totals().Zip(before, (last, first) => (last - first) / _operations)]);
        return result;
    }

    public IEnumerable<BenchResult> Rows(string operation) => Counters.Select((counter, at) => new BenchResult(
        $"{operation}-{counter.Row}",
        counter.Scale * Interleaved.Median(_rounds.Skip(1).Select(round => round[at])), counter.Unit));

    double[] Totals()
    {
        var series = network.Nodes.SelectMany(Scrape).Select(static line => line.Split(' '))
            .ToLookup(static words => words[0], static words => words[^1]);
        return Array.ConvertAll(Counters, counter => series.Contains(counter.Metric)
            ? series[counter.Metric].Sum(static value => double.Parse(value, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException($"the nodes do not export {counter.Metric}"));
    }

    static string[] Scrape(NodeLayout node)
    {
        using var admin = new HttpClient(UnixSocketHandler.To(node.AdminSocket));
        return Blocking.Get(admin.GetStringAsync("http://localhost/metrics")).Split('\n');
    }
}
