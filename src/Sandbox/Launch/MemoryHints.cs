namespace QuilActors.Sandbox;

/// <summary>Runtimes cannot see a sandbox's memory limit. They would size their heaps and their number of workers by
/// the machine, and be killed for garbage alone.</summary>
static class MemoryHints
{
    public const string Workers = "WEB_CONCURRENCY";

    const long BytesPerWorker = 512 << 20;

    public static IEnumerable<(string Name, string Value)> Variables(long limit) =>
    [
        (Workers, $"{Math.Clamp(limit / BytesPerWorker, 1, Environment.ProcessorCount)}"),
        ("NODE_OPTIONS", $"--max-old-space-size={(limit * 3 / 4) >> 20}"),
        ("GOMEMLIMIT", $"{limit * 3 / 4}"),
        // Not a hard limit, at which a leaking app would fail its requests and never be restarted.
        ("DOTNET_GCgen0MaxBudget", $"0x{limit / 8:X}"),
    ];

    /// <summary>Node.js aborts at its hint, before the sandbox's limit is reached.</summary>
    public static bool ReportsFullHeap(string line) => line.StartsWith("FATAL ERROR: ", StringComparison.Ordinal)
        && line.EndsWith("JavaScript heap out of memory", StringComparison.Ordinal);
}
