using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Sparql;

/// <summary>What one query or update may take; <c>quil.hg.query</c> in the settings.</summary>
public sealed record QueryLimits
{
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Rows that all its steps make together.</summary>
    public long Rows { get; init; } = 10_000_000;

    public long ResultRows { get; init; } = 1_000_000;

    /// <summary>What it holds to sort, group, join and change.</summary>
    public long MemoryBytes { get; init; } = 256 << 20;

    public int TextBytes { get; init; } = 1 << 20;

    /// <summary>Of one match. A busy machine may stand still for a tenth of a second.</summary>
    public TimeSpan RegexTime { get; init; } = TimeSpan.FromSeconds(1);

    public GraphException TextTooLong() => GraphException.Over("text", $"{TextBytes} bytes",
        "store much data with `quil hg load`, or raise quil.hg.query.text", GraphFault.TooLarge);
}

/// <summary>Counts what a request takes, and ends it at the first limit.</summary>
/// <param name="limits">Its limits.</param>
/// <param name="end">Cancelled by who has a clock when its time is over, or nobody waits for it any more.</param>
public sealed class QueryBudget(QueryLimits limits, CancellationToken end)
{
    /// <summary>Of a string that a query computes.</summary>
    const int StringCharsMax = 1 << 20;

    long _heldBytes;

    public QueryLimits Limits => limits;

    public long Rows { get; private set; }

    public long PeakBytes { get; private set; }

    public void CheckTime()
    {
        if (end.IsCancellationRequested)
        {
            throw GraphException.Over("time", $"{limits.Time.TotalSeconds} s",
                "see its plan with `quil hg explain`, or raise quil.hg.query.time", GraphFault.Time);
        }
    }

    /// <summary>For a parser: so many more bytes are held.</summary>
    public void Spend(long bytes)
    {
        CheckTime();
        Hold(bytes);
    }

    internal static void RequireString(long chars)
    {
        if (chars > StringCharsMax)
            throw GraphException.Over("string", $"{StringCharsMax} characters", "compute shorter strings");
    }

    internal void CountRow()
    {
        CheckTime();
        if (++Rows > limits.Rows)
        {
            throw GraphException.Over("rows", $"{limits.Rows} rows on the way to the answer",
                "patterns without a common variable multiply: see `quil hg explain`, or raise quil.hg.query.rows");
        }
    }

    internal IEnumerable<T> Results<T>(IEnumerable<T> results) => results.Select((result, before) =>
    {
        CheckTime();
        return before < limits.ResultRows ? result : throw GraphException.Over("result-rows",
            $"{limits.ResultRows} rows", "ask in pages with LIMIT and OFFSET, or raise quil.hg.query.result-rows");
    });

    /// <param name="bytes">Below zero for what is given back.</param>
    internal void Hold(long bytes)
    {
        _heldBytes += bytes;
        PeakBytes = Math.Max(PeakBytes, _heldBytes);
        if (bytes > 0 && _heldBytes > limits.MemoryBytes)
        {
            throw GraphException.Over("memory", $"{limits.MemoryBytes} bytes",
                "sort, group or change less at once, or raise quil.hg.query.memory");
        }
    }
}

/// <summary>Memory of one step, given back when the step ends.</summary>
sealed class Holding(QueryBudget budget) : IDisposable
{
    long _bytes;

    public void Add(long bytes)
    {
        _bytes += bytes;
        budget.Hold(bytes);
    }

    public void Dispose() => Add(-_bytes);
}
