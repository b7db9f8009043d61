using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Adds and removes the links of an app. They belong to the app rather than to a version, so no deploy,
/// preview or branch can bring one.</summary>
static class AppLinks
{
    public const string NoSuchLink = "NoSuchLink";
    public const int LinksMax = 32, SourcesMax = 100;

    public static AppUpdate Add(TableTransaction tx, AppRow app, LinkChoice choice)
    {
        tx.RequireLevel(ChainLevel.Defaults, "a link");
        var target = AppRows.Require(tx, choice.App);
        RequireLinkable(tx, app, target);
        var link = Choose(target, ProcessOf(tx, target), choice.Service);
        var earlier = app.Links?.FirstOrDefault(one => one.HostName() == link.HostName());
        link = link with { Ports = [.. link.Ports.Union(earlier?.Ports ?? []).Order()] };
        List<AppLink> links = earlier is null ? [.. app.Links ?? [], link]
            : [.. app.Links!.Select(one => ReferenceEquals(one, earlier) ? link : one)];
        tx.PutIndex(KeyOf(target.Serial, app));
        if (links.Count > LinksMax || link.Ports.Count > StackRules.ItemsMax
            || tx.Rows.CountUnder(IndexOf(target.Serial)) > SourcesMax)
        {
            throw new Refusal(Refusal.OverLimit, $"an app may have {LinksMax} links with {StackRules.ItemsMax} ports "
                + $"each, and {SourcesMax} apps may be linked to it; remove one with `quil app link rm`");
        }
        // Only a primary that runs can share the password.
        if (link.HasExports && ServicePasswords.Want(tx, target.Serial))
        {
            AppFeed.Republish(tx, target);
            var rollouts = new ProcessRollouts(tx, target.Serial);
            rollouts.Plan = rollouts.Plan with { IsAsleep = false };
            rollouts.Commit();
        }
        var manifest = AppRows.Manifest(tx, app);
        return new(AppFeed.Save(tx, app with { Links = links }), manifest, [.. NotesOn(app, manifest.Process!, link)]);
    }

    /// <param name="choice">Without a service, it means all links to that app.</param>
    public static AppUpdate Remove(TableTransaction tx, AppRow app, LinkChoice choice)
    {
        var service = choice.Service?.Split(':')[0].Trim();
        var removed = (app.Links ?? []).Where(one => one.App == choice.App && (service is null
            || service.Equals(one.Service ?? AppProcess.WebType, StringComparison.OrdinalIgnoreCase))).ToList();
        if (removed is not [var first, ..])
            throw new Refusal(NoSuchLink, $"'{app.Name}' has no such link; see `quil app show {app.Name}`");
        var kept = app.Links!.Except(removed).ToList();
        if (!kept.Exists(one => one.Serial == first.Serial))
            tx.Remove(KeyOf(first.Serial, app));
        return new(AppFeed.Save(tx, app with { Links = kept is [] ? null : kept }), AppRows.Manifest(tx, app),
            removed.Exists(one => one.HasExports) ? [$"'{app.Name}' has seen the password of '{first.App}'"] : []);
    }

    /// <summary>The apps that are linked to this one.</summary>
    public static List<AppRow> SourcesOf(TableTransaction tx, AppRow app) =>
    [
        .. tx.Rows.Under(IndexOf(app.Serial))
            .Select(row => AppRows.Require(tx, TableTransaction.NumberAt(row.Key, ^12))),
    ];

    /// <exception cref="Refusal">Another app depends on it.</exception>
    public static void OnAppRemoved(TableTransaction tx, AppRow app)
    {
        if (SourcesOf(tx, app) is [var source, ..])
        {
            throw new Refusal(AppCalls.Conflict, $"'{source.Name}' is linked to '{app.Name}'; first run "
                + $"`quil app link rm {source.Name} {app.Name}`");
        }
        foreach (var link in app.Links ?? [])
            tx.Remove(KeyOf(link.Serial, app));
    }

    static void RequireLinkable(TableTransaction tx, AppRow app, AppRow target)
    {
        ProcessOf(tx, app);
        if (app.Serial == target.Serial)
            throw new Refusal(Refusal.Invalid, "an app needs no link to itself; it reaches its services by name");
        if (Array.Find([app, target], one => AppSource.IsPreview(tx, one.Name)) is { } preview)
            throw new Refusal(Refusal.Invalid, $"'{preview.Name}' is a preview, and previews have no links");
        if (app.IsClosed == true)
            throw new Refusal(Refusal.Invalid, $"a branch has no links until `quil app unseal {app.Name}`");
    }

    static AppProcess ProcessOf(TableTransaction tx, AppRow app) => AppRows.Manifest(tx, app).Process
        ?? throw new Refusal(Refusal.Invalid, $"'{app.Name}' is not a process app or a stack, so it cannot be linked");

    static AppLink Choose(AppRow target, AppProcess process, string? typed)
    {
        var names = ServiceTargets.NamesOf(process);
        typed ??= process.HasWeb ? null : names is [var only] ? only : throw new Refusal(Refusal.Invalid,
            $"'{target.Name}' has no web process; " + (names is [] ? "nothing in it can be reached"
                : $"choose with --service: {string.Join(", ", names)}"));
        var parts = typed?.Split(':', 2);
        var name = parts is null ? null : ServiceTargets.Require(parts[0], names);
        var service = process.Stack?.Find(name ?? "");
        if (name is null || (parts is [_] && service is null or { IsApp: true }))
            return new(target.Name, target.Serial, null, [AppLink.WebPort]);
        int[] ports = parts is [_, var port]
            ? [ServiceTargets.ParsePort(port) ?? throw Input.Wrong($"the port {AppPaths.Quote(port)}", "1 to 65535")]
            : [.. service!.Ports.Union(service.Image?.Ports ?? [])];
        return ports is [] ? throw new Refusal(Refusal.Invalid, $"{name} declares no port; use --service {name}:PORT")
            : new(target.Name, target.Serial, name, ports, AddOns.In(process).Contains(service) && AddOns.Has(name));
    }

    static IEnumerable<string> NotesOn(AppRow app, AppProcess process, AppLink link)
    {
        yield return $"'{app.Name}' reaches it as {link.HostName()}:{string.Join(", ", link.Ports)}";
        if (!process.IsCompose && LinkRules.NamesOf(link) is [var name, ..])
        {
            yield return $"`quil app restart {app.Name}`, or its next deploy, gives it the variable {name}"
                + (link.HasExports ? ", and the service's usual variables unless another sets them" : "");
        }
        if (app.Pool is { } pool)
            yield return $"the hosts of the pool {pool} can use this link";
    }

    static string IndexOf(long target) => AppRows.RegistryPrefix(target) + "linked/";

    static string KeyOf(long target, AppRow source) => IndexOf(target) + TableTransaction.Sorted(source.Serial);
}
