using System.Runtime.CompilerServices;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <param name="Position">1-based.</param>
/// <param name="Time">By the clock of the node that stored it.</param>
public sealed record LoggedEvent(long Position, DateTimeOffset Time, string Value);

/// <summary>A totally ordered, append-only log of strings. A reader that resumes after the last position it saw gets
/// every successfully appended event exactly once.</summary>
public sealed class EventLog
{
    const int PagePositions = 500;

    static readonly Term Time = DataNames.Word("_time");

    readonly Graph _graph;
    readonly string _name;
    readonly Term _class;
    readonly EventLogHead _head;

    internal EventLog(Graph graph, string name, TimeProvider time)
    {
        (_graph, _name, _class) = (graph, name, ModelTerms.ClassOf(name));
        _head = new EventLogHead(graph, DataNames.Record(name, "event", "log"), time);
    }

    /// <returns>Its position.</returns>
    public async Task<long> AppendAsync(string value, CancellationToken cancel = default)
        => (await AppendAsync([value], cancel))[0];

    /// <summary>Validates all values, then appends them in batches. Other writers may append between batches.</summary>
    /// <returns>Their positions.</returns>
    public async Task<List<long>> AppendAsync(IEnumerable<string> values, CancellationToken cancel = default)
    {
        var (all, positions) = (values.Select(FieldValues.Text).ToList(), new List<long>());
        all.ForEach(value => Statements.RequireStorable(new Quad(EventAt(long.MaxValue), ModelTerms.Value, value)));
        var isAtomic = _graph.OffersTransactions;
        foreach (var part in Graph.Parts(all, static value => $"{value}", EventLogHead.EventsMax))
        {
            var last = isAtomic
                ? await _head.AppendAsync(part.Count, before => EventsAfter(before, part), cancel)
                : await AppendUnderLockAsync(part, cancel);
            positions.AddRange(part.Select((_, index) => last + 1 + index));
        }
        return positions;
    }

    /// <summary>Reads from a position to the end of the log as it was when reading began.</summary>
    public async IAsyncEnumerable<LoggedEvent> ReadAsync(
        long from = 1, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var last = await _head.LastAsync(cancel);
        for (from = Math.Max(1, from); from <= last; from += PagePositions)
        {
            var page = Enumerable.Range(0, (int)Math.Min(PagePositions, last - from + 1))
                .Select(index => EventAt(from + index));
            foreach (var row in await _graph.SelectAsync($$"""
                SELECT ?position ?time ?value {{_graph.From}}WHERE { VALUES ?e { {{string.Join(' ', page)}} }
                  ?e {{DataNames.Position}} ?position ; {{Time}} ?time ; {{ModelTerms.Value}} ?value
                } ORDER BY ?position
                """, cancel))
            {
                yield return new LoggedEvent(ModelTerms.NumberOf(row[0]),
                    FieldValues.Read(row[1]!, typeof(DateTimeOffset)) as DateTimeOffset? ?? default, row[2]!.Text);
            }
        }
    }

    Term EventAt(long position) => DataNames.Record(_name, "event", Term.Of(position).Text);

    string EventsAfter(long last, List<Term> values) => string.Concat(values.Select((value, index)
        => $"{EventAt(last + 1 + index)} a {_class} ; "
            + $"{DataNames.Position} {last + 1 + index} ; {Time} ?now ; {ModelTerms.Value} {value} .\n"));

    async Task<long> AppendUnderLockAsync(List<Term> values, CancellationToken cancel)
    {
        var (turn, last) = await _head.AcquireAsync(cancel);
        var events = EventsAfter(last, values);
        var storing = _graph.UpdateAsync(
            $"{_graph.With}INSERT {{\n{events}}} WHERE {{ {_head.HeldPattern(turn)} BIND(NOW() AS ?now) }}",
            CancellationToken.None);
        await ((Task)storing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // The positions are consumed even after a failure, because some of the statements may still arrive.
        var isInTime = await _head.ReleaseAsync(turn, last + values.Count);
        await storing;
        if (!isInTime)
        {
            throw new GraphException(GraphFault.Unavailable,
                $"the append to {TermText.Prefixed(_class)} took so long that another writer took over",
                $"its events may be stored from position {last + 1}; read the log to check, or append them again");
        }
        return last;
    }
}
