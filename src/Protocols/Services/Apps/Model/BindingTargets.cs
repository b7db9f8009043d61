using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Expands the short names that app.conf may use for graphs and keys.</summary>
static class BindingTargets
{
    /// <param name="target"><c>own</c>, <c>default</c>, another short name, or an IRI.</param>
    /// <returns>Null for the graph of the app's own user.</returns>
    public static string? GraphIri(string target) => target == "own" ? null
        : target.Contains(':', StringComparison.Ordinal) ? target : GraphNames.IriPrefix + target;

    /// <param name="target">A key's id or ARN, or an alias with or without <c>alias/</c>.</param>
    public static string KeyId(string target)
        => Guid.TryParseExact(target, "D", out _) || target.StartsWith("alias/", StringComparison.Ordinal)
            || target.StartsWith("arn:", StringComparison.Ordinal) ? target : "alias/" + target;
}
