using System.Text.Json.Serialization;
using QuilActors.Client;

namespace QuilActors.Cli.Hypergraph;

/// <param name="Properties">Their values are written as in N-Triples.</param>
sealed record EdgeView(
    string Iri, string? Class, IReadOnlyList<EdgeMember> Members, IReadOnlyList<NamedValue> Properties)
{
    public static EdgeView Of(Hyperedge edge) => new(edge.Iri, edge.Class, edge.Members,
        [.. edge.Properties.Select(static one => new NamedValue(one.Iri, one.Value.ToString()))]);
}

/// <summary>What the commands print of users' hyperedges.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(EdgeView))]
[JsonSerializable(typeof(EdgeMember))]
sealed partial class EdgeJson : JsonSerializerContext;
