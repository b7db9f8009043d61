using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>A token-level preprocessor for dotNetRdf's Turtle-family parsers. It expands each IRI and makes it
/// <see cref="Nodes.Safe"/>, and limits nesting because a stack overflow kills the process. It emits one token per
/// line, which maps parser errors back to the original position.</summary>
partial class PreparedText(TextReader input, string? baseIri) : TextReader
{
    /// <summary>The prefix of blank node labels that come from the input.</summary>
    public const char UsersLabel = 'u';

    public const int NestingMax = 256;

    /// <summary>How many recent token positions are kept for error messages.</summary>
    const int LinesKept = 8192;

    readonly Prologue _prologue = new(baseIri);
    readonly Queue<Token> _lines = new();
    readonly Lexer _lexer = new(input);
    long _linesGone;
    Token _beforeLast;
    string _piece = "";
    int _at;
    int _depth;

    /// <summary>The previous token.</summary>
    protected Token Last { get; private set; } = new(TokenKind.Sign, "", 1, 1);

    public static GraphException TooDeep()
        => GraphException.Over("nesting", $"{NestingMax} levels", "use fewer nested brackets");

    public static GraphException InvalidIri(Token start)
        => start.Fault("invalid IRI", "end it with > and write a space as %20");

    /// <summary>Escapes a blank node's label into characters that every format allows.</summary>
    public static string SafeLabel(string label) => Unusual.Replace(label, static c => $"x{(int)c.ValueSpan[0]:x4}");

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

    /// <summary>What the parser gets for a token, on one line.</summary>
    protected virtual string Write(Token token) => token.Kind switch
    {
        TokenKind.Name when Declares(Last, "prefix") && token.Text.Split(':') is [_, ""] => "p:",
        TokenKind.Name or TokenKind.Iri => $"<{Nodes.Safe(IriOf(token))}>",
        TokenKind.Blank => $"_:{UsersLabel}{SafeLabel(token.Text)}",
        TokenKind.Variable => "?" + token.Text,
        TokenKind.PlainString or TokenKind.OtherString => TermText.Quoted(token.Text),
        TokenKind.Tag => LanguageTag.IsValid(token.Text) ? "@" + token.Text : throw token.Fault("invalid language tag"),
        _ when token.Is("<") => throw InvalidIri(token),
        _ => token.Text,
    };

    static bool Declares(Token token, string word)
        => token.Is(word) || (token.Kind == TokenKind.Tag && token.Text == word);

    string Next()
    {
        var token = _lexer.Next();
        _depth += token.IsAny("(", "[", "{") ? 1 : token.IsAny(")", "]", "}") ? -1 : 0;
        if (_depth is < 0 or > NestingMax)
            throw _depth < 0 ? token.Fault("unmatched closing bracket") : TooDeep();
        if (_depth > 0 && token.Kind == TokenKind.End)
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
        var iri = _prologue.IriOf(token);
        if (Declares(Last, "base") && !_beforeLast.IsString)
            _prologue.Base = iri;
        else if (Declares(_beforeLast, "prefix") && Last.Kind == TokenKind.Name)
            _prologue.Declare(Last.Text[..^1], iri);
        return iri;
    }

    [GeneratedRegex("[^A-Za-wyz0-9_]")]
    static partial Regex Unusual { get; }

    /// <summary>Matches the parser's own positions and class names, to remove them from messages.</summary>
    [GeneratedRegex(
        @"\[[^\]]*Line \d+ Column[^\]]*\]|VDS\.RDF\.Parsing\.Tokens\.(\w+?)Token|- The following excess(?s:.*)")]
    static partial Regex Jargon { get; }
}
