using System.Globalization;
using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>The RDF terms and helpers shared by <see cref="KeyValues"/> and <see cref="EventLog"/>.</summary>
static class ModelTerms
{
    public static Term Value { get; } = DataNames.Word("_value");

    /// <summary>The class of a store's or a log's entries.</summary>
    /// <exception cref="GraphException">The name is empty or too long.</exception>
    public static Term ClassOf(string name) => !string.IsNullOrWhiteSpace(name) && name.Length <= 255
        ? DataNames.Word(FieldValues.Text(name).Text)
        : throw new GraphException(GraphFault.Syntax, "a store or log name must have 1 to 255 characters");

    /// <summary>A random id, unique across writers.</summary>
    public static string Unique() => RandomNumberGenerator.GetHexString(24, lowercase: true);

    /// <summary>Parses an integer from a query result; 0 if it is unbound or invalid.</summary>
    public static long NumberOf(Term? term)
        => long.TryParse(term?.Text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
