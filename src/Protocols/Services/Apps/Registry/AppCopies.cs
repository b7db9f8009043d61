namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps previews and branches closed at every deploy, and removes what builds leave with their app.</summary>
static class AppCopies
{
    public static AppManifest Confine(TableTransaction tx, AppManifest manifest)
    {
        if (AppSource.Find(tx, manifest.Name)?.Preview is { Parent: var parent })
        {
            return PreviewRules.Confine(
                manifest, AppRows.Manifest(tx, AppRows.Require(tx, parent)), AppSource.Require(tx, parent).Previews!);
        }
        return AppRows.Find(tx, manifest.Name) is { IsClosed: true } branch
            ? PreviewRules.Close(manifest, [.. manifest.Outbound.Intersect(AppRows.Manifest(tx, branch).Outbound)])
            : manifest;
    }

    /// <summary>The first version of a branch: private, and without anything that acts beyond its own data.</summary>
    public static AppManifest BranchOf(AppManifest source, string name, long now) => source with
    {
        Name = name,
        CreatedAt = now,
        Http = source.Http with { IsPublic = false, Hosts = [], Targets = null, Redirects = null },
        Process = source.Process is { } process ? process with { Tcp = null } : null,
        Bindings = [],
        Triggers = [],
        // With the origin's credentials, its services would repeat the origin's work.
        Outbound = source.Process!.IsCompose ? [] : source.Outbound,
    };

    public static string[] NotesOn(TableTransaction tx, AppRow app)
    {
        const string Lacks = "gets no bindings, triggers, hosts, TCP ports or outbound access from its files";
        return AppSource.IsPreview(tx, app.Name) ? [$"a preview {Lacks}"]
            : app.IsClosed == true ? [$"a branch {Lacks}, until you run `quil app unseal {app.Name}` and deploy"] : [];
    }

    /// <summary>Gives a preview its password, and the secrets that an administrator has named.</summary>
    public static AppRow Equip(TableTransaction tx, AppRow app)
    {
        if (AppSource.Find(tx, app.Name) is not { Preview: { } mark } source)
            return app;
        var settings = AppSource.Require(tx, mark.Parent).Previews!;
        var shared = AppSecrets.Of(tx, AppRows.Require(tx, mark.Parent)).IntersectBy(settings.Shared, one => one.Key);
        var given = settings.Variables.UnionBy(shared, static one => one.Key).ToDictionary();
        var own = AppSecrets.Of(tx, app).ExceptBy(mark.Given, static one => one.Key);
        AppSecrets.Save(tx, app, given.UnionBy(own, static one => one.Key).ToDictionary());
        (source with { Preview = mark with { Given = [.. given.Keys] } }).Save(tx);
        return app.Version == 0 ? app with { PasswordHash = AppPassword.HashOf(settings.Password!) } : app;
    }

    /// <summary>A version is stored as it was confined then, so it cannot return with what was withdrawn.</summary>
    public static void RequireConfined(TableTransaction tx, AppManifest earlier)
    {
        if (AppSource.IsPreview(tx, earlier.Name) && earlier.Outbound.Except(Confine(tx, earlier).Outbound).Any())
            throw new Refusal(Refusal.Denied, "that version has outbound access that previews no longer get; push it");
    }

    /// <exception cref="Refusal">The change would open a preview or a sealed branch.</exception>
    public static void RequireOwnAccess(TableTransaction tx, AppRow app, AccessChange change)
    {
        if (AppSource.Find(tx, app.Name)?.Preview is { } mark)
            throw PreviewRules.NoOwnAccess(mark.Parent);
        if (app.IsClosed == true && change.Outbound is not null)
            throw new Refusal(Refusal.Invalid, $"a branch has no outbound access until `quil app unseal {app.Name}`");
    }

    /// <summary>Replaces an app's webhook secret, and the password of its previews, also of existing ones.</summary>
    public static void ReplaceSecrets(TableTransaction tx, string parent)
    {
        var source = AppSource.Find(tx, parent);
        if (source?.Repository is { } repository)
            (source = source with { Repository = repository with { HookSecret = AppSource.NewSecret(tx) } }).Save(tx);
        if (source?.Previews is not { } settings)
            return;
        var password = AppSource.NewSecret(tx);
        (source with { Previews = settings with { Password = password } }).Save(tx);
        foreach (var preview in PreviewRules.Of(tx, parent).Select(one => AppRows.Find(tx, one.App)))
        {
            if (preview?.PasswordHash == AppPassword.HashOf(settings.Password!))
                AppFeed.Save(tx, preview with { PasswordHash = AppPassword.HashOf(password) });
        }
    }

    public static void OnPreviewExpired(TableTransaction tx, string name)
        => RemovePreview(tx, name, "its branch had no push for seven days");

    /// <summary>Does nothing unless the app is marked as a preview.</summary>
    public static void RemovePreview(TableTransaction tx, string name, string cause)
    {
        if (!AppSource.IsPreview(tx, name))
            return;
        BuildAlerts.PreviewRemoved(tx, name, cause);
        if (AppRows.Find(tx, name) is { } app)
            new VersionSwitch(tx, app).Remove();
        OnAppRemoved(tx, name, DataFate.Purged);
    }

    /// <returns>Notes for the user; empty if the app has left nothing.</returns>
    public static string[] OnAppRemoved(TableTransaction tx, string name, DataFate fate)
    {
        VariableList.Remove(tx, name);
        if (AppSource.Find(tx, name) is not { } source)
            return DatabaseRetention.OnAppRemoved(tx, name, fate);
        PreviewRules.Of(tx, name).ForEach(preview => RemovePreview(tx, preview.App, "its app was removed"));
        BuildRows.Of(tx, name).ForEach(build => BuildRows.Remove(tx, build));
        RepositoryPoll.Remove(tx, name);
        tx.Remove(AppSource.Prefix + name);
        if (source.Preview is { } mark)
        {
            tx.Remove(PreviewRules.IndexOf(mark.Parent) + name);
            tx.ClearAlarm(mark.Expires, PreviewRules.Alarm, name);
        }
        var notes = DatabaseRetention.OnAppRemoved(
            tx, name, source.Preview is null ? fate : DataFate.Purged, source.Seed);
        // The generated passwords protect the data that is kept.
        if (DatabaseRows.Find(tx, name) is not null)
            new AppSource(name, source.Seed).Save(tx);
        return [.. notes, "its builds, their settings and its previews are deleted"];
    }

    /// <summary>Gives the builds of a name the generated passwords that protect its data.</summary>
    public static void AdoptSeed(TableTransaction tx, string name, string? seed)
    {
        if (seed is not null)
            (AppSource.FindOrNew(tx, name) with { Seed = seed }).Save(tx);
    }
}
