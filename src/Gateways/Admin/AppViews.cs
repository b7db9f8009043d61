using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Converts the registry's rows and the members' reports to the JSON of the admin API.</summary>
static class AppViews
{
    public static AppView Of(AppRow app, AppManifest manifest, AppPlatform apps, IReadOnlyList<MemberApps> members)
        => new(app.Name, app.Version, app.IsDisabled, manifest.Http.IsPublic, apps.UrlOf(app.Name),
            [.. members.Select(member => NodeOf(app, member))])
        {
            Serial = app.Serial,
            IsRestored = app.IsRestored,
            Pool = app.Pool,
            Domains = app.Domains,
            Links = app.Links?.Select(static one
                => new AppLinkView(one.App, one.Service, one.HostName(), one.Ports, LinkRules.NamesOf(one))).ToList(),
            Redirects = HostRedirects.Merge(manifest.Http, app.Redirects) is { Count: > 0 } all ? all : null,
            IsInMaintenance = app.IsInMaintenance,
            Pages = app.Pages,
            HasPassword = app.PasswordHash is null ? null : true,
            Formation = manifest.Process is not null && apps.Client.Directory.Find(app.Name)?.Plan is { } plan
                ? AppProcessViews.FormationOf(plan, apps.Client.IsUnreachable) : null,
        };

    public static AppDetailView DetailOf(
        AppDescription app, AppPlatform apps, IReadOnlyList<MemberApps> members) => new(
        Of(app.App, app.Manifest, apps, members), SettingsOf(app.Manifest),
        [.. app.Versions.Reverse().Select(VersionOf)],
        app.Secrets, app.DeadLetters, AppNames.DeadLetterQueue(app.App.Name));

    public static AppLogPageView LogOf(AppLogPage page) => new(
        [.. page.Lines.Select(static line => new AppLogLineView(
            Instant.FromUnixMilliseconds(line.Time), line.Node, line.CallId, line.Version, line.Text, line.Outcome)
        { Part = line.Part == LogPart.Output ? null : LogParts.NameOf(line.Part) })],
        page.Cursor, page.HasMore, page.Unreachable);

    static AppVersionView VersionOf(AppVersionRow version) => new(version.Number,
        Instant.FromUnixMilliseconds(version.Created), version.DeployedBy is "" ? "root" : version.DeployedBy)
    {
        Caller = version.Origin?.Caller,
        Commit = version.Commit,
        Project = version.Project,
        Branch = version.Origin?.Branch,
        Author = version.Origin?.Author,
        Subject = version.Origin?.Subject,
        CopyOf = version.CopyOf,
        PromotedFrom = version.PromotedFrom,
    };

    static AppNodeView NodeOf(AppRow app, MemberApps member)
    {
        if (member.Apps?.FirstOrDefault(usage => usage.Serial == app.Serial) is not { } served)
        {
            return new(member.Node, member.Apps is null ? AppNodeView.Unreachable : AppNodeView.Outdated,
                Version: null, Running: 0, Calls: 0, new Dictionary<string, long>(), Fuel: 0, Seconds: 0);
        }
        var errors = served.Outcomes.Where(static one => one is { Key: not nameof(CallOutcome.Ok), Value: > 0 });
        return new(member.Node, served.Revision >= app.Revision ? AppNodeView.Current : AppNodeView.Outdated,
            served.Version, served.Running, served.Calls, errors.ToDictionary(), served.Fuel, served.Seconds);
    }

    static AppSettingsView SettingsOf(AppManifest manifest) => new(
        manifest.Main, manifest.Site is { } site ? site.Folder ?? $"fs://{site.Bucket}/{site.Prefix}" : null,
        manifest.Http.Hosts, manifest.Http.Routes, manifest.Vars,
        [.. manifest.Bindings.Select(static one
            => new AppBindingView(one.Name, $"{one.Kind}".ToLowerInvariant(), one.Target, one.Prefix, one.CanWrite))],
        [.. manifest.Triggers.Select(static one
            => new AppTriggerView($"{one.Kind}".ToLowerInvariant(), one.Source, one.Prefix, one.IsDisabled, one.Path)
            { TimeZone = one.TimeZone })],
        manifest.Outbound, new(manifest.Limits.Fuel, manifest.Limits.MemoryBytes, manifest.Limits.Time.TotalSeconds),
        manifest.HasReceipts, manifest.IsWasm ? manifest.Runtime ?? AppRuntimes.First : null, manifest.EngineName,
        manifest.Process is { } process ? AppProcessViews.SettingsOf(process) : null)
    {
        Affinity = manifest.Http.Affinity?.ToString().ToLowerInvariant(),
        IsUncompressed = manifest.Http.IsUncompressed,
    };
}
