using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Reads the terms that a guest gives for the variables of a query.</summary>
static class GraphValues
{
    const int CountMax = 1_024, TextCharsMax = 1 << 20;

    /// <exception cref="Refusal">A term is invalid.</exception>
    public static Dictionary<string, Term> Read(Input values) => values.Names.Count() > CountMax
        ? throw Input.Wrong("values", $"at most {CountMax} terms")
        : values.Names.ToDictionary(name => name, name => TermOf(name, values.Object(name)));

    static Term TermOf(string name, Input term)
    {
        var text = term.Text("value", TextCharsMax) ?? throw Input.Wrong($"?{name}", "given a value");
        if (term.OneOf("type", "uri", "literal") == "uri")
            return Term.Iri(Iri(text));
        if (term.Text("xml:lang") is not { Length: > 0 } language)
            return Term.Literal(text, Iri(term.Text("datatype") ?? Xsd.String));
        return LanguageTag.IsValid(language)
            ? Term.Tagged(text, language)
            : throw Input.Wrong($"the language of ?{name}", "a tag such as en or de-CH");

        string Iri(string iri) => Iris.IsValid(iri) ? iri : throw Input.Wrong(
            $"'{GraphException.Excerpt(iri)}' in ?{name}", "an absolute IRI without spaces, quotes or brackets");
    }
}
