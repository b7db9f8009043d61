using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary>The names, members and properties of hyperedges on the command line.</summary>
static class EdgeText
{
    /// <summary>Reads an IRI, a name with a predeclared prefix, or a word, which stands for <c>data:WORD</c>.</summary>
    public static string Iri(string text)
    {
        text = text.Trim();
        if (text is [not '<', ..] && !text.Contains(':', StringComparison.Ordinal))
            return DataNames.Word(text).Text;
        foreach (var (name, iri) in RdfNames.Known)
        {
            if (text.StartsWith(name + ':', StringComparison.Ordinal))
                return Iris.Named(iri + text[(name.Length + 1)..]).Text;
        }
        return Iris.Named(text).Text;
    }

    public static string? OptionalIri(string? text) => text is null ? null : Iri(text);

    public static EdgeMember[] Members(string[]? pairs) => [.. (pairs ?? [])
        .Select(static pair => Split(pair, "ROLE=MEMBER", "buyer=data:people:1"))
        .Select(static pair => new EdgeMember(pair.Iri, Iri(pair.Value)))];

    public static EdgeProperty[] Properties(string[]? pairs) => [.. (pairs ?? [])
        .Select(static pair => Split(pair, "PROPERTY=TEXT", "note=paid"))
        .Select(static pair => new EdgeProperty(pair.Iri, Term.Literal(pair.Value)))];

    public static string Short(string? iri) => iri switch
    {
        null => "-",
        ['_', ':', ..] => iri,
        _ => TermText.Prefixed(Term.Iri(iri)),
    };

    public static CliException Missing(string iri) => new(ExitCode.NotFound, AdminErrors.NotFound,
        $"the graph has no hyperedge {GraphException.Excerpt(Short(iri))}",
        "`quil hg edge ls` lists them, and --graph selects another graph");

    // An IRI in angle brackets may contain an equals sign.
    static (string Iri, string Value) Split(string pair, string form, string example)
    {
        var at = pair.IndexOf('=', pair.StartsWith('<') ? pair.IndexOf('>', StringComparison.Ordinal) + 1 : 0);
        return at > 0 ? (Iri(pair[..at]), pair[(at + 1)..]) : throw new CliException(
            ExitCode.Usage, "Usage", $"'{GraphException.Excerpt(pair)}' is not {form}", $"for example: {example}");
    }
}
