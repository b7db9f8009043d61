namespace QuilActors.Bench.Compute;

/// <summary>Jobs of WASI commands on members and on a market, and the vouchers that pay for them.</summary>
sealed class ComputeSuite : IBenchSuite
{
    static readonly (string[] Rows, Func<Action<string>, IEnumerable<BenchResult>> Measure)[] Parts =
    [
        (["task-vs-node-wasi"], static note => Blocking.Get(TaskRows.RunAsync(note))),
        (["market-vs-local", "customer-share"], WorkerRows.Run),
        (["paid-read", "ledger-requests"], VoucherRows.Run),
    ];

    public string Name => "compute";

    public IReadOnlyList<string> Rows => [.. Parts.SelectMany(static part => part.Rows)];

    public IReadOnlyList<BenchResult> Run(Action<string> note) => Run(Rows, note);

    public IReadOnlyList<BenchResult> Run(IReadOnlyList<string> rows, Action<string> note)
        => [.. Parts.Where(part => part.Rows.Any(rows.Contains)).SelectMany(part => part.Measure(note))];
}
