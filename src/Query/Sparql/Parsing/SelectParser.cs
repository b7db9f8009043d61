using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses the projection and solution modifiers of one query or subquery, and checks their scopes.</summary>
sealed class SelectParser(SparqlReader input, PatternParser patterns)
{
    const int KeysMax = 256;

    readonly List<Aggregate> _aggregates = [];
    readonly List<(Token At, int Variable, BindPattern? Bind)> _columns = [];
    Token? _star;
    bool _isDistinct;

    ExpressionParser Expressions => field ??= new ExpressionParser(input, patterns, _aggregates);

    /// <summary>Parses what follows the keyword SELECT. The other query forms project all variables.</summary>
    public void Projection()
    {
        _isDistinct = input.Accept("DISTINCT") || input.Accept("REDUCED");
        _star = input.Next.Is("*") ? input.Take() : null;
        while (_star is null && (input.Next.Kind == TokenKind.Variable || input.Next.Is("(")))
        {
            var at = input.Next;
            var bind = input.AtVariable ? null : at.Is("(") ? Expressions.Assignment() : ParameterColumn(at.Text);
            _columns.Add((at, bind?.Variable ?? input.ReadVariable(), bind));
        }
        if (_star is null && _columns.Count == 0)
            throw input.Expected("'*', a variable or (expression AS ?name)");
    }

    /// <summary>Parses what follows the WHERE clause.</summary>
    public SelectPattern Finish(GroupPattern where)
    {
        var groupBy = Keys("GROUP", GroupKey);
        var having = Keys("HAVING", Expressions.Constraint);
        var orderBy = Keys("ORDER", OrderKey);
        var (limit, offset) = (Count("LIMIT"), Count("OFFSET"));
        limit ??= Count("LIMIT");
        var values = input.Accept("VALUES") ? patterns.InlineData() : null;
        var isGrouped = groupBy.Count + _aggregates.Count > 0;
        var known = (values?.InScope ?? default)
            | (isGrouped ? Variables.Of(groupBy.Select(static key => key.Variable)) : where.InScope);
        var columns = Columns(known, isGrouped);
        return new SelectPattern(where, columns, where.Certain & known & Variables.Of(columns))
        {
            GroupBy = groupBy,
            Aggregates = _aggregates,
            Having = having,
            Values = values,
            Computed = [.. _columns.Select(static column => column.Bind).OfType<BindPattern>()],
            OrderBy = orderBy,
            IsDistinct = _isDistinct,
            Offset = offset ?? 0,
            Limit = limit,
        };
    }

    /// <summary>The variables outside EXISTS, whose pattern can bind its own.</summary>
    static Variables Needed(Expression expression) => expression switch
    {
        Call call => Variables.Of(call.Arguments, Needed),
        VariableUse => expression.Mentioned,
        _ => default,
    };

    // A subquery gets a hidden column, because the query around it may project the parameter too.
    BindPattern ParameterColumn(string name)
        => new(Expressions.VariableOrConstraint(), input.Depth == 0 ? input.Slots.Named(name) : input.Slots.Unnamed());

    int[] Columns(Variables known, bool isGrouped)
    {
        if (isGrouped && _star is { } star)
            throw star.Fault("SELECT * is not allowed with groups", "list the keys and aggregates");
        if (_columns.Count == 0)
            return [.. known.ToArray().Where(variable => input.Slots.Names[variable][0] == '?')];
        known |= Variables.Of(_aggregates.Select(static aggregate => aggregate.Variable));
        foreach (var (at, variable, bind) in _columns)
        {
            var missing = (bind is null ? Variables.Of(variable) : Needed(bind.Value)) - known;
            if (isGrouped && missing.ToArray() is [var first, ..])
                throw at.Fault($"{input.Slots.Names[first]} is not grouped", "add it to GROUP BY, or use SAMPLE");
            if (bind is not null)
                patterns.RequireNew(variable, known, at);
            known |= Variables.Of(variable);
        }
        return [.. _columns.Select(static column => column.Variable).Distinct()];
    }

    List<T> Keys<T>(string keyword, Func<T> read)
    {
        if (!input.Accept(keyword))
            return [];
        if (keyword != "HAVING")
            input.Expect("BY");
        List<T> keys = [read()];
        while (input.Next.Kind == TokenKind.Variable || input.Next.IsAny("ASC", "DESC") || Expressions.AtConstraint)
        {
            if (keys.Count == KeysMax)
                throw GraphException.Over("keys", $"{KeysMax} after {keyword}", "combine them with BIND");
            keys.Add(read());
        }
        return keys;
    }

    BindPattern GroupKey()
    {
        var (plain, isBracketed) = (new ExpressionParser(input, patterns), input.Accept("("));
        var value = isBracketed ? plain.Parse() : plain.VariableOrConstraint();
        var variable = isBracketed && input.Accept("AS") ? input.ReadVariable()
            : (value as VariableUse)?.Variable ?? input.Slots.Unnamed();
        if (isBracketed)
            input.Expect(")");
        return new BindPattern(value, variable);
    }

    (Expression Key, bool IsDescending) OrderKey() => input.Accept("DESC") ? (Expressions.Bracketed(), true)
        : (input.Accept("ASC") ? Expressions.Bracketed() : Expressions.VariableOrConstraint(), false);

    int? Count(string keyword)
    {
        if (!input.Accept(keyword))
            return null;
        var digits = input.Next.Kind == TokenKind.Integer ? input.Next.Text : input.Parameter?.Text;
        if (string.IsNullOrEmpty(digits) || !digits.All(char.IsAsciiDigit))
            throw input.Expected($"a whole number without a sign after {keyword}");
        input.Take();
        return int.TryParse(digits, CultureInfo.InvariantCulture, out var count) ? count : int.MaxValue;
    }
}
