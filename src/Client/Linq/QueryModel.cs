using System.Collections.Immutable;
using System.Linq.Expressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Linq;

/// <summary>The clauses of a <see cref="Match{T}"/> query and their translation to SPARQL.</summary>
sealed record QueryModel(RecordShape Shape)
{
    /// <summary>Null for the record itself.</summary>
    public LambdaExpression? Result { get; init; }

    ImmutableList<LambdaExpression> Conditions { get; init; } = [];

    ImmutableList<(LambdaExpression Key, bool IsDescending)> Order { get; init; } = [];

    /// <summary>Null if Skip was not called.</summary>
    long? Offset { get; init; }

    long? Limit { get; init; }

    public QueryModel Where(LambdaExpression condition)
        => Unpaged("Where") with { Conditions = Conditions.Add(condition) };

    public QueryModel OrderBy(LambdaExpression key, bool isDescending, bool isFirst)
        => Unpaged("OrderBy") with { Order = (isFirst ? Order.Clear() : Order).Add((key, isDescending)) };

    public QueryModel Skip(int count) => this with
    {
        Offset = (Offset ?? 0) + Math.Max(0, count),
        Limit = Limit is { } limit ? Math.Max(0, limit - Math.Max(0, count)) : null,
    };

    public QueryModel Take(int count)
        => this with { Limit = Math.Clamp(count, 0, Limit ?? int.MaxValue) };

    /// <summary>How many of these rows remain after Skip and Take.</summary>
    public long CountAfterPaging(long all) => Math.Clamp(all - (Offset ?? 0), 0, Limit ?? long.MaxValue);

    public string Count(string from)
    {
        var matched = new RecordBinding(Shape);
        return $"SELECT (COUNT(*) AS ?n) {from}{Body(matched)}";
    }

    /// <returns>The query text and a function that converts a row to a result.</returns>
    public (string Text, Func<Term?[], object?> Read) Rows(string from)
    {
        var matched = new RecordBinding(Shape);
        var projection = new Projection(matched, Result);
        List<string> keys = [.. Order.Select(
            order => $"{(order.IsDescending ? "DESC" : "ASC")}({new Translator(matched, order.Key).Key()})")];
        // Paging is consistent only under a total order.
        if (keys.Count > 0 || Offset is not null)
            keys.Add(matched.Variable);
        return ($"SELECT {string.Join(' ', projection.Columns)} {from}{Body(matched)}"
            + (keys.Count > 0 ? $" ORDER BY {string.Join(' ', keys)}" : "")
            + (Offset > 0 ? $" OFFSET {Offset}" : "") + (Limit is null ? "" : $" LIMIT {Limit}"), projection.Read);
    }

    string Body(RecordBinding matched)
    {
        string[] filters = [.. Conditions.Select(one => $"FILTER({new Translator(matched, one).Condition()})")];
        return $"WHERE {{\n  {string.Join("\n  ", matched.Patterns().Concat(filters))}\n}}";
    }

    QueryModel Unpaged(string what) => Offset is null && Limit is null ? this
        : throw new NotSupportedException($"{what} cannot follow Skip or Take; put it before them");
}
