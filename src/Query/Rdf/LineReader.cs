using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>Reads N-Triples and N-Quads, the formats of bulk loads, straight from the tokens. Passing them through
/// dotNetRdf takes several times as long.</summary>
sealed class LineReader(TextReader input, bool hasGraphs, BlankNodes blanks)
{
    const int RecentIris = 1024;

    readonly Lexer _lexer = new(input);
    readonly Prologue _prologue = new(null);

    /// <summary>A direct-mapped cache, so that the statements of a request share their common terms.</summary>
    readonly Term?[] _iris = new Term?[RecentIris];
    Token _token;

    /// <exception cref="GraphException">With line and column.</exception>
    public void Read(Action<Quad> take)
    {
        for (Take(); _token.Kind != TokenKind.End; Take())
        {
            var subject = Resource("a subject: an IRI or a blank node");
            var predicate = Iri("a predicate: an IRI");
            var value = _token.Kind == TokenKind.PlainString
                ? Literal() : Resource("an object: an IRI, a blank node or a quoted literal");
            var graph = hasGraphs && !_token.Is(".") ? Resource("a graph or '.'") : Term.DefaultGraph;
            if (!_token.Is("."))
                throw Expected("'.'");
            take(new Quad(subject, predicate, value, graph));
        }
    }

    Token Take()
    {
        (var taken, _token) = (_token, _lexer.Next());
        return taken;
    }

    Term Resource(string expected)
        => _token.Kind == TokenKind.Blank ? blanks.Labelled(PreparedText.SafeLabel(Take().Text)) : Iri(expected);

    Term Iri(string expected)
    {
        if (_token.Kind != TokenKind.Iri)
            throw Expected(expected);
        ref var known = ref _iris[(uint)_token.Text.GetHashCode(StringComparison.Ordinal) % RecentIris];
        if (known?.Text != _token.Text)
            known = Term.Iri(_prologue.IriOf(_token));
        Take();
        return known;
    }

    Term Literal()
    {
        var text = Take().Text;
        if (_token.Kind == TokenKind.Tag)
        {
            return LanguageTag.IsValid(_token.Text)
                ? Term.Tagged(text, Take().Text) : throw _token.Fault("invalid language tag");
        }
        if (!_token.Is("^^"))
            return Term.Literal(text);
        Take();
        return Term.Literal(text, Iri("a datatype: an IRI").Text);
    }

    GraphException Expected(string what) => _token switch
    {
        { Kind: TokenKind.Name or TokenKind.OtherString } or { Kind: TokenKind.Tag, Text: "prefix" or "base" }
            => _token.Fault("this is Turtle, not N-Triples"),
        { Kind: TokenKind.Sign, Text: "<" } => PreparedText.InvalidIri(_token),
        { Kind: TokenKind.End } => _token.Fault($"at the end: expected {what}"),
        _ => _token.Fault($"at '{GraphException.Excerpt(_token.Text)}': expected {what}"),
    };
}
