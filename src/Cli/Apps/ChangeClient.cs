using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Requests a change of an app, and reports which nodes have applied it.</summary>
static class ChangeClient
{
    public static async Task<AppChangeView> DeployAsync(
        AdminClient admin, Stream zip, DeployConsent consent, CancellationToken cancel,
        IReadOnlyList<string>? outbound = null, string? access = null)
    {
        zip.Position = 0;
        using var body = new StreamContent(zip) { Headers = { ContentType = new("application/zip") } };
        var route = AccessOptions.WordsOf(outbound)
            .Aggregate(consent.Route(AppRoutes.Deploy), static (all, word) => all.With(AppRoutes.Outbound, word));
        return await admin.UploadAsync(access is null ? route : route.With(AppRoutes.Access, access), body, cancel);
    }

    /// <summary>Waits for the rollout of a change that was requested with <see cref="AppRoutes.Detach"/>.</summary>
    public static async Task<AppChangeView> FollowAsync(
        CliContext context, ParseResult parsed, AdminClient admin, AppChangeView change, CancellationToken cancel,
        bool isDeploy = false, bool isStack = false)
    {
        if (change.Rollout is not { } rollout)
            return change;
        var follower = new RolloutFollower(context, parsed, admin, change.Name, rollout)
        { IsDeploy = isDeploy, IsStack = isStack };
        var result = await follower.FollowAsync(cancel);
        return result with { Notes = [.. change.Notes, .. result.Notes] };
    }

    /// <param name="manifest">The version's settings, if the caller knows them.</param>
    public static async Task ReportVersionAsync(
        CliContext context, ParseResult parsed, AdminClient admin, AppChangeView change, CancellationToken cancel,
        bool isDeploy = false, AppManifest? manifest = null)
    {
        var isStack = manifest?.Process?.Stack is not null;
        var hasUrl = manifest is not { Process: { HasOwnCode: false, HasWeb: false }, Site: null };
        var remedy = change.Rollout is null && manifest is null ? "app.conf has `http.public = true`"
            : $"you deploy with {context.Advice.Flag(BuildFlags.Public)}";
        change = await FollowAsync(context, parsed, admin, change, cancel, isDeploy, isStack);
        Report(context, parsed, change, $"{change.Name}, version {change.Version},", hasUrl ? change.Url : null);
        if (change.IsDisabled)
            context.Say(parsed, $"the app is disabled; resume it with `quil app enable {change.Name}`");
        else if (hasUrl && change.Url is null)
            context.Say(parsed, "this node has no HTTP port for apps; see the setting quil.apps.listen");
        else if (hasUrl && change.HasPassword == true)
            context.Say(parsed, "visitors need its password");
        else if (hasUrl && !change.IsPublic)
            context.Say(parsed, $"HTTP requests must be signed, unless {remedy}");
    }

    public static void Report(
        CliContext context, ParseResult parsed, AppChangeView change, string summary, string? url = null)
    {
        var print = context.Printer(parsed);
        if (!print.IsTable)
        {
            print.One(change, AppViewJson.Default.AppChangeView);
            return;
        }
        foreach (var note in change.Notes)
            context.Say(parsed, note);
        var members = change.Nodes.Count + change.PendingNodes.Count;
        var line = members == 0 ? summary.TrimEnd(',')
            : $"{summary} on {change.Nodes.Count} of {Units.Count(members, "node")}";
        context.PrintWrapped(url is null ? line : $"{line}: {url}");
        if (change.PendingNodes.Count > 0)
            context.Say(parsed, $"{string.Join(", ", change.PendingNodes)} will apply the change after catching up");
    }
}
