using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The host names of an app that deploys and rollbacks keep.</summary>
static class AppDomains
{
    const string DomainPrefix = "app-domain/";
    const int DomainsMax = 20;

    /// <summary>Takes a host name, or a URL as a browser's address bar has it.</summary>
    public static string HostOf(string typed)
    {
        // A URL parser accepts no star.
        if (typed.Split(HostPatterns.WildcardPrefix, 2) is ["" or "http://" or "https://", var parent])
            return HostPatterns.WildcardPrefix + HostOf(parent);
        var isUrl = Uri.TryCreate(typed.Contains("://", StringComparison.Ordinal) ? typed : $"https://{typed}",
            UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" };
        return HostPatterns.Normalize(isUrl && typed.Contains('/') ? url!.Host : typed);
    }

    public static string[] NotesOn(IEnumerable<string> added) =>
    [
        .. added.Where(HostPatterns.IsWildcard).Select(static one => $"HTTPS for {one} needs a wildcard certificate "
            + "of your own in quil.gateway.tls; automatic certificates cover only the names that you add in full"),
    ];

    public static void RequireFree(TableTransaction tx, AppRow app, string domain, string prefix = DomainPrefix)
    {
        if (tx.Get<string>(prefix + domain) is { } owner && owner != app.Name)
            throw new Refusal(AppCalls.Conflict, $"{domain} belongs to the app '{owner}'; remove it there first");
    }

    /// <param name="redirect">Null to serve the app there, also if the domain was redirected.</param>
    public static AppRow AddDomain(TableTransaction tx, AppRow app, string domain, string? redirect = null)
    {
        ManifestRules.CheckHost("a domain", domain);
        if (redirect is not null || HostPatterns.IsWildcard(domain))
            tx.RequireLevel(ChainLevel.Defaults, redirect is null ? "a wildcard domain" : "a redirect");
        if (!domain.Contains('.'))
            throw Input.Wrong($"the domain '{domain}'", $"a full name, such as {domain}.example.org");
        RequireFree(tx, app, domain);
        RequireFree(tx, app, domain, VersionSwitch.HostPrefix);
        app = WithRedirect(app, domain, redirect);
        if (redirect is not null)
            HostRedirects.CheckTarget(domain, redirect);
        HostRedirects.RequireNoLoop(app.Version == 0 ? AppHttp.Private : AppRows.Manifest(tx, app).Http, app.Redirects);
        tx.Put(DomainPrefix + domain, app.Name);
        return (app.Domains ?? []).Union([domain]).ToList() is { Count: <= DomainsMax } all ? app with { Domains = all }
            : throw new Refusal(Refusal.OverLimit, $"an app may have {DomainsMax} domains; remove one first");
    }

    public static AppRow RemoveDomain(TableTransaction tx, AppRow app, string domain)
    {
        if (app.Domains?.Contains(domain) != true)
            throw new Refusal("NoSuchDomain", $"that domain was not added to '{app.Name}'; see http.hosts in app.conf");
        tx.Remove(DomainPrefix + domain);
        return WithRedirect(app with { Domains = [.. app.Domains.Except([domain])] }, domain, null);
    }

    static AppRow WithRedirect(AppRow app, string domain, string? target)
    {
        var all = app.Redirects?.Where(one => one.Key != domain).ToDictionary() ?? [];
        if (target is not null)
            all[domain] = target;
        return app with { Redirects = all.Count == 0 ? null : all };
    }
}
