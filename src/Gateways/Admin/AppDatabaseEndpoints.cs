using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The routes for the databases and volumes of apps.</summary>
sealed partial class AppDatabaseEndpoints(AdminContext context) : ICommandPalette
{
    const string Example = "such as 2026-05-01T14:30:00Z or 2026-05-01T16:30:00+02:00, or else like position:42";

    /// <summary>A time further ahead is most likely in the wrong time zone.</summary>
    static readonly TimeSpan AheadMax = TimeSpan.FromMinutes(5);

    public string Name => "app-db";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        List(AppDatabaseRoutes.List, ImageKind.Database),
        Get(AppDatabaseRoutes.Get, ImageKind.Database),
        AppDatabaseRoutes.Export.HandleRaw(context, ExportAsync),
        Change(AppDatabaseRoutes.Import, ImageKind.Database,
            (http, apps, app) => apps.DatabaseTools.ImportAsync(app, http.Request.Body, http.RequestAborted)),
        Restore(AppDatabaseRoutes.Restore, ImageKind.Database),
        Branch(AppDatabaseRoutes.Branch, ImageKind.Database),
        Prune(AppDatabaseRoutes.Prune, ImageKind.Database),
        AppDatabaseRoutes.Undelete.Handle(context, (http, apps) => apps.Databases.UndeleteAsync(
            http.PathValue(AppDatabaseRoutes.Deleted).ToLowerInvariant(),
            http.Query(AppDatabaseRoutes.As)?.ToLowerInvariant(), http.RequestAborted)),
        AppDatabaseRoutes.Sql.HandleRaw(context, RunSqlAsync),
        AppVolumeRoutes.Disk.Handle(
            context, (http, apps) => apps.MeasureDiskAsync(http.RequestAborted)),
        List(AppVolumeRoutes.List, ImageKind.Volume),
        Get(AppVolumeRoutes.Get, ImageKind.Volume),
        AppVolumeRoutes.Export.HandleRaw(context, ExportVolumeAsync),
        Change(AppVolumeRoutes.Import, ImageKind.Volume, (http, apps, app) => apps.DatabaseTools.ImportVolumeAsync(
            app, FolderOf(http), http.Request.Body, apps.Databases.VolumeLimitOf(app), http.RequestAborted)),
        Restore(AppVolumeRoutes.Restore, ImageKind.Volume),
        Change(AppVolumeRoutes.Rescue, ImageKind.Volume, (http, apps, app) => apps.DatabaseTools.RescueAsync(
            app, TargetOf(http),
            http.Flag(AppVolumeRoutes.SkipLost) ? RescueMode.LostChanges : RescueMode.WrongChecksum,
            http.RequestAborted)),
        Branch(AppVolumeRoutes.Branch, ImageKind.Volume),
        Prune(AppVolumeRoutes.Prune, ImageKind.Volume),
    ];

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d([.,]\d+)?)? ?(Z|[+-]\d\d(:?\d\d)?)$")]
    static partial Regex ZonedTime { get; }

    /// <returns>A time or a position; neither if the request lacks the parameter.</returns>
    static RestoreTarget TargetOf(HttpContext http, RouteParameter parameter)
    {
        // An empty value, as from an unset variable, must not mean now.
        if (http.Query(parameter)?.Trim() is not { } given)
            return new();
        if (!given.StartsWith(RestoreTimes.PositionPrefix, StringComparison.OrdinalIgnoreCase))
            return new(Time: TimeOf(given));
        var number = given.AsSpan(RestoreTimes.PositionPrefix.Length);
        return long.TryParse(number, CultureInfo.InvariantCulture, out var sequence) && sequence >= 0 ? new(sequence)
            : throw Input.Wrong($"the position '{given}'", "a whole number, such as position:42");
    }

    static RestoreTarget TargetOf(HttpContext http) => TargetOf(http, AppDatabaseRoutes.At);

    /// <returns>Milliseconds since 1970.</returns>
    static long TimeOf(string given)
    {
        var text = given.ToUpperInvariant();
        if (!ZonedTime.IsMatch(text)
            || !DateTimeOffset.TryParse(text.Replace(',', '.'), CultureInfo.InvariantCulture, out var time))
            throw Input.Wrong($"the time '{given}'", $"in RFC 3339 with a time zone, {Example}");
        return time <= DateTimeOffset.UtcNow + AheadMax ? time.ToUnixTimeMilliseconds()
            : throw AdminException.BadRequest($"{text} is in the future; check its time zone");
    }

    /// <returns>Relative to the volume's root.</returns>
    static string FolderOf(HttpContext http)
    {
        var given = http.Query(AppVolumeRoutes.Path)?.Trim() ?? "/";
        var parts = Array.FindAll(given.Split('/'), static part => part is not ("" or "."));
        return given.StartsWith('/') && !parts.Contains("..") ? string.Join('/', parts)
            : throw Input.Wrong($"the path {AppPaths.Quote(given)}", "absolute, as the app sees it, such as /data");
    }

    /// <returns>The name of the request's app, which has data of this kind.</returns>
    static async Task<string> AppOfAsync(HttpContext http, AppPlatform apps, ImageKind kind)
    {
        await apps.Databases.RequireAsync(kind, AppRequests.Name(http), http.RequestAborted);
        return AppRequests.Name(http);
    }

    static async Task ExportAsync(HttpContext http, AppPlatform apps) => await apps.DatabaseTools.ExportAsync(
        await AppOfAsync(http, apps, ImageKind.Database), TargetOf(http), file =>
        {
            (http.Response.ContentType, http.Response.ContentLength) = (AppDatabaseRoutes.FileType, file.Length);
            return file.CopyToAsync(http.Response.Body, http.RequestAborted);
        }, http.RequestAborted);

    static async Task ExportVolumeAsync(HttpContext http, AppPlatform apps)
    {
        var (app, cancel) = (await AppOfAsync(http, apps, ImageKind.Volume), http.RequestAborted);
        http.Response.ContentType = AppVolumeRoutes.FileType;
        try
        {
            await apps.DatabaseTools.ExportVolumeAsync(app, TargetOf(http), FolderOf(http), http.Response.Body, cancel);
        }
        catch when (http.Response.HasStarted)
        {
            // The length is not known in advance, so a part must not look like the whole.
            http.Abort();
            throw;
        }
    }

    AdminHandler List(AdminRoute<AppDatabasePageView> route, ImageKind kind) => route.Handle(context,
        (http, apps) => apps.Databases.ListAsync(kind, http.OptionalText(AppRoutes.Cursor), http.RequestAborted));

    AdminHandler Get(AdminRoute<AppDatabaseView> route, ImageKind kind) => route.Handle(context,
        (http, apps) => apps.Databases.GetAsync(kind, AppRequests.Name(http), http.RequestAborted));

    AdminHandler Restore(AdminRoute<AppDatabaseChangeView> route, ImageKind kind) => Change(route, kind,
        (http, apps, app) => http.Query(AppDatabaseRoutes.At) is null
            ? throw AdminException.BadRequest($"a restore needs the parameter at, {Example}")
            : apps.DatabaseTools.RestoreAsync(kind, app, TargetOf(http), http.RequestAborted));

    AdminHandler Branch(AdminRoute<AppChangeView> route, ImageKind kind) => new AppChangeReplies(context).Handle(route,
        async (http, apps) => await apps.DatabaseTools.BranchAsync(await AppOfAsync(http, apps, kind),
            AppRequests.OtherName(http, AppDatabaseRoutes.NewApp), TargetOf(http), http.RequestAborted));

    AdminHandler Prune(AdminRoute<AppHistoryView> route, ImageKind kind) => route.Handle(context,
        async (http, apps) => await apps.DatabaseTools.PruneAsync(
            await AppOfAsync(http, apps, kind), TargetOf(http, AppDatabaseRoutes.Before), http.RequestAborted));

    AdminHandler Change(
        AdminRoute<AppDatabaseChangeView> route, ImageKind kind,
        Func<HttpContext, AppPlatform, string, Task<DataChange>> change) => route.Handle(context, async (http, apps) =>
        {
            try
            {
                var app = await AppOfAsync(http, apps, kind);
                var changed = await change(http, apps, app);
                return await apps.Databases.FollowAsync(app, changed, http.RequestAborted);
            }
            finally
            {
                // A client that is still sending would see a broken connection instead of the result.
                await http.Request.Body.DrainAsync(http.RequestAborted);
            }
        });

    async Task RunSqlAsync(HttpContext http, AppPlatform apps)
    {
        var request = await AdminRequest.ReadJsonAsync(
            http.Request.Body, AppDatabaseJson.Default.SqlRequest, SqlRequest.BytesMax, http.RequestAborted);
        if (request?.Sql is null)
            throw AdminException.BadRequest("""the body must be like {"sql":"SELECT 1"}""");
        var app = await AppRequests.FindAsync(context, http, apps);
        if (app.Manifest.Process is not { HasDatabase: true })
            throw AdminException.NotFound($"the app '{app.Name}' has no database; deploy it with --database");
        if (app.IsDisabled)
            throw new Refusal("AppDisabled", $"the app {app.Name} is disabled, so its database has no primary");
        await apps.Sql.ServeAsync(http, app, request);
    }
}
