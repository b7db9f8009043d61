using System.Text;
using System.Text.Unicode;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list, deploy, change and remove apps.</summary>
sealed class AppEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppRoutes.List.Handle(context, ListAsync),
        AppRoutes.Get.Handle(context, ShowAsync),
        Change(AppRoutes.Deploy, (http, apps) => apps.Deployer.DeployAsync(http.Deployer(), http.Request.Body,
            http.Repeated(AppRoutes.Outbound) is [_, ..] all ? OutboundChoice.Parse(all) : null, http.RequestAborted,
            http.OptionalText(AppRoutes.Access), async next =>
            {
                await new FileGuard(context, http).CheckDeployAsync(next, pool: null);
                if (apps.Client.Directory.Find(next.Name) is null)
                    await KeptDataGuard.CheckAsync(context, http, next);
                return new() { Project = AppRequests.Project(http) };
            })),
        Change(AppRoutes.Rollback, RollbackAsync),
        Change(AppRoutes.Promote, PromoteAsync),
        Change(AppRoutes.Disable, (http, _) => SetDisabledAsync(http, true)),
        Change(AppRoutes.Enable, (http, _) => SetDisabledAsync(http, false)),
        Change(
            AppRoutes.SetSecret, async (http, apps) => await SetSecretAsync(http, apps, await ReadSecretAsync(http))),
        Change(AppRoutes.DeleteSecret, (http, apps) => SetSecretAsync(http, apps, null)),
        AppRoutes.Delete.Handle(context, RemoveAsync),
    ];

    Task<Answer> AskAsync(HttpContext http, Call call) => context.Services!.AskAsync(call, http.RequestAborted);

    async Task<AppPageView> ListAsync(HttpContext http, AppPlatform apps)
    {
        var page = AdminCaller.Of(http).Token?.App is { } own ? await ListOwnAsync(http, own)
            : AppCalls.ReadPage(await AskAsync(http, AppCalls.List(http.OptionalText(AppRoutes.Cursor))));
        var members = page.Apps.Count == 0 ? [] : await apps.Client.StatusAsync(null, http.RequestAborted);
        var items = page.Apps.Select(one => AppViews.Of(one.App, one.Manifest, apps, members));
        return new AppPageView([.. items], page.Next);
    }

    /// <param name="names">Those of a token's scope.</param>
    async Task<AppSummaryPage> ListOwnAsync(HttpContext http, string names)
    {
        var answers = await Task.WhenAll(names.Split(',').Distinct().Order(StringComparer.Ordinal)
            .Select(name => AskAsync(http, AppCalls.Describe(name))));
        return new([.. answers.Where(static one => one.Code != AppRows.NoSuchApp).Select(AppCalls.ReadDescription)
            .Select(static one => new AppSummary(one.App, one.Manifest))], Next: null);
    }

    async Task<AppDetailView> ShowAsync(HttpContext http, AppPlatform apps)
    {
        var name = AppRequests.Name(http);
        var app = AppCalls.ReadDescription(await AskAsync(http, AppCalls.Describe(name)));
        var members = await apps.Client.StatusAsync(name, http.RequestAborted);
        var detail = AppViews.DetailOf(app, apps, members);
        var schedules = apps.Client.Directory.Find(name)?.Plan?.Commands?.ConvertAll(AppProcessViews.ScheduleOf);
        if (AdminCaller.Of(http).Token?.Scope == AdminToken.ReadOnly)
        {
            // Lambda functions keep their secrets in variables, and a command may name a password.
            var names = app.Manifest.Vars.ToDictionary(static one => one.Key, static _ => "<redacted>");
            detail = detail with { Settings = detail.Settings with { Vars = names } };
            schedules = schedules?.ConvertAll(static one => one with { Command = "<redacted>" });
        }
        return app.Manifest.Process is null ? detail : detail with
        {
            Ports = AppPortViews.Of(app.Manifest, members),
            Forwards = AppPortViews.ForwardsOf(members),
            Schedules = schedules,
            Warnings = AppProcessViews.Warnings(apps, app.Manifest, await AppProcessViews.FindWrittenAsync(apps, name)),
            Instances = await AppProcessViews.ListAsync(apps, await AppRequests.FindAsync(context, http, apps)),
            Volume = await apps.Databases.FindAsync(ImageKind.Volume, name, http.RequestAborted),
            Database = await apps.Databases.FindAsync(ImageKind.Database, name, http.RequestAborted) is { } database
                ? database with { Problem = database.Problem ?? app.DatabaseWarning } : null,
        };
    }

    AdminHandler Change(AdminRoute<AppChangeView> route, Func<HttpContext, AppPlatform, Task<AppUpdate>> change)
        => new AppChangeReplies(context).Handle(route, change);

    Task<AppUpdate> RollbackAsync(HttpContext http, AppPlatform apps)
    {
        var version = (int?)http.OptionalNumber(AppRoutes.Version);
        return apps.Deployer.RollbackAsync(http.Deployer(), AppRequests.Name(http), version, http.RequestAborted,
            next => new FileGuard(context, http).CheckSwitchAsync(next.Name, _ => next));
    }

    Task<AppUpdate> PromoteAsync(HttpContext http, AppPlatform apps) => apps.Deployer.PromoteAsync(http.Deployer(),
        (AppRequests.OtherName(http, AppRoutes.Source), (int?)http.OptionalNumber(AppRoutes.SourceVersion)),
        AppRequests.Name(http), http.Flag(AppRoutes.WithSettings),
        next => new FileGuard(context, http).CheckSwitchAsync(next.Name, _ => next), http.RequestAborted);

    async Task<AppUpdate> SetDisabledAsync(HttpContext http, bool isDisabled)
    {
        if (isDisabled)
            await new FileGuard(context, http).CheckStopAsync();
        return AppCalls.ReadUpdate(await AskAsync(http, AppCalls.SetDisabled(AppRequests.Name(http), isDisabled)));
    }

    async Task<AppUpdate> SetSecretAsync(HttpContext http, AppPlatform apps, string? value)
    {
        var name = http.PathValue(AppRoutes.Secret);
        var change = new Dictionary<string, string?> { [name] = value };
        await new FileGuard(context, http).CheckRestartAsync(change);
        return await new AppVariableEndpoints(context).TrySetSecretsAsync(http, apps, change)
            ?? await apps.Deployer.SetSecretAsync(
                http.Deployer(), AppRequests.Name(http), name, value, http.RequestAborted);
    }

    static async Task<string> ReadSecretAsync(HttpContext http)
    {
        var bytes = await ServiceGateway.ReadAsync(http.Request, http.RequestAborted);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes)
            : throw AdminException.BadRequest("a secret must be UTF-8 text; encode other data with base64");
    }

    async Task<AppChangeView> RemoveAsync(HttpContext http, AppPlatform apps)
    {
        var (withData, purges) = (http.Flag(AppRoutes.WithData), http.Flag(AppRoutes.Purge));
        if (!withData && !purges)
            await new FileGuard(context, http).CheckStopAsync();
        var update = await apps.Deployer.RemoveAsync(
            http.Deployer(), AppRequests.Name(http), withData, http.RequestAborted, purges);
        return await AppChangeReplies.ReplyAsync(update, url: null,
            () => apps.Client.WaitForRemovalAsync(update.App.Name, update.App.Serial, http.RequestAborted));
    }
}
