using System.Globalization;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;

namespace QuilActors.Storage.Sparql.Parsing;

/// <summary>Preprocesses a query or update. The parser cannot be cancelled, so input complexity is limited here. It
/// also moves BINDs and adds groups that look like the user's, so each user group gets a marker triple and each BIND
/// its own marked group.</summary>
sealed class SparqlText : PreparedText
{
    public const string GroupMark = Nodes.Wrapper + "group", BindMark = Nodes.Wrapper + "bind";
    public const int VariablesMax = 1024;

    /// <summary>Limited because a chain of operators parses to a tree of that depth.</summary>
    const int OperatorsMax = 2048;

    /// <summary>The limit on GROUP BY and ORDER BY keys, which the parser checks in cubic time.</summary>
    const int KeysMax = 256;

    /// <summary>The parser's memory per token, and the extra per enclosing bracket.</summary>
    const int TokenBytes = 400, CopyBytes = 16;

    readonly HashSet<string> _variables = [];
    readonly Stack<int> _bindDepths = new();
    readonly QueryBudget _budget;
    readonly ParameterText? _parameters;
    readonly bool _isUpdate;
    int _operators;
    int _keys;
    int? _keysDepth;
    int? _dataDepth;
    bool _isValues;
    bool _hasVerb;

    public SparqlText(string text, SparqlRequest request, bool isUpdate) : base(new StringReader(text), request.Base)
    {
        (_budget, _isUpdate) = (request.Budget, isUpdate);
        _parameters = request.Parameters.Count > 0 ? new ParameterText(request.Parameters) : null;
        if (Encoding.UTF8.GetByteCount(text) > _budget.Limits.TextBytes)
            throw _budget.Limits.TextTooLong();
        foreach (var (name, iri) in RdfNames.Known)
            Declare(name, iri);
    }

    protected override int LinesKept => int.MaxValue;

    public static GraphException TooManyVariables()
        => GraphException.Over("variables", $"{VariablesMax}", "split it into several queries");

    protected override string Write(Token token)
    {
        Count(token);
        if (Depth == 0 && (_isUpdate ? token.IsAny("SELECT", "ASK", "CONSTRUCT", "DESCRIBE")
            : token.IsAny("INSERT", "DELETE", "CLEAR", "DROP", "CREATE", "LOAD", "COPY", "MOVE", "ADD")))
        {
            throw _isUpdate
                ? token.Fault("this is a query, not an update", "use `quil hg query`, or send it as query=")
                : token.Fault("this is an update, not a query", "use `quil hg update`, or POST it as update=");
        }
        var piece = _parameters?.Replace(token, Last, Depth, _isValues) ?? Rewritten(token) ?? base.Write(token);
        _isValues = token.Is("VALUES") || (_isValues && !token.Is("{"));
        _hasVerb = !(Depth == 0 && token.Is(";"))
            && (_hasVerb || (token.Kind == TokenKind.Word && !token.IsAny("PREFIX", "BASE")));
        _budget.Hold(TokenBytes + CopyBytes * Depth + 6L * piece.Length);
        return piece;
    }

    static bool IsBare(Token token) => token.IsNumber || token.IsAny("true", "false");

    static string Marked(string mark) => $"{{ <{mark}> <{mark}> <{mark}> . ";

    string? Rewritten(Token token)
    {
        if (token.Is("BIND"))
        {
            _bindDepths.Push(Depth);
            return _bindDepths.Count <= Depth
                ? Marked(BindMark) + "BIND"
                : throw token.Fault("BIND is not allowed here");
        }
        if (token.Is(")") && _bindDepths.TryPeek(out var depth) && depth == Depth)
        {
            _bindDepths.Pop();
            return ") }";
        }
        return token switch
        {
            // An empty update is legal but the parser rejects it, so substitute a no-op.
            { Kind: TokenKind.End } when !_hasVerb
                => _isUpdate ? $"LOAD SILENT <{GroupMark}> " : throw token.Fault("the text has no query"),
            _ when token.Is("SELECT") && Depth > 0 && !Last.Is("{") => throw token.Fault("a subquery must be in { }"),
            _ when token.Is("{") && !_isValues => Marked(GroupMark),
            _ when token.IsAny("<", "true", "false") => token.Text.ToLowerInvariant(),
            _ when token.Is(";") && Last.Is(";") && Depth > 0 => "",
            { Kind: TokenKind.Integer } when Last.IsAny("LIMIT", "OFFSET") => token.Text[0] == '-'
                ? throw token.Fault("LIMIT and OFFSET must not be negative")
                : $"{Math.Min(double.Parse(token.Text, CultureInfo.InvariantCulture), int.MaxValue)}",
            // The parser fails on integers beyond 64 bits, but accepts them as typed literals.
            { Kind: TokenKind.Integer } when !long.TryParse(token.Text, CultureInfo.InvariantCulture, out _)
                => $"\"{token.Text}\"^^<{Xsd.Integer}>",
            _ => null,
        };
    }

    void Count(Token token)
    {
        _budget.CheckTime();
        if (token.Kind == TokenKind.Variable && _variables.Add(token.Text) && _variables.Count > VariablesMax)
            throw TooManyVariables();
        // In a data block a sign is not an operator.
        _dataDepth = token.Is("{") && (_isValues || Last.Is("DATA")) ? Depth : Depth < _dataDepth ? null : _dataDepth;
        if (_dataDepth is not null && token.IsAny("FILTER", "BIND", "SELECT"))
            throw token.Fault($"{token.Text} is not allowed in a data block");
        _keysDepth = token.Is("BY") ? Math.Min(Depth, _keysDepth ?? Depth) : Depth < _keysDepth ? null : _keysDepth;
        if (_keysDepth is not null && _dataDepth is null && (token.Kind == TokenKind.Variable || token.Is("("))
            && ++_keys > KeysMax)
            throw GraphException.Over("keys", $"{KeysMax} variables and brackets after BY", "compute them with BIND");
        // The parser treats two adjacent bare literals as a sum.
        var isOperator = token.IsAny("||", "&&", "+", "-", "*", "/", "|", "^", "!", "?", "SELECT", "FILTER", "BIND")
            || (_dataDepth is null && IsBare(token) && IsBare(Last));
        if (isOperator && ++_operators > OperatorsMax)
            throw GraphException.Over("operators", $"{OperatorsMax}", "list many terms with VALUES or IN");
    }
}
