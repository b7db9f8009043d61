using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Solution modifiers: grouping, ordering and DISTINCT. Buffered rows count against the memory
/// budget.</summary>
static class Modifiers
{
    public static IEnumerable<Term?[]?> Grouped(IEnumerable<Term?[]> rows, SelectPattern select, Scope scope)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        var groups = new OrderedDictionary<Term?[], AggregateAccumulator[]>(scope.Run.Equality);
        Expression[] keys = [.. select.GroupBy.Select(static key => key.Value)];
        var only = keys.Length == 0 ? Begin([]) : null;
        foreach (var row in rows)
        {
            foreach (var tally in only ?? Find(ValuesOf(keys, row, scope)))
                tally.Add(row, scope);
        }
        int[] variables = [.. select.GroupBy.Select(static key => key.Variable),
            .. select.Aggregates.Select(static aggregate => aggregate.Variable)];
        foreach (var (key, tallies) in groups)
            yield return Rows.With(scope.Run.Nothing, variables, [.. key, .. tallies.Select(static one => one.Result)]);

        AggregateAccumulator[] Find(Term?[] key) => groups.TryGetValue(key, out var tallies) ? tallies : Begin(key);

        AggregateAccumulator[] Begin(Term?[] key)
        {
            memory.Add(Rows.Bytes(key) + AggregateAccumulator.Bytes * select.Aggregates.Count);
            return groups[key]
                = [.. select.Aggregates.Select(aggregate => new AggregateAccumulator(aggregate, memory))];
        }
    }

    /// <param name="wanted">Only this many top rows are kept.</param>
    public static IEnumerable<Term?[]> Ordered(
        IEnumerable<Term?[]> rows, SelectPattern select, long wanted, Scope scope)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        Expression[] keys = [.. select.OrderBy.Select(static order => order.Key)];
        var lastFirst = Comparer<Ranked>.Create((one, other) => Compare(other, one, select));
        var held = new PriorityQueue<(Term?[] Row, long Bytes), Ranked>(lastFirst);
        foreach (var (arrival, row) in rows.Index())
        {
            var values = ValuesOf(keys, row, scope);
            if (held.Count >= wanted && held.TryPeek(out _, out var last))
            {
                if (!Precedes(values, last, select))
                    continue;
                memory.Add(-held.Dequeue().Bytes);
            }
            var bytes = Rows.Bytes(row) + Rows.Bytes(values);
            memory.Add(bytes);
            held.Enqueue((row, bytes), new Ranked(Array.ConvertAll(values, SortKey.Of), arrival));
        }
        var sorted = new Stack<Term?[]>(held.Count);
        for (; held.Count > 0; scope.Run.Budget.CheckTime())
            sorted.Push(held.Dequeue().Row);
        while (sorted.TryPop(out var row))
            yield return row;
    }

    public static IEnumerable<Term?[]> Distinct(IEnumerable<Term?[]> rows, int[] columns, Scope scope)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        var seen = new HashSet<Term?[]>(scope.Run.Equality);
        foreach (var row in rows)
        {
            var values = Rows.Pick(row, columns);
            if (!seen.Add(values))
                continue;
            memory.Add(Rows.Bytes(values));
            yield return row;
        }
    }

    /// <summary>BIND and AS. A variable whose expression fails stays unbound.</summary>
    public static IEnumerable<Term?[]> Computed(Term?[] row, IReadOnlyList<BindPattern> binds, Scope scope)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        Term?[] next = [.. row];
        if (binds.All(bind => Rows.TryBind(next, bind.Variable, scope.Value(bind.Value, next, memory))))
            yield return next;
    }

    static Term?[] ValuesOf(Expression[] keys, Term?[] row, Scope scope)
    {
        using var memory = new MemoryReservation(scope.Run.Budget);
        var values = new Term?[keys.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = scope.Value(keys[i], row, memory);
        return values;
    }

    // Most rows differ in the first key, so their other terms are never loaded.
    static bool Precedes(Term?[] values, Ranked earlier, SelectPattern select)
    {
        for (var i = 0; i < values.Length; i++)
        {
            if (SortKey.Of(values[i]).CompareTo(earlier.Keys[i]) is not 0 and var order)
                return select.OrderBy[i].IsDescending ? order > 0 : order < 0;
        }
        return false;
    }

    static int Compare(Ranked one, Ranked other, SelectPattern select)
    {
        for (var i = 0; i < one.Keys.Length; i++)
        {
            if (one.Keys[i].CompareTo(other.Keys[i]) is not 0 and var order)
                return select.OrderBy[i].IsDescending ? -order : order;
        }
        return one.Arrival - other.Arrival;
    }

    /// <param name="Arrival">Breaks ties, so that paging is stable.</param>
    readonly record struct Ranked(SortKey[] Keys, int Arrival);
}
