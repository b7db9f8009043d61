using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Requests;

/// <summary>The resource limits of one query or update; <c>quil.hg.query</c> in the settings.</summary>
public sealed record QueryLimits
{
    public TimeSpan Time { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The total of intermediate rows over all steps.</summary>
    public long Rows { get; init; } = 10_000_000;

    public long ResultRows { get; init; } = 1_000_000;

    /// <summary>Memory for sorting, grouping, joins and pending changes.</summary>
    public long MemoryBytes { get; init; } = 256 << 20;

    public int TextBytes { get; init; } = 1 << 20;

    /// <summary>The timeout of one regex match. It allows for a busy machine stalling for a tenth of a
    /// second.</summary>
    public TimeSpan RegexTime { get; init; } = TimeSpan.FromSeconds(1);

    public GraphException TextTooLong() => GraphException.Over("text", $"{TextBytes} bytes",
        "load large data with `quil hg load`, or raise quil.hg.query.text", GraphFault.TooLarge);
}

/// <summary>Tracks a request's resource use and aborts it when a limit is exceeded.</summary>
/// <param name="limits">Its limits.</param>
/// <param name="end">Cancelled by the caller on timeout, or when the request is abandoned.</param>
sealed class QueryBudget(QueryLimits limits, CancellationToken end)
{
    /// <summary>The maximum length of a computed string.</summary>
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

    /// <summary>Checks the deadline and charges memory; for parsers.</summary>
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

    /// <returns>An action that resets the rows and the memory to their current values.</returns>
    internal Action Checkpoint()
    {
        var used = (Rows, _heldBytes);
        return () => (Rows, _heldBytes) = used;
    }

    internal void CountRow()
    {
        CheckTime();
        if (++Rows > limits.Rows)
        {
            throw GraphException.Over("rows", $"{limits.Rows} intermediate rows",
                "patterns without a common variable multiply: see `quil hg explain`, or raise quil.hg.query.rows");
        }
    }

    internal IEnumerable<T> Results<T>(IEnumerable<T> results) => results.Select((result, before) =>
    {
        CheckTime();
        return before < limits.ResultRows ? result : throw GraphException.Over("result-rows",
            $"{limits.ResultRows} rows", "ask in pages with LIMIT and OFFSET, or raise quil.hg.query.result-rows");
    });

    /// <param name="bytes">Negative to release memory.</param>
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

/// <summary>One step's memory reservation, released on disposal.</summary>
sealed class MemoryReservation(QueryBudget budget) : IDisposable
{
    long _bytes;

    public void Add(long bytes)
    {
        _bytes += bytes;
        budget.Hold(bytes);
    }

    public void Dispose() => Add(-_bytes);
}
