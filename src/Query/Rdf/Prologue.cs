using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Rdf;

/// <summary>The base IRI and the prefixes that a SPARQL or Turtle text has declared so far.</summary>
sealed class Prologue(string? baseIri)
{
    const int PrefixesMax = 4096;

    readonly Dictionary<string, string> _prefixes = [];

    public string? Base { get; set; } = baseIri;

    public void Declare(string prefix, string iri)
    {
        _prefixes[prefix] = iri;
        if (_prefixes.Count > PrefixesMax)
            throw GraphException.Over("prefixes", $"{PrefixesMax}", "declare only the prefixes that are used");
    }

    /// <summary>Expands a prefixed name or resolves an IRI.</summary>
    public string IriOf(Token token)
    {
        var iri = token.Kind == TokenKind.Name ? Expanded(token) : Iris.Resolve(Base, token.Text)
            ?? throw token.Fault($"<{GraphException.Excerpt(token.Text)}> is relative, and there is no base",
                "write the whole IRI, or declare a BASE");
        return Iris.IsWellFormed(iri) && iri.Length <= Math.Max(Iris.CharsMax, token.Text.Length)
            ? iri
            : throw token.Fault($"this IRI has a forbidden character, or expands beyond {Iris.CharsMax} characters");
    }

    string Expanded(Token name)
        => name.Text.Split(':', 2) is var parts && _prefixes.TryGetValue(parts[0], out var start)
            ? start + parts[1]
            : throw name.Fault($"the prefix '{GraphException.Excerpt(parts[0])}:' is not declared",
                "declare it first, like PREFIX ex: <http://example.org/>; a whole IRI goes between < and >");
}
