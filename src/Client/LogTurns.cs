using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client;

/// <summary>Lets one writer at a time append to a log, through whichever node. A writer says that it is its turn, and
/// then looks: since a query sees all that was acknowledged, of two that both say so at least one sees the other, and
/// steps back.</summary>
/// <param name="log">The subject of these statements.</param>
sealed class LogTurns(Graph graph, Term log, TimeProvider time)
{
    /// <summary>A turn has the positions from the last one to so many behind it.</summary>
    public const int EventsMax = 250;

    const int PauseMillisecondsMax = 250;

    /// <summary>A writer whose turn changes nothing for so long is taken for dead.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    static readonly Term Turn = DataNames.Word("_turn"), Last = DataNames.Word("_last");

    /// <summary>The position up to which nothing is being appended any more.</summary>
    public async Task<long> LastAsync(CancellationToken cancel)
        // Shards catch up one by one, so a query beside an update may see its deletes and not yet its inserts.
        => (await LookAsync(cancel)).Last is > 0 and var last ? last : (await LookAsync(cancel)).Last;

    /// <summary>Waits for a turn.</summary>
    /// <returns>Its name, and the position after which it may write.</returns>
    public async Task<(Term Turn, long Last)> BeginAsync(CancellationToken cancel)
    {
        var (watched, since) = ("", time.GetTimestamp());
        for (var tries = 1; ; tries++)
        {
            cancel.ThrowIfCancellationRequested();
            if (await TryBeginAsync() is { } begun)
                return begun;
            var (turns, last) = await LookAsync(cancel);
            if ($"{last} {string.Join(' ', turns)}" is var state && state != watched)
            {
                (watched, since) = (state, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(since) >= Patience)
            {
                foreach (var turn in turns)
                    await EndAsync(turn, last + EventsMax);
                continue;
            }
            await Task.Delay(TimeSpan.FromMilliseconds(
                Random.Shared.Next(1, (int)Math.Min(PauseMillisecondsMax, 20L * tries))), time, cancel);
        }
    }

    /// <summary>Matches while the turn lasts.</summary>
    public string During(Term turn) => $"{log} {Turn} {turn} .";

    /// <summary>The new last position is stored before the turn is deleted, as in each update.</summary>
    /// <returns>False where another writer has ended it.</returns>
    public async Task<bool> EndAsync(Term turn, long last) => (await graph.UpdateAsync($$"""
        {{graph.With}}DELETE { {{During(turn)}} {{log}} {{Last}} ?before } INSERT { {{log}} {{Last}} {{last}} }
        WHERE { {{During(turn)}} OPTIONAL { {{log}} {{Last}} ?before FILTER(?before < {{last}}) } }
        """)).Inserted > 0;

    // Not cancelled: that would leave a turn behind.
    async Task<(Term Turn, long Last)?> TryBeginAsync()
    {
        var turn = Term.Literal(ModelWords.Unique());
        if ((await graph.UpdateAsync(
            $"{graph.With}INSERT {{ {During(turn)} }} WHERE {{ FILTER NOT EXISTS {{ {log} {Turn} ?any }} }}"))
            .Inserted == 0)
            return null;
        // Only a query that begins after the turn before is seen to be gone is sure to see its last position.
        if ((await LookAsync(CancellationToken.None)).Turns is [var only] && only.Equals(turn))
            return (turn, (await LookAsync(CancellationToken.None)).Last);
        await graph.UpdateAsync($"{graph.With}DELETE {{ {During(turn)} }} WHERE {{}}");
        return null;
    }

    async Task<(Term[] Turns, long Last)> LookAsync(CancellationToken cancel)
    {
        var rows = await graph.SelectAsync($"SELECT ?turn ?last {graph.From}WHERE {{ "
            + $"{{ {log} {Turn} ?turn }} UNION {{ {log} {Last} ?last }} }} ORDER BY ?turn", cancel);
        return ([.. rows.Select(static row => row[0]).OfType<Term>()],
            rows.Select(static row => ModelWords.NumberOf(row[1])).DefaultIfEmpty().Max());
    }
}
