namespace QuilActors.Protocols.Services.Apps;

/// <summary>The host names of an app that deploys and rollbacks keep.</summary>
static class AppDomains
{
    const string DomainPrefix = "app-domain/";
    const int DomainsMax = 20;

    /// <summary>Takes a host name, or a URL as a browser's address bar has it.</summary>
    public static string HostOf(string typed)
    {
        var isUrl = Uri.TryCreate(typed.Contains("://", StringComparison.Ordinal) ? typed : $"https://{typed}",
            UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" };
        return (isUrl && typed.Contains('/') ? url!.Host : typed).TrimEnd('.').ToLowerInvariant();
    }

    public static void RequireFree(TableTransaction tx, AppRow app, string domain, string prefix = DomainPrefix)
    {
        if (tx.Get<string>(prefix + domain) is { } owner && owner != app.Name)
            throw new Refusal(AppCalls.Conflict, $"{domain} belongs to the app '{owner}'; remove it there first");
    }

    public static AppRow AddDomain(TableTransaction tx, AppRow app, string domain)
    {
        ManifestRules.CheckHost("a domain", domain);
        if (!domain.Contains('.'))
            throw Input.Wrong($"the domain '{domain}'", $"a full name, such as {domain}.example.org");
        RequireFree(tx, app, domain);
        RequireFree(tx, app, domain, VersionSwitch.HostPrefix);
        tx.Put(DomainPrefix + domain, app.Name);
        return (app.Domains ?? []).Union([domain]).ToList() is { Count: <= DomainsMax } all ? app with { Domains = all }
            : throw new Refusal(Refusal.OverLimit, $"an app may have {DomainsMax} domains; remove one first");
    }

    public static AppRow RemoveDomain(TableTransaction tx, AppRow app, string domain)
    {
        if (app.Domains?.Contains(domain) != true)
            throw new Refusal("NoSuchDomain", $"that domain was not added to '{app.Name}'; see http.hosts in app.conf");
        tx.Remove(DomainPrefix + domain);
        return app with { Domains = [.. app.Domains.Except([domain])] };
    }
}
