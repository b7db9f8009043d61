using System.Collections.Concurrent;
using System.Text;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Compares two runs in lockstep, record by record. Non-deterministic runs diverge at a different point each
/// time, so an earlier divergence cannot be replayed.</summary>
static class SideBySide
{
    const int RecordsAhead = 4_096;
    const int RecordsBefore = 8;

    /// <summary>Finds where two runs of one seed diverge; null if their traces are equal.</summary>
    public static Parting? Run(Scenario scenario, ISimCatalog catalog)
        => Run(scenario, catalog, RecordsOf(scenario, catalog));

    /// <summary>Finds where a run diverges from a recorded trace; null if they are equal.</summary>
    public static Parting? Run(Scenario scenario, ISimCatalog catalog, IEnumerable<TraceRecord> others)
    {
        using var one = RecordsOf(scenario, catalog).GetEnumerator();
        using var other = others.GetEnumerator();
        var before = new Queue<TraceRecord>();
        while (true)
        {
            var (next, otherNext) = (Next(one), Next(other));
            if (next != otherNext)
                return new Parting([.. before], next, otherNext);
            if (next is not { } both)
                return null;
            if (before.Count == RecordsBefore)
                before.Dequeue();
            before.Enqueue(both);
        }
    }

    static TraceRecord? Next(IEnumerator<TraceRecord> records) => records.MoveNext() ? records.Current : null;

    /// <summary>Streams the records of a run on a separate thread.</summary>
    static IEnumerable<TraceRecord> RecordsOf(Scenario scenario, ISimCatalog catalog)
    {
        using var records = new BlockingCollection<TraceRecord>(RecordsAhead);
        Exception? fault = null;
        var thread = new Thread(
            () =>
            {
                try
                {
                    ScenarioRun.Execute(scenario, catalog, world => world.OnRecord(records.Add));
                }
                catch (Exception e)
                {
                    fault = e;
                }
                records.CompleteAdding();
            },
            Campaign.StackBytes);
        thread.Start();
        try
        {
            foreach (var record in records.GetConsumingEnumerable())
                yield return record;
        }
        finally
        {
            // A run cannot be cancelled and blocks on a full buffer, so drain it.
            while (records.TryTake(out _, Timeout.Infinite))
            {
            }
            thread.Join();
        }
        if (fault is not null)
            throw new InvalidOperationException($"a run failed with an internal error: {fault.Message}", fault);
    }
}

/// <summary>The point at which two traces diverge.</summary>
/// <param name="Before">The last records that both have, oldest first.</param>
/// <param name="One">What comes next in one run; null if it ended.</param>
/// <param name="Other">What comes next in the other; null if it ended.</param>
sealed record Parting(IReadOnlyList<TraceRecord> Before, TraceRecord? One, TraceRecord? Other)
{
    /// <summary>A line for each record.</summary>
    public override string ToString()
    {
        var text = new StringBuilder("two runs diverge here:");
        foreach (var record in Before)
            text.Append($"\n  both   {record}");
        text.Append($"\n  one    {Line(One)}");
        return text.Append($"\n  other  {Line(Other)}").ToString();
    }

    static string Line(TraceRecord? record) => record?.ToString() ?? "ended";
}
