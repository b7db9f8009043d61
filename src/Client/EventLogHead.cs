using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client;

/// <summary>The last position of an event log, and the two ways to advance it. A transaction compares and sets it.
/// Without transactions, a writer takes a lock: it inserts a statement (a "turn") and then reads.
/// Queries see all acknowledged writes, so of two competing writers at least one sees the other and backs off.
/// </summary>
/// <param name="log">The subject of these statements.</param>
sealed class EventLogHead(Graph graph, Term log, TimeProvider time)
{
    /// <summary>How many positions after the last one the lock holder may use.</summary>
    public const int EventsMax = 250;

    const int PauseMillisecondsMax = 250;

    /// <summary>A lock holder that makes no progress for this long is presumed dead.</summary>
    static readonly TimeSpan HolderTimeout = TimeSpan.FromSeconds(30);

    static readonly Term Turn = DataNames.Word("_turn"), Last = DataNames.Word("_last");

    /// <summary>The position up to which all appends have finished.</summary>
    public async Task<long> LastAsync(CancellationToken cancel)
        // Shards catch up one by one, so a concurrent query may see an update's deletes before its inserts.
        => (await ReadStateAsync(cancel)).Last is > 0 and var last ? last : (await ReadStateAsync(cancel)).Last;

    /// <summary>Inserts events and advances the position in one transaction. It is repeated only after its condition
    /// has failed: after an error it may have committed.</summary>
    /// <param name="eventsAfter">The statements of the events that follow a position; they may use ?now.</param>
    /// <returns>The position after which they were stored.</returns>
    public Task<long> AppendAsync(int count, Func<long, string> eventsAfter, CancellationToken cancel)
        => WhenUnlockedAsync<long>(async last => (await graph.UpdateAtomicallyAsync($$"""
            {{graph.With}}DELETE { {{log}} {{Last}} ?before }
            INSERT { {{log}} {{Last}} {{last + count}} .
            {{eventsAfter(last)}} }
            WHERE {
              OPTIONAL { {{log}} {{Last}} ?before }
              FILTER NOT EXISTS { {{log}} {{Turn}} ?any }
              FILTER NOT EXISTS { {{log}} {{Last}} ?later FILTER(?later > {{last}}) }
              FILTER({{last}} = 0 || EXISTS { {{log}} {{Last}} ?same FILTER(?same = {{last}}) })
              BIND(NOW() AS ?now)
            }
            """, CancellationToken.None)).Inserted > 0 ? last : null, cancel);

    /// <summary>Acquires the lock, waiting if necessary.</summary>
    /// <returns>The lock token, and the position after which its holder may write.</returns>
    public Task<(Term Turn, long Last)> AcquireAsync(CancellationToken cancel)
        => WhenUnlockedAsync(_ => TryAcquireAsync(), cancel);

    /// <summary>A pattern that matches while the lock is held.</summary>
    public string HeldPattern(Term turn) => $"{log} {Turn} {turn} .";

    /// <summary>Releases the lock. Updates insert before they delete, so the new position is stored first.</summary>
    /// <returns>False if another writer has broken the lock.</returns>
    public async Task<bool> ReleaseAsync(Term turn, long last) => (await graph.UpdateAsync($$"""
        {{graph.With}}DELETE { {{HeldPattern(turn)}} {{log}} {{Last}} ?before } INSERT { {{log}} {{Last}} {{last}} }
        WHERE { {{HeldPattern(turn)}} OPTIONAL { {{log}} {{Last}} ?before FILTER(?before < {{last}}) } }
        """)).Inserted > 0;

    /// <summary>Repeats an attempt until it has a result, and breaks the lock of a writer that died.</summary>
    async Task<T> WhenUnlockedAsync<T>(Func<long, Task<T?>> attempt, CancellationToken cancel)
        where T : struct
    {
        var (watched, since) = ("", time.GetTimestamp());
        for (var tries = 1; ; tries++)
        {
            cancel.ThrowIfCancellationRequested();
            var (turns, last) = await ReadStateAsync(cancel);
            if (turns.Length == 0 && await attempt(last) is { } result)
                return result;
            if ($"{last} {string.Join(' ', turns)}" is var state && state != watched)
            {
                (watched, since) = (state, time.GetTimestamp());
            }
            else if (turns.Length > 0 && time.GetElapsedTime(since) >= HolderTimeout)
            {
                foreach (var turn in turns)
                    await ReleaseAsync(turn, last + EventsMax);
                continue;
            }
            await Task.Delay(TimeSpan.FromMilliseconds(
                Random.Shared.Next(1, (int)Math.Min(PauseMillisecondsMax, 20L * tries))), time, cancel);
        }
    }

    // Not cancellable: cancelling could leave the lock held.
    async Task<(Term Turn, long Last)?> TryAcquireAsync()
    {
        var turn = Term.Literal(ModelTerms.Unique());
        if ((await graph.UpdateAsync(
            $"{graph.With}INSERT {{ {HeldPattern(turn)} }} WHERE {{ FILTER NOT EXISTS {{ {log} {Turn} ?any }} }}"))
            .Inserted == 0)
            return null;
        // Read twice: only a query that starts after the previous lock is seen gone is sure to see its last position.
        if ((await ReadStateAsync(CancellationToken.None)).Turns is [var only] && only.Equals(turn))
            return (turn, (await ReadStateAsync(CancellationToken.None)).Last);
        await graph.UpdateAsync($"{graph.With}DELETE {{ {HeldPattern(turn)} }} WHERE {{}}");
        return null;
    }

    async Task<(Term[] Turns, long Last)> ReadStateAsync(CancellationToken cancel)
    {
        var rows = await graph.SelectAsync($"SELECT ?turn ?last {graph.From}WHERE {{ "
            + $"{{ {log} {Turn} ?turn }} UNION {{ {log} {Last} ?last }} }} ORDER BY ?turn", cancel);
        return ([.. rows.Select(static row => row[0]).OfType<Term>()],
            rows.Select(static row => ModelTerms.NumberOf(row[1])).DefaultIfEmpty().Max());
    }
}
