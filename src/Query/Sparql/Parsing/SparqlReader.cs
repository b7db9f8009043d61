using System.Runtime.CompilerServices;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>The tokens and terms of a query or update, with one token of lookahead. A variable that is a parameter of
/// the request reads as its term, so a value cannot change the structure of the query.</summary>
sealed class SparqlReader
{
    /// <summary>Limited because a chain of operators parses to a tree of that depth.</summary>
    const int OperatorsMax = 2048;
    const int PatternsMax = 4096;
    const int TokenBytes = 160;

    readonly Lexer _lexer;
    readonly Prologue _prologue;
    readonly SparqlRequest _request;
    int _operators;
    int _patterns;

    public SparqlReader(string text, SparqlRequest request)
    {
        if (Encoding.UTF8.GetByteCount(text) > request.Budget.Limits.TextBytes)
            throw request.Budget.Limits.TextTooLong();
        (_lexer, _prologue, _request) = (new Lexer(new StringReader(text)), new Prologue(request.Base), request);
        foreach (var (name, iri) in RdfNames.Known)
            _prologue.Declare(name, iri);
        Next = _lexer.Next();
    }

    public Token Next { get; private set; }

    /// <summary>The number of open brackets.</summary>
    public int Depth { get; private set; }

    public VariableSlots Slots { get; } = new();

    public string? Base => _prologue.Base;

    /// <summary>The value of the next token, if it is a parameter.</summary>
    public Term? Parameter => Next.Kind == TokenKind.Variable ? _request.Parameters.GetValueOrDefault(Next.Text) : null;

    public bool AtEnd => Next.Kind == TokenKind.End;

    public bool AtVariable => Next.Kind == TokenKind.Variable && Parameter is null;

    public bool AtIri => Next.Kind is TokenKind.Iri or TokenKind.Name || Parameter?.Kind == TermKind.Iri;

    public bool AtQuery => Next.IsAny("SELECT", "ASK", "CONSTRUCT", "DESCRIBE");

    public bool AtUpdate
        => Next.IsAny("INSERT", "DELETE", "WITH", "CLEAR", "DROP", "CREATE", "LOAD", "COPY", "MOVE", "ADD");

    public Token Take()
    {
        var token = Next;
        _request.Budget.Spend(TokenBytes + 2L * token.Text.Length);
        if (token.Kind == TokenKind.Sign)
            Depth += token.Text switch { "(" or "[" or "{" => 1, ")" or "]" or "}" => -1, _ => 0 };
        if (Depth > PreparedText.NestingMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw PreparedText.TooDeep();
        Next = _lexer.Next();
        return token;
    }

    public bool Accept(string text)
    {
        if (!Next.Is(text))
            return false;
        Take();
        return true;
    }

    public bool AcceptOperator(string text)
    {
        if (Next.Is(text))
            CountOperator();
        return Accept(text);
    }

    public void Expect(string text)
    {
        if (!Accept(text))
            throw Expected($"'{text}'");
    }

    public GraphException Expected(string what)
        => AtEnd ? Next.Fault($"expected {what}, but the text ends" + (Depth > 0 ? " with a bracket still open" : ""))
            : Next.Fault($"expected {what}, but found '{GraphException.Excerpt(Written(Next))}'",
                Next.Is("<") ? "end an IRI with > and write a space in it as %20" : "");

    public void CountOperator()
    {
        if (++_operators > OperatorsMax)
            throw GraphException.Over("operators", $"{OperatorsMax}", "list many terms with VALUES or IN");
    }

    public void CountPattern()
    {
        if (++_patterns > PatternsMax)
            throw GraphException.Over("patterns", $"{PatternsMax}", "list many terms with VALUES");
    }

    public void ReadPrologue()
    {
        while (Next.IsAny("BASE", "PREFIX"))
        {
            if (Take().Is("BASE"))
                _prologue.Base = ReadWholeIri();
            else if (Next.Kind == TokenKind.Name && Next.Text.Split(':') is [_, ""])
                _prologue.Declare(Take().Text[..^1], ReadWholeIri());
            else
                throw Expected("a prefix such as ex:");
        }
    }

    public int ReadVariable() => AtVariable ? Slots.Named(Take().Text)
        : throw (Parameter is null ? Expected("a variable")
            : Next.Fault($"?{Next.Text} is given a value, so the query cannot assign it", "use another name"));

    public Term ReadIri() => AtIri ? ReadTerm("an IRI") : throw Expected("an IRI");

    /// <summary>Reads an IRI or a literal.</summary>
    /// <param name="expected">What the grammar allows here, for the error message.</param>
    public Term ReadTerm(string expected) => Next.Kind switch
    {
        TokenKind.Variable when Parameter is not null => _request.Parameters[Take().Text],
        TokenKind.Iri or TokenKind.Name => Resolve(Take()),
        TokenKind.PlainString or TokenKind.OtherString => ReadSuffix(Take().Text),
        TokenKind.Integer => Term.Literal(Take().Text, Xsd.Integer),
        TokenKind.Decimal => Term.Literal(Take().Text, Xsd.Decimal),
        TokenKind.Double => Term.Literal(Take().Text, Xsd.Double),
        _ => Next.IsAny("true", "false") ? Term.Of(Take().Is("true")) : throw Expected(expected),
    };

    static string Written(Token token) => token.Kind switch
    {
        TokenKind.Variable => "?" + token.Text,
        TokenKind.Blank => "_:" + token.Text,
        TokenKind.Tag => "@" + token.Text,
        TokenKind.Iri => $"<{TermText.Quoted(token.Text)[1..^1]}>",
        _ => token.IsString ? TermText.Quoted(token.Text) : token.Text,
    };

    string ReadWholeIri() => Next.Kind == TokenKind.Name ? throw Expected("an IRI between < and >") : ReadIri().Text;

    Term Resolve(Token token)
    {
        var iri = _prologue.IriOf(token);
        _request.Budget.Hold(2L * iri.Length);
        return Term.Iri(iri);
    }

    Term ReadSuffix(string text) => Accept("^^") ? Term.Literal(text, ReadIri().Text)
        : Next.Kind != TokenKind.Tag ? Term.Literal(text)
        : LanguageTag.IsValid(Next.Text) ? Term.Tagged(text, Take().Text)
        : throw Expected("a language tag such as @en-GB");
}
