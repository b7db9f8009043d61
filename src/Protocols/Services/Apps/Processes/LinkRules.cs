namespace QuilActors.Protocols.Services.Apps;

/// <summary>Where the private names of an app lead, who may use them, and the variables that name them.</summary>
static class LinkRules
{
    /// <returns>Null if the app has no link of this name.</returns>
    public static AppLink? Find(DeployedApp? app, string name)
        => app?.Links.FirstOrDefault(link => link.HostName() == name);

    /// <summary>Whether a connection may be made, and may stay open.</summary>
    /// <param name="source">The app that the connection names as its own, as it is now.</param>
    public static bool Allows(DeployedApp? source, LinkUse use) => source?.Serial == use.Serial
        && (use.IsToOwnService || Find(source, use.Name)?.Ports.Contains(use.Port) == true);

    public static void Require(DeployedApp? source, LinkUse use)
    {
        if (!Allows(source, use))
        {
            throw new Refusal(Refusal.Denied,
                $"the app has no link to {use.Name} with the port {use.Port}; see `quil app show {use.App}`");
        }
    }

    /// <summary>A host opens connections only for the apps that it runs.</summary>
    public static bool MayOpen(HostRow host, DeployedApp? source, LinkUse use)
        => MayKeep(host, source, use) && source!.Plan!.Members().Contains(host.Key);

    /// <summary>An instance may have left the plan while it finishes its requests, but its app not the pool.</summary>
    public static bool MayKeep(HostRow host, DeployedApp? source, LinkUse use) => Allows(source, use)
        && source!.Plan is { } plan && (source.Pool == host.Pool || plan.Rollout?.Generation.Pool == host.Pool);

    /// <param name="find">Finds an app by its name.</param>
    /// <exception cref="Refusal">The connection is not allowed, or leads nowhere.</exception>
    public static (DeployedApp App, ServicePort Target) Resolve(LinkUse use, Func<string, DeployedApp?> find)
    {
        var source = find(use.App);
        Require(source, use);
        // A rollout may have added the service, so the live version need not have it.
        if (use.IsToOwnService)
            return (source!, new(use.Name, use.Port));
        var link = Find(source, use.Name)!;
        if (find(link.App) is { Manifest.Process: { } process } app && app.Serial == link.Serial)
        {
            if (link.Service is null && process.HasWeb)
                return (app, process.Stack?.Web ?? new(AppProcess.WebType, process.Port));
            if (link.Service is { } service && ServiceTargets.NamesOf(process).Contains(service))
                return (app, new(service, use.Port));
        }
        throw new Refusal(Refusal.Unavailable, $"'{link.App}' no longer has {link.Service ?? "a web process"}");
    }

    /// <summary>Each link gives its URL under the name of its app. An add-on also gives its usual variables, unless
    /// one of them is taken. They never come from the other app's settings, which its deploy token could choose.
    /// </summary>
    /// <param name="taken">The variables of the app's own services and database.</param>
    public static Dictionary<string, string> VariablesOf(DeployedApp app, IEnumerable<string> taken)
    {
        var (variables, used) = (new Dictionary<string, string>(), taken.ToHashSet());
        foreach (var link in app.Links)
        {
            var password = app.ServicePasswords.GetValueOrDefault(link.App, "");
            var exports = password == "" ? [] : ExportsOf(link, password);
            foreach (var (name, value) in UrlsOf(link, exports))
                variables.TryAdd(name, value);
            foreach (var (name, value) in used.Overlaps(exports.Keys) ? [] : exports)
                variables[name] = value;
            used.UnionWith(exports.Keys);
        }
        return variables;
    }

    /// <summary>The names of the variables that a link always gives.</summary>
    public static List<string> NamesOf(AppLink link) => [.. UrlsOf(link, ExportsOf(link, "")).Select(one => one.Name)];

    static IEnumerable<(string Name, string Value)> UrlsOf(AppLink link, Dictionary<string, string> exports)
    {
        var prefix = link.App.ToUpperInvariant().Replace('-', '_');
        return link.Service is null ? [($"{prefix}_URL", $"http://{link.HostName()}")]
            : exports.Where(one => one.Key.EndsWith("_URL", StringComparison.Ordinal))
                .Select(one => ($"{prefix}_{one.Key}", one.Value));
    }

    static Dictionary<string, string> ExportsOf(AppLink link, string password)
        => !link.HasExports ? [] : AddOns.Named(link.Service!).Exports.ToDictionary(one => one.Key, one
            => one.Value == link.Service ? link.HostName() : one.Value
                .Replace($"@{link.Service}:", $"@{link.HostName()}:", StringComparison.Ordinal)
                .Replace(AppStack.Password, password, StringComparison.Ordinal));
}
