using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Indexing;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Answers COUNT and DISTINCT over one triple pattern inside the index, without a row for each statement. The
/// key is the predicate or, if that is constant, the object.</summary>
static class IndexCounts
{
    /// <summary>The step that replaces the WHERE clause and the grouping; null for any other kind of query.</summary>
    public static Step? Plan(SelectPattern select, PlanText text)
    {
        if (select is not { Values: null, Where: { Filters: [], Parts: [TriplePattern triple] } })
            return null;
        var predicate = triple.Predicate.Term;
        if (triple.InScope.ToArray().Length != (predicate is null ? 3 : 2))
            return null;
        var key = (predicate is null ? triple.Predicate : triple.Object).Variable;
        if (!(select.IsGrouped ? OnlyCounts(select, key) : OnlyLists(select, key)))
            return null;
        return new Step(
            () => $"count {text.Of(triple.Subject)} {text.Of(triple.Predicate)} {text.Of(triple.Object)} in the index",
            (row, scope) => select.IsGrouped
                ? Totals(select, predicate, scope)
                : Counts(predicate, scope).Select(part => Rows.With(row, [key], [part.Key])));
    }

    static bool OnlyCounts(SelectPattern select, int key)
        => select.GroupBy.All(bind => bind.Value is VariableUse use && use.Variable == key)
            && select.Aggregates.All(one => one is { Name: "COUNT", IsDistinct: false }
                && (one.Value is null || (one.Value is VariableUse use && select.Where.Certain.Has(use.Variable))));

    static bool OnlyLists(SelectPattern select, int key)
        => select is { IsDistinct: true, Computed: [], Having: [], Columns: [var column] } && column == key
            && select.OrderBy.All(order => (order.Key.Mentioned - Variables.Of(key)).IsEmpty);

    static IEnumerable<(Term Key, long Count)> Counts(Term? predicate, Scope scope)
    {
        var parts = scope.Graphs is [var only]
            ? scope.Run.Source.PartialCounts(predicate, only)
            : scope.Match(null, predicate, null).CountEach(predicate);
        foreach (var part in parts)
        {
            scope.Run.Budget.CountRow();
            yield return part;
        }
    }

    static IEnumerable<Term?[]?> Totals(SelectPattern select, Term? predicate, Scope scope)
    {
        if (select.GroupBy.Count == 0)
        {
            yield return RowOf(select, null, Counts(predicate, scope).Sum(static part => part.Count), scope);
            yield break;
        }
        using var memory = new MemoryReservation(scope.Run.Budget);
        var totals = new OrderedDictionary<Term, long>(scope.Run.Equality);
        foreach (var (key, count) in Counts(predicate, scope))
        {
            if (totals.TryAdd(key, count)) memory.Add(key.Bytes);
            else totals[key] += count;
        }
        foreach (var (key, count) in totals)
            yield return RowOf(select, key, count, scope);
    }

    static Term?[] RowOf(SelectPattern select, Term? key, long count, Scope scope)
    {
        Term?[] row = [.. scope.Run.Nothing];
        foreach (var bind in select.GroupBy)
            row[bind.Variable] = key;
        foreach (var aggregate in select.Aggregates)
            row[aggregate.Variable] = Term.Of(count);
        return row;
    }
}
