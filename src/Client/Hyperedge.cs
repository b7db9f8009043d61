using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client;

/// <summary>A relation among any number of resources, which may be other hyperedges.</summary>
/// <param name="Iri">The edge's IRI, or <c>_:</c> and a label for a blank node, which can only be read.</param>
/// <param name="Members">Their order within each role is stored, and they may repeat. They are read sorted by
/// role.</param>
public sealed record Hyperedge(string Iri, IReadOnlyList<EdgeMember> Members)
{
    /// <summary>The IRI of its class. Any further classes are among the properties.</summary>
    public string? Class { get; init; }

    /// <summary>All other statements about the edge.</summary>
    public IReadOnlyList<EdgeProperty> Properties { get; init; } = [];
}

/// <summary>A member of a hyperedge.</summary>
/// <param name="Role">The IRI of its role.</param>
/// <param name="Target">The IRI of a resource or of another edge.</param>
public sealed record EdgeMember(string Role, string Target);

/// <summary>A value that describes a hyperedge without being a member.</summary>
/// <param name="Iri">The IRI of the property.</param>
/// <param name="Value">A literal or an IRI.</param>
public sealed record EdgeProperty(string Iri, Term Value);

/// <summary>Selects the hyperedges that meet all given conditions. Each condition is an IRI.</summary>
public sealed record EdgeFilter
{
    public string? Class { get; init; }

    public string? Member { get; init; }

    /// <summary>The role that <see cref="Member"/>, or else any member, must have.</summary>
    public string? Role { get; init; }

    public int Offset { get; init; }

    public int Limit { get; init; } = 100;
}
