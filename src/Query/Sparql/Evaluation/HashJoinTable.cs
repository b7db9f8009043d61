using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>The build side of a hash join: materialised rows, indexed by column on demand.</summary>
sealed class HashJoinTable
{
    const int IndexEntryBytes = 64;

    readonly List<Term?[]> _rows = [];
    readonly ILookup<Term?, Term?[]>?[] _byColumn;
    readonly QueryBudget _budget;
    readonly int[] _columns;

    /// <param name="columns">Variables.</param>
    /// <param name="rows">Their values.</param>
    /// <param name="budget">Charged for the rows until the query ends.</param>
    public HashJoinTable(int[] columns, IEnumerable<Term?[]> rows, QueryBudget budget)
    {
        (_columns, _budget, _byColumn) = (columns, budget, new ILookup<Term?, Term?[]>?[columns.Length]);
        foreach (var row in rows)
        {
            budget.Hold(Rows.Bytes(row));
            _rows.Add(row);
        }
    }

    /// <summary>The table of a step, made once for each graph that it runs in.</summary>
    public static Func<Scope, HashJoinTable> Of(Step step, int[] columns)
    {
        var tables = new Dictionary<Term, HashJoinTable>();
        return scope => (scope.Graphs is [var only] ? only : Term.DefaultGraph) is var graph
            && tables.TryGetValue(graph, out var made) ? made
            : tables[graph] = new HashJoinTable(
                columns, step.Run(scope.Run.Nothing, scope with { Fixed = scope.Run.Nothing })
                .Select(row => Rows.Pick(row, columns)), scope.Run.Budget);
    }

    public IEnumerable<Term?[]?> Join(Term?[] row)
        => (Candidates(row) ?? _rows).Select(values => Rows.With(row, _columns, values));

    /// <summary>MINUS: whether some row is compatible with this one and shares a bound variable.</summary>
    public bool Removes(Term?[] row) => (Candidates(row) ?? []).Any(values =>
    {
        _budget.CheckTime();
        return Rows.With(row, _columns, values) is not null
            && _columns.Where((variable, column) => row[variable] is not null && values[column] is not null).Any();
    });

    /// <summary>Probes the most selective column; null if the row binds none of the columns.</summary>
    IEnumerable<Term?[]>? Candidates(Term?[] row) => Enumerable.Range(0, _columns.Length)
        .Where(column => row[_columns[column]] is not null)
        .Select(column => By(column)[row[_columns[column]]].Concat(By(column)[null]))
        .MinBy(static rows => rows.Count());

    ILookup<Term?, Term?[]> By(int column)
    {
        if (_byColumn[column] is null)
            _budget.Hold((long)IndexEntryBytes * _rows.Count);
        return _byColumn[column] ??= _rows.ToLookup(values => values[column]);
    }
}
