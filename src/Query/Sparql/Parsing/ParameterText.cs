using System.Globalization;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;

namespace QuilActors.Storage.Sparql.Parsing;

/// <summary>Replaces the variables that are parameters of a request. It works on tokens, and escapes a term exactly as
/// <see cref="PreparedText"/> escapes one from the text, so a value cannot change the structure of the query.</summary>
sealed class ParameterText(Dictionary<string, Term> parameters)
{
    int? _columnsDepth;
    int? _keysDepth;
    bool _isInBound;

    /// <summary>Must see every token. Returns null for one that stays as it is.</summary>
    /// <param name="isValues">Whether the token is in the variable list of VALUES.</param>
    public string? Replace(Token token, Token last, int depth, bool isValues)
    {
        _columnsDepth = token.Is("SELECT") ? depth : token.IsAny("FROM", "WHERE", "{") ? null : _columnsDepth;
        _keysDepth = token.Is("BY") ? depth : depth < _keysDepth ? null : _keysDepth;
        _isInBound = token.Is("BOUND") || (_isInBound && !token.Is(")"));
        // The grammar of BOUND needs a variable, which the binder replaces instead.
        if (token.Kind != TokenKind.Variable || _isInBound || !parameters.TryGetValue(token.Text, out var term))
            return null;
        if (isValues || last.Is("AS"))
            throw token.Fault($"?{token.Text} is given a value, so the query cannot assign it", "use another name");
        // A subquery gets another name for the column, because the query around it may assign the name too.
        var column = depth == 0 ? token.Text : $"{token.Text}__{depth}";
        return last.IsAny("LIMIT", "OFFSET") ? CountOf(term, token)
            : depth == _columnsDepth ? $"({TextOf(term)} AS ?{column})"
            : depth == _keysDepth ? $"({TextOf(term)})"
            : TextOf(term);
    }

    static string CountOf(Term term, Token token)
        => int.TryParse(term.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? $"{count}"
            : throw token.Fault($"the value of ?{token.Text} must be a whole number from 0 to {int.MaxValue}");

    static string TextOf(Term term) => term.Kind == TermKind.Iri ? $"<{Nodes.Safe(term.Text)}>"
        : term.IsText ? TermText.Whole(term)
        : $"{TermText.Quoted(term.Text)}^^<{Nodes.Safe(term.Datatype)}>";
}
