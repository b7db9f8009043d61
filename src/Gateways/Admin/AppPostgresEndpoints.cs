using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes that maintain an app's PostgreSQL server.</summary>
sealed class AppPostgresEndpoints(AdminContext context) : ICommandPalette
{
    readonly AppChangeReplies _changes = new(context);

    public string Name => "app-postgres";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppPostgresRoutes.Get.Handle(context, GetAsync),
        _changes.Handle(AppPostgresRoutes.Branch, BranchAsync),
        _changes.Handle(AppPostgresRoutes.Upgrade, UpgradeAsync),
        _changes.Handle(AppPostgresRoutes.Undo, UndoAsync),
        _changes.Handle(AppPostgresRoutes.ChangePassword, ChangePasswordAsync),
    ];

    Task<Answer> AskAsync(HttpContext http, Call call) => context.Services!.AskAsync(call, http.RequestAborted);

    async Task<PostgresServer> FindAsync(HttpContext http) => PostgresServer.Require(
        AppCalls.ReadApp(await AskAsync(http, AppCalls.Get(AppRequests.Name(http)))).Manifest,
        http.OptionalText(AppPostgresRoutes.Service));

    /// <summary>A leader of the previous level does not know these calls.</summary>
    Task RequireLevelAsync(HttpContext http)
        => context.Services!.RequireLevelAsync(ChainLevel.Defaults, PostgresChanges.Subject, http.RequestAborted);

    async Task RequireMayStopAsync(HttpContext http)
    {
        await RequireLevelAsync(http);
        await new FileGuard(context, http).CheckStopAsync();
    }

    async Task<AppPostgresView> GetAsync(HttpContext http, AppPlatform apps)
    {
        var (app, (service, major)) = (AppRequests.Name(http), await FindAsync(http));
        var mark = await AskAsync(http, AppCalls.FindUpgrade(app)) is { IsRefusal: false } found
            ? AppCalls.Read<UpgradeMark>(found) : null;
        return new(app, service.Name, service.Reference, major, service.Image!.Platform,
            mark?.Service == service.Name ? Instant.FromUnixMilliseconds(mark.Time) : null);
    }

    async Task<AppUpdate> BranchAsync(HttpContext http, AppPlatform apps)
    {
        await RequireLevelAsync(http);
        return await apps.DatabaseTools.BranchAsync(AppRequests.Name(http),
            http.PathValue(AppDatabaseRoutes.NewApp).ToLowerInvariant(), new(), http.RequestAborted,
            (await FindAsync(http)).Name);
    }

    Task<AppUpdate> UpgradeAsync(HttpContext http, AppPlatform apps)
        => BuildUpload.ReadAsync(http, async (build, next) =>
        {
            if (build.Process.Stack?.Services is not [{ Image: not null, Archives: [_, ..] } image])
                throw AdminException.BadRequest("the build's stack must have one service, with the new image");
            await RequireMayStopAsync(http);
            var server = await FindAsync(http);
            // The table repeats this check after the upload.
            PostgresChanges.Upgraded(server, image);
            return await apps.ProcessDeployer.StoreAsync(image.Archives, next,
                lease => AppCalls.UpgradePostgres(AppRequests.Name(http), server.Name, image, lease),
                http.RequestAborted);
        });

    async Task<AppUpdate> UndoAsync(HttpContext http, AppPlatform apps)
    {
        await RequireMayStopAsync(http);
        var (name, cancel) = (AppRequests.Name(http), http.RequestAborted);
        var mark = AppCalls.Read<UpgradeMark>(await AskAsync(http, AppCalls.FindUpgrade(name)));
        var change = await apps.Databases.FollowAsync(
            name, await apps.DatabaseTools.UndoUpgradeAsync(name, mark, cancel), cancel);
        var later = $"the later writes stay in the history, at position {change.UndoPosition}";
        var live = AppCalls.ReadApp(await AskAsync(http, AppCalls.Get(name)));
        if ((change.Problem ?? live.Plan?.Primary()?.Status.Error) is { } problem)
        {
            throw new AdminException(409, AdminErrors.Conflict,
                $"the data and the image went back, but '{name}' does not run yet: {problem}; {later}",
                $"see `quil app ps {name}`");
        }
        var (row, process) = (AppCalls.Read<AppDescription>(await AskAsync(http, AppCalls.Describe(name))).App,
            live.Manifest.Process!);
        return new(row, live.Manifest, [PostgresChanges.AdviceOn(process, process.Stack!.Find(mark.Service)!), later]);
    }

    async Task<AppUpdate> ChangePasswordAsync(HttpContext http, AppPlatform apps)
    {
        await RequireMayStopAsync(http);
        return AppCalls.ReadUpdate(await AskAsync(http, AppCalls.ChangePostgresPassword(AppRequests.Name(http))));
    }
}
