using System.Globalization;
using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>What <see cref="KeyValues"/> and <see cref="EventLog"/> have in common.</summary>
static class ModelWords
{
    public static Term Value { get; } = DataNames.Word("_value");

    /// <summary>The class of a store's or a log's entries.</summary>
    /// <exception cref="GraphException">The name is empty or too long.</exception>
    public static Term ClassOf(string name) => !string.IsNullOrWhiteSpace(name) && name.Length <= 255
        ? DataNames.Word(FieldValues.Text(name).Text)
        : throw new GraphException(GraphFault.Syntax, "the name of a store or a log has 1 to 255 characters");

    /// <summary>A word that no other writer has.</summary>
    public static string Unique() => RandomNumberGenerator.GetHexString(24, lowercase: true);

    /// <summary>Of something that a query has found to be a number.</summary>
    public static long NumberOf(Term? term)
        => long.TryParse(term?.Text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
