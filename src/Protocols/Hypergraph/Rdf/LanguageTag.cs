namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Validates language tags such as <c>en-US</c>, which are case-insensitive.</summary>
static class LanguageTag
{
    public static bool IsValid(string tag) => tag.Split('-') is var parts && parts[0].All(char.IsAsciiLetter)
        && parts.All(static part => part.Length > 0 && part.All(char.IsAsciiLetterOrDigit));
}
