using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Storage.Rdf;

/// <summary>A token-level preprocessor for dotNetRdf's Turtle and SPARQL parsers. It expands each IRI and makes it
/// <see cref="Nodes.Safe"/>, and limits nesting because a stack overflow kills the process. It emits one token per
/// line, which distinguishes <c>?a&lt;3</c> from an IRI and maps parser errors back to the original position.</summary>
/// <param name="isLines">N-Triples or N-Quads, which have no short forms.</param>
partial class PreparedText(TextReader input, string? baseIri, bool isLines = false) : TextReader
{
    /// <summary>The prefix of blank node labels that come from the input.</summary>
    public const char UsersLabel = 'u';

    const int NestingMax = 256;
    const int PrefixesMax = 4096;

    readonly Dictionary<string, string> _prefixes = [];
    readonly Queue<Token> _lines = new();
    readonly Lexer _lexer = new(input);
    long _linesGone;
    Token _beforeLast;
    string _piece = "";
    int _at;

    /// <summary>The most recently declared base IRI.</summary>
    public string? Base { get; private set; } = baseIri;

    /// <summary>The previous token.</summary>
    protected Token Last { get; private set; } = new(TokenKind.Sign, "", 1, 1);

    protected int Depth { get; private set; }

    /// <summary>How many recent token positions are kept for error messages.</summary>
    protected virtual int LinesKept => 8192;

    public static GraphException TooDeep()
        => GraphException.Over("nesting", $"{NestingMax} levels", "use fewer nested brackets");

    public override int Peek()
    {
        while (_at == _piece.Length && Last.Kind != TokenKind.End)
            (_piece, _at) = (Next(), 0);
        return _at < _piece.Length ? _piece[_at] : -1;
    }

    public override int Read() => Peek() < 0 ? -1 : _piece[_at++];

    /// <summary>Runs a parser on this text. The parsers throw arbitrary exception types on bad input.</summary>
    /// <exception cref="GraphException">With line and column, where the parser knows them.</exception>
    public T Parse<T>(Func<TextReader, T> parse)
    {
        Nodes.KeepNoIris();
        try
        {
            return parse(this);
        }
        catch (Exception fault) when (fault is not (GraphException or IOException or OperationCanceledException))
        {
            if (fault.GetBaseException() is GraphException own)
                throw own;
            var what = fault is not VDS.RDF.RdfException ? "the text is incomplete or malformed"
                : string.Concat(Nodes.Unwrapped(Jargon.Replace(fault.Message, "$1")).ReplaceLineEndings(" ").Take(240))
                    .Trim();
            if (fault is not VDS.RDF.Parsing.RdfParseException { StartLine: > 0 and var line })
                throw new GraphException(GraphFault.Syntax, what);
            var at = _lines.ElementAt((int)Math.Clamp(line - 1 - _linesGone, 0, _lines.Count - 1));
            throw at.Fault(at.Kind == TokenKind.End ? $"at the end: {what}" : $"at '{at.Text}': {what}");
        }
    }

    protected void Declare(string prefix, string iri)
    {
        _prefixes[prefix] = iri;
        if (_prefixes.Count > PrefixesMax)
            throw GraphException.Over("prefixes", $"{PrefixesMax}", "declare only the prefixes that are used");
    }

    /// <summary>What the parser gets for a token, on one line.</summary>
    protected virtual string Write(Token token) => token.Kind switch
    {
        TokenKind.Name or TokenKind.OtherString when isLines => throw token.Fault("this is Turtle, not N-Triples"),
        TokenKind.Name when Declares(Last, "prefix") && token.Text.Split(':') is [_, ""] => "p:",
        TokenKind.Name or TokenKind.Iri => $"<{Nodes.Safe(IriOf(token))}>",
        TokenKind.Blank => $"_:{UsersLabel}" + Unusual.Replace(token.Text, static c => $"x{(int)c.ValueSpan[0]:x4}"),
        TokenKind.Variable => "?" + token.Text,
        TokenKind.PlainString or TokenKind.OtherString => TermText.Quoted(token.Text),
        TokenKind.Tag => LanguageTag.IsValid(token.Text) ? "@" + token.Text : throw token.Fault("invalid language tag"),
        _ when token.Is("<") => throw token.Fault("invalid IRI", "end it with > and write a space as %20"),
        _ => token.Text,
    };

    static bool Declares(Token token, string word)
        => token.Is(word) || (token.Kind == TokenKind.Tag && token.Text == word);

    string Next()
    {
        var token = _lexer.Next();
        Depth += token.IsAny("(", "[", "{") ? 1 : token.IsAny(")", "]", "}") ? -1 : 0;
        if (Depth is < 0 or > NestingMax)
            throw Depth < 0 ? token.Fault("unmatched closing bracket") : TooDeep();
        if (Depth > 0 && token.Kind == TokenKind.End)
            throw token.Fault("the text ends, and a bracket is still open");
        var gap = _lines.Count == 0 || token.Is("^^") || Last.Is("^^") || (token.Kind == TokenKind.Tag && Last.IsString)
            ? ""
            : Last.Kind == TokenKind.Word && token.Kind == TokenKind.Word ? " " : " \n";
        if (_lines.Count == 0 || gap.EndsWith('\n'))
            _lines.Enqueue(token with { Text = GraphException.Excerpt(token.Text) });
        if (_lines.Count > LinesKept && _lines.TryDequeue(out _))
            _linesGone++;
        var piece = gap + Write(token);
        (_beforeLast, Last) = (Last, token);
        return piece;
    }

    string IriOf(Token token)
    {
        var iri = token.Kind == TokenKind.Name ? Expanded(token) : Iris.Resolve(isLines ? null : Base, token.Text)
            ?? throw token.Fault($"<{GraphException.Excerpt(token.Text)}> is relative, and there is no base",
                "write the whole IRI, or declare a BASE");
        if (!Iris.IsValid(iri))
            throw token.Fault($"this IRI has a forbidden character or more than {Iris.CharsMax} characters");
        if (Declares(Last, "base") && !_beforeLast.IsString)
            Base = iri;
        else if (Declares(_beforeLast, "prefix") && Last.Kind == TokenKind.Name)
            Declare(Last.Text[..^1], iri);
        return iri;
    }

    string Expanded(Token name)
        => name.Text.Split(':', 2) is var parts && _prefixes.TryGetValue(parts[0], out var start)
            ? start + parts[1]
            : throw name.Fault($"the prefix '{GraphException.Excerpt(parts[0])}:' is not declared",
                "declare it first, like PREFIX ex: <http://example.org/>; a whole IRI goes between < and >");

    [GeneratedRegex("[^A-Za-wyz0-9_]")]
    static partial Regex Unusual { get; }

    /// <summary>Matches the parser's own positions and class names, to remove them from messages.</summary>
    [GeneratedRegex(
        @"\[[^\]]*Line \d+ Column[^\]]*\]|VDS\.RDF\.Parsing\.Tokens\.(\w+?)Token|- The following excess(?s:.*)")]
    static partial Regex Jargon { get; }
}
