namespace QuilActors.Protocols.Services.Apps;

/// <summary>Redirects whole host names of an app. The target is a host name, which keeps the visitor's scheme and
/// port, or a URL. The path and the query follow either.</summary>
static class HostRedirects
{
    const int UrlCharsMax = 512;

    /// <summary>The stored form of a target. What is invalid stays so.</summary>
    public static string TargetOf(string typed) => UrlOf(typed.Trim()) is { Query: "", Fragment: "" } url
        ? url.GetLeftPart(UriPartial.Path).TrimEnd('/') : HostPatterns.Normalize(typed.Trim().TrimEnd('/'));

    public static void CheckTarget(string host, string target) => ManifestRules.Require(
        UrlOf(target) is { } url
            ? url is { Query: "", Fragment: "" } && target is { Length: <= UrlCharsMax } and not [.., '/']
                && !target.AsSpan().ContainsAnyExceptInRange('!', '~')
            : target.Contains('.') && target.Split('.').All(AppNames.IsDnsLabel),
        $"the redirect of {host}", target,
        "a host name such as shop.example, or a URL without a query such as \"https://shop.example/blog\"");

    /// <param name="ofDomains">They take precedence over those of the version.</param>
    public static void RequireNoLoop(AppHttp version, IReadOnlyDictionary<string, string>? ofDomains = null)
    {
        var all = Merge(version, ofDomains);
        foreach (var start in all.Keys)
        {
            var seen = new List<string>();
            for (var host = start; all.TryGetValue(host, out var target); host = HostOf(target))
            {
                if (seen.Contains(host))
                {
                    throw new Refusal(Refusal.Invalid,
                        $"the redirects form a loop, {string.Join(" to ", seen)} to {host}; remove one");
                }
                seen.Add(host);
            }
        }
    }

    public static Dictionary<string, string> Merge(AppHttp version, IReadOnlyDictionary<string, string>? ofDomains)
        => (ofDomains?.AsEnumerable() ?? []).UnionBy(version.Redirects?.AsEnumerable() ?? [], static one => one.Key)
            .ToDictionary();

    /// <returns>The target; null if the app serves the host. A wildcard leaves out its own target.</returns>
    public static string? Find(DeployedApp app, string host)
    {
        if (app is { Redirects: null, Manifest.Http.Redirects: null })
            return null;
        var pattern = HostPatterns.Match(app.Hosts, host);
        var target = app.Redirects?.GetValueOrDefault(pattern)
            ?? app.Manifest.Http.Redirects?.GetValueOrDefault(pattern);
        return target is null || HostOf(target) == HostPatterns.Normalize(host) ? null : target;
    }

    /// <param name="port">That of the request's Host header, if it has one.</param>
    /// <param name="path">With its query.</param>
    public static string LocationOf(string target, bool isSecure, int? port, string path)
        => (UrlOf(target) is null ? $"{(isSecure ? "https" : "http")}://{target}{(port is null ? "" : $":{port}")}"
            : target) + (path is ['/', ..] ? path : "/");

    static string HostOf(string target) => UrlOf(target)?.Host ?? target;

    static Uri? UrlOf(string text)
        => Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" }
            ? url : null;
}
