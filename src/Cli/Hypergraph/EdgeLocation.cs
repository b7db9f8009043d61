using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Hypergraph;

/// <summary>Identifies a user's hyperedge. Among atoms, its statement <c>a qa:Hyperedge</c> represents it.</summary>
/// <param name="GraphIri">Null for the default graph.</param>
sealed record EdgeLocation(string Iri, string? GraphIri)
{
    /// <summary>The edge that an atom with this property represents, if any.</summary>
    public static EdgeLocation? Of(string property, string value)
        => property == "qa:stated"
            && value.Split(' ') is [['<', .. var iri, '>'], var predicate, var type, .. var graph, "."]
            && predicate == $"{RdfNames.Type}" && type == $"{EdgeStatements.Class}" && graph is [] or [['<', ..]]
                ? new EdgeLocation(iri, graph is [var named] ? named[1..^1] : null)
                : null;

    public static Hyperedges EdgesOf(Graph graph, string? graphIri)
        => (graphIri is null ? graph : graph.Named(graphIri)).Edges;
}
