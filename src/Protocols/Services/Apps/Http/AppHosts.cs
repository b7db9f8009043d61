using System.Net;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Maps host names to apps.</summary>
/// <param name="domain">The operator's parent domain for all apps, in lower case; null for none.</param>
sealed class AppHosts(string? domain)
{
    const string Local = "localhost";

    readonly string[] _parents = [domain ?? Local, Local];

    public string HostOf(string app) => $"{app}.{_parents[0]}";

    /// <summary>The names under which other machines reach an app, and for which a CA is asked. Its HTTP challenge
    /// cannot prove a wildcard.</summary>
    public IEnumerable<string> DnsNamesOf(AppManifest app, params IEnumerable<string> domains)
        => app is { Function.UrlCreatedAt: null } or { Process.HasWeb: false, Site: null } ? []
            : app.Http.Hosts.Union(domains).Where(host => NameIn(host) is null && !HostPatterns.IsWildcard(host))
                .Append(HostOf(app.Name))
                .Where(static host => !host.EndsWith($".{Local}", StringComparison.Ordinal));

    /// <summary>A name directly below a parent domain always means the app of that name, so that no other app can claim
    /// it. The names under which the dashboard is served never mean an app, and no wildcard takes the parent
    /// domain, where the network serves Git.</summary>
    /// <param name="host">Without a port.</param>
    public DeployedApp? Find(AppDirectory apps, string host)
    {
        host = Normalize(host);
        return NameIn(host) is { } name ? apps.Find(name)
            : host == Local || IPAddress.IsValid(host) ? null
            : apps.FindByHost(host)
                ?? (host != domain && HostPatterns.WildcardOf(host) is { } wildcard ? apps.FindByHost(wildcard) : null);
    }

    /// <summary>Whether a host is the parent domain itself, and no app is served there.</summary>
    public bool IsFreeDomain(AppDirectory apps, string host) => Normalize(host) == domain && Find(apps, host) is null;

    /// <summary>Whether a cookie that this host sets for its domain could reach other apps.</summary>
    public bool SharesDomain(string host)
        => _parents.Any(parent => $".{Normalize(host)}".EndsWith($".{parent}", StringComparison.Ordinal));

    static string Normalize(string host) => HostPatterns.Normalize(host);

    /// <summary>The app that a host directly below a parent domain means; null for any other host.</summary>
    public string? NameIn(string host)
    {
        var dot = host.IndexOf('.', StringComparison.Ordinal);
        foreach (var parent in _parents)
        {
            if (dot > 0 && host.AsSpan(dot + 1).SequenceEqual(parent))
                return host[..dot];
        }
        return null;
    }
}
