using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Lookups;

/// <summary>The records among which a lookup is hidden. The node learns the scope.</summary>
/// <param name="Graph">The graph that has them.</param>
/// <param name="Store">The class of a key-value store's entries; null for the subjects of the graph.</param>
sealed record LookupScope(Term Graph, Term? Store)
{
    /// <summary>A text that identifies the scope. IRIs have no spaces.</summary>
    public string Key => $"{Graph.Text} {Store?.Text}";

    /// <exception cref="GraphException">A parameter is neither empty nor an IRI.</exception>
    public static LookupScope Parse(string? graph, string? store) => new(
        string.IsNullOrEmpty(graph) ? Term.DefaultGraph : Iris.Named(graph),
        string.IsNullOrEmpty(store) ? null : Iris.Named(store));
}
