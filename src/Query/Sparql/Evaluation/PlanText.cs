using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <summary>Parts of a query as EXPLAIN shows them.</summary>
sealed class PlanText(IReadOnlyList<string> names)
{
    public string Of(IEnumerable<int> variables) => string.Join(' ', variables.Select(variable => names[variable]));

    public string Of(TermOrVariable place) => place.Term is { } term ? Of(term) : names[place.Variable];

    public string Of(BindPattern bind) => bind.Value is VariableUse use && use.Variable == bind.Variable
        ? names[bind.Variable]
        : $"{Of(bind.Value)} as {names[bind.Variable]}";

    public string Of(Aggregate one) => $"{one.Name}({(one.IsDistinct ? "DISTINCT " : "")}"
        + $"{(one.Value is null ? "*" : Of(one.Value))}) as {names[one.Variable]}";

    public string Of(Expression expression) => expression switch
    {
        Constant constant => Of(constant.Term),
        VariableUse use => names[use.Variable],
        Call { Function.Name: "IN" or "NOT IN", Arguments: var all } among
            => $"{Of(all[0])} {among.Function.Name} ({all.Count - 1} values)",
        Call call when call.Arguments.Count > 1 && !char.IsLetter(call.Function.Name[0])
            => $"({string.Join($" {call.Function.Name} ", call.Arguments.Select(Of))})",
        Call call => $"{call.Function.Name}({string.Join(", ", call.Arguments.Select(Of))})",
        Exists { MustExist: false } => "NOT EXISTS",
        _ => "EXISTS",
    };

    public string Of(PathPattern path) => $"{Of(path.Subject)} {Of(path.Path)} {Of(path.Object)}";

    public string Of(TriplePattern triple, Variables bound, long count, bool hasRanges)
    {
        (string Name, TermOrVariable Place)[] places
            = [("subject", triple.Subject), ("predicate", triple.Predicate), ("object", triple.Object)];
        var known = string.Join(" and ",
            places.Where(one => (one.Place.Variables - bound).IsEmpty).Select(static one => one.Name));
        if (hasRanges && known == "predicate")
            known += " and value range";
        var isProduct = count > 1 && !bound.IsEmpty && (triple.InScope & bound).IsEmpty;
        return $"{string.Join(' ', places.Select(one => Of(one.Place)))}  ({(known.Length > 0 ? "by " : "scan")}{known}"
            + $"; {count}{(count < JoinOrder.Many ? "" : " or more")} stored{(isProduct ? "; a product" : "")})";
    }

    static string Of(Term term) => GraphException.Excerpt(TermText.Prefixed(term));

    static string Of(PropertyPath path) => path switch
    {
        LinkPath link => Of(link.Predicate),
        OtherLinkPath other => $"!({string.Join('|', other.Predicates.Select(Of))})",
        InversePath inverse => "^" + Of(inverse.Path),
        SequencePath sequence => $"({string.Join('/', sequence.Steps.Select(Of))})",
        ChoicePath choice => $"({string.Join('|', choice.Choices.Select(Of))})",
        RepeatedPath repeated => Of(repeated.Path) + (!repeated.MayRepeat ? "?" : repeated.MayBeEmpty ? "*" : "+"),
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
