namespace QuilActors.Protocols.Services.Apps;

/// <summary>The host names of an app may be wildcards. As in a certificate, the star stands for one label.</summary>
static class HostPatterns
{
    public const string WildcardPrefix = "*.";

    public static string Normalize(string host) => host.TrimEnd('.').ToLowerInvariant();

    public static bool IsWildcard(string pattern) => pattern.StartsWith(WildcardPrefix, StringComparison.Ordinal);

    /// <summary>The wildcard that covers a host; null if it has only one label.</summary>
    public static string? WildcardOf(string host)
        => host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? $"*{host.AsSpan(dot)}" : null;

    /// <summary>The name whose settings apply to a host: its own if that is listed, and otherwise its wildcard.
    /// </summary>
    public static string Match(IEnumerable<string> patterns, string host)
        => Normalize(host) is var name && patterns.Contains(name) ? name : WildcardOf(name) ?? name;
}
