using System.Globalization;
using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Stores;

namespace QuilActors.Client;

/// <summary>The RDF terms and helpers shared by <see cref="KeyValues"/> and <see cref="EventLog"/>.</summary>
static class ModelTerms
{
    public static Term Value => KeyValueSparql.Value;

    /// <inheritdoc cref="KeyValueSparql.ClassOf"/>
    public static Term ClassOf(string name) => KeyValueSparql.ClassOf(name);

    /// <summary>A random id, unique across writers.</summary>
    public static string Unique() => RandomNumberGenerator.GetHexString(24, lowercase: true);

    /// <summary>Parses an integer from a query result; 0 if it is unbound or invalid.</summary>
    public static long NumberOf(Term? term)
        => long.TryParse(term?.Text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
