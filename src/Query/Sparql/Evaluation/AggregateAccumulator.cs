using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>The accumulator of one aggregate in one group.</summary>
sealed class AggregateAccumulator(Aggregate aggregate, MemoryReservation memory)
{
    public const int Bytes = 192;

    HashSet<Term?[]>? _seen;
    StringBuilder? _joined;
    Numeric? _sum = new Numeric(NumericKind.Integer, 0);
    SortKey _chosen;
    long _count;
    bool _hasError;

    public Term? Result => aggregate.Name switch
    {
        "COUNT" => Term.Of(_count),
        "MIN" or "MAX" or "SAMPLE" => _chosen.Term,
        _ when _hasError => null,
        "GROUP_CONCAT" => Term.Literal(_joined?.ToString() ?? ""),
        "AVG" when _count > 0 => _sum?.Compute('/', new Numeric(NumericKind.Integer, _count))?.ToTerm(),
        _ => _sum?.ToTerm(),
    };

    public void Add(Term?[] row, Scope scope)
    {
        var value = aggregate.Value is null ? Term.True : scope.Value(aggregate.Value, row);
        if (value is null)
        {
            // An unbound variable is skipped, but a failed expression makes the result an error.
            _hasError |= aggregate.Value is not VariableUse;
            return;
        }
        if (aggregate.IsDistinct && !IsNew(aggregate.Value is null ? scope.Run.NamedPartOf(row) : [value], scope))
            return;
        _count++;
        switch (aggregate.Name)
        {
            case "SUM" or "AVG":
                _sum = Numeric.Of(value) is { } number ? _sum?.Compute('+', number) : null;
                break;
            case "GROUP_CONCAT":
                var part = _count > 1 ? aggregate.Separator + value.Text : value.Text;
                memory.Add(2L * part.Length);
                SparqlStrings.Append(_joined ??= new StringBuilder(), part);
                _hasError |= value.Kind == TermKind.Blank;
                break;
            case "MIN" or "MAX":
            case "SAMPLE" when _count == 1:
                Choose(SortKey.Of(value));
                break;
            default:
                break;
        }
    }

    void Choose(SortKey key)
    {
        if (_count > 1 && Math.Sign(key.CompareTo(_chosen)) != (aggregate.Name == "MIN" ? -1 : 1))
            return;
        memory.Add(key.Term!.Bytes - (_chosen.Term?.Bytes ?? 0));
        _chosen = key;
    }

    bool IsNew(Term?[] value, Scope scope)
    {
        if (!(_seen ??= new HashSet<Term?[]>(scope.Run.Equality)).Add(value))
            return false;
        memory.Add(Rows.Bytes(value));
        return true;
    }
}
