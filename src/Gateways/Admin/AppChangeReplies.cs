using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Responds to a change of an app once the members have applied it.</summary>
sealed class AppChangeReplies(AdminContext context)
{
    public AdminHandler Handle(AdminRoute<AppChangeView> route, Func<HttpContext, AppPlatform, Task<AppUpdate>> change)
        => route.Handle(context, async (http, apps) =>
        {
            var update = await change(http, apps);
            // No member has anything to apply before an app's first deploy.
            if (update.App.Serial == 0)
                return ViewOf(update, null, new([], []));
            if (update.Rollout is not { } rollout)
                return await WhenServedAsync(apps, update, http.RequestAborted);
            if (http.Flag(AppRoutes.Detach))
                return Begun(apps, update);
            var result = await FinishAsync(apps, update.App.Name, rollout, http.RequestAborted);
            return result with { Notes = [.. update.Notes, .. result.Notes] };
        });

    /// <summary>A change whose rollout the client follows.</summary>
    public static AppChangeView Begun(AppPlatform apps, AppUpdate update)
        => ViewOf(update, apps.UrlOf(update.App.Name), new([], [])) with { Rollout = update.Rollout };

    /// <param name="known">The step that the caller has seen.</param>
    public async Task<AppRolloutView> ProgressAsync(
        AppPlatform apps, string name, long rollout, string? known, CancellationToken cancel)
    {
        RolloutStep? step = Enum.TryParse<RolloutStep>(known, ignoreCase: true, out var parsed) ? parsed : null;
        var progress = ProcessCalls.ReadProgress(
            await context.Services!.AskAsync(ProcessCalls.GetRollout(name, rollout, step), cancel));
        var result = progress is { Step: null, Error: null }
            ? await WhenServedAsync(apps, await apps.Deployer.CompleteAsync(name, progress, cancel), cancel) : null;
        if (result is not null && progress.Note is { } note)
            result = result with { Notes = [.. result.Notes, note] };
        return new(progress.Version, progress.Step?.ToString().ToLowerInvariant(), progress.Error,
            [.. progress.Output.Select(ColorCodes.Remove)], result);
    }

    public static async Task<AppChangeView> ReplyAsync(AppUpdate update, string? url, Func<Task<AppRollout>> wait)
    {
        try
        {
            return ViewOf(update, url, await wait());
        }
        catch (Refusal)
        {
            // An error response would make the client repeat a change that is already committed.
            const string Note = "the change is stored, but this node cannot tell yet which nodes have applied it";
            return ViewOf(update with { Notes = [.. update.Notes, Note] }, url, new([], []));
        }
    }

    static async Task<AppChangeView> WhenServedAsync(AppPlatform apps, AppUpdate update, CancellationToken cancel)
    {
        var change = await ReplyAsync(update, apps.UrlOf(update.App.Name),
            () => apps.Client.WaitForAsync(update.App.Name, update.App.Revision, cancel));
        return change.Nodes.Count == 0 ? change
            : change with { Notes = [.. change.Notes, .. await AppPortViews.NotesAsync(apps, update, cancel)] };
    }

    static AppChangeView ViewOf(AppUpdate update, string? url, AppRollout nodes) => new(
        update.App.Name, update.App.Version, update.App.IsDisabled, update.Manifest.Http.IsPublic, url,
        nodes.Serving, nodes.Pending, update.Notes)
    { HasPassword = update.App.PasswordHash is null ? null : true };

    async Task<AppChangeView> FinishAsync(AppPlatform apps, string name, long rollout, CancellationToken cancel)
    {
        AppRolloutView? progress = null;
        do
            progress = await ProgressAsync(apps, name, rollout, progress?.Step, cancel);
        while (progress.Step is not null);
        return progress.Result ?? throw new AdminException(409, AdminErrors.Conflict,
            string.Join('\n', ["The change has failed, and is not in effect.", progress.Error, .. progress.Output]));
    }
}
