using System.Text;
using System.Text.Unicode;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that list, deploy, change and remove apps.</summary>
sealed class AppEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        context.AppRoute("quil app ls", HttpMethods.Get, "apps", ListAsync),
        context.AppRoute("quil app show", HttpMethods.Get, "apps/{app}", ShowAsync),
        Change("deploy", HttpMethods.Post, "apps",
            (http, apps) => apps.Deployer.DeployAsync(Root, http.Request.Body, http.RequestAborted)),
        Change("rollback", HttpMethods.Post, "apps/{app}/rollback", RollbackAsync),
        Change("disable", HttpMethods.Post, "apps/{app}/disable", (http, _) => SetDisabledAsync(http, true)),
        Change("enable", HttpMethods.Post, "apps/{app}/enable", (http, _) => SetDisabledAsync(http, false)),
        Change("secret set", HttpMethods.Put, "apps/{app}/secrets/{name}",
            async (http, apps) => await SetSecretAsync(http, apps, await ReadSecretAsync(http))),
        Change("secret rm", HttpMethods.Delete, "apps/{app}/secrets/{name}",
            (http, apps) => SetSecretAsync(http, apps, null)),
        context.AppRoute("quil app rm", HttpMethods.Delete, "apps/{app}", RemoveAsync),
    ];

    static Signer Root => Signer.Root("");

    Task<Answer> AskAsync(HttpContext http, Call call) => context.Services!.AskAsync(call, http.RequestAborted);

    async Task ListAsync(HttpContext http, AppPlatform apps)
    {
        var page = AppCalls.ReadPage(await AskAsync(http, AppCalls.List(AppRoutes.Query(http, "cursor"))));
        var members = page.Apps.Count == 0 ? [] : await apps.Client.StatusAsync(null, http.RequestAborted);
        var items = page.Apps.Select(one => AppViews.Of(one.App, one.Manifest, apps.UrlOf(one.App.Name), members));
        await AdminReply.JsonAsync(http, new AppPageView([.. items], page.Next), AppViewJson.Default.AppPageView);
    }

    async Task ShowAsync(HttpContext http, AppPlatform apps)
    {
        var name = AppRoutes.Name(http);
        var app = AppCalls.ReadDescription(await AskAsync(http, AppCalls.Describe(name)));
        var view = AppViews.DetailOf(app, apps.UrlOf(name), await apps.Client.StatusAsync(name, http.RequestAborted));
        await AdminReply.JsonAsync(http, view, AppViewJson.Default.AppDetailView);
    }

    PaletteCommand Change(
        string verb, string method, string route, Func<HttpContext, AppPlatform, Task<AppUpdate>> change)
        => context.AppRoute($"quil app {verb}", method, route, async (http, apps) =>
        {
            var update = await change(http, apps);
            await ReplyAsync(http, update, apps.UrlOf(update.App.Name),
                () => apps.Client.WaitForAsync(update.App.Name, update.App.Revision, http.RequestAborted));
        });

    static Task<AppUpdate> RollbackAsync(HttpContext http, AppPlatform apps)
    {
        var version = (int)NodeEndpoints.Number(http, "version", 1, int.MaxValue, absent: 0);
        return apps.Deployer.RollbackAsync(
            Root, AppRoutes.Name(http), version == 0 ? null : version, http.RequestAborted);
    }

    async Task<AppUpdate> SetDisabledAsync(HttpContext http, bool isDisabled)
        => AppCalls.ReadUpdate(await AskAsync(http, AppCalls.SetDisabled(AppRoutes.Name(http), isDisabled)));

    static Task<AppUpdate> SetSecretAsync(HttpContext http, AppPlatform apps, string? value)
        => apps.Deployer.SetSecretAsync(
            Root, AppRoutes.Name(http), $"{http.Request.RouteValues["name"]}", value, http.RequestAborted);

    static async Task<string> ReadSecretAsync(HttpContext http)
    {
        var bytes = await ServiceGateway.ReadAsync(http.Request, http.RequestAborted);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes)
            : throw AdminException.BadRequest("a secret must be UTF-8 text; encode other data with base64");
    }

    static async Task RemoveAsync(HttpContext http, AppPlatform apps)
    {
        var withData = AdminReply.Flag(http, "withData");
        var update = await apps.Deployer.RemoveAsync(Root, AppRoutes.Name(http), withData, http.RequestAborted);
        await ReplyAsync(http, update, url: null,
            () => apps.Client.WaitForRemovalAsync(update.App.Name, update.App.Serial, http.RequestAborted));
    }

    static async Task ReplyAsync(HttpContext http, AppUpdate update, string? url, Func<Task<AppRollout>> wait)
    {
        var (app, notes, rollout) = (update.App, update.Notes, new AppRollout([], []));
        try
        {
            rollout = await wait();
        }
        catch (Refusal)
        {
            // An error response would make the client repeat a change that is already committed.
            notes = [.. notes, "the change is stored, but this node cannot tell yet which nodes have applied it"];
        }
        var view = new AppChangeView(app.Name, app.Version, app.IsDisabled, update.Manifest.Http.IsPublic, url,
            rollout.Serving, rollout.Pending, notes);
        await AdminReply.JsonAsync(http, view, AppViewJson.Default.AppChangeView);
    }
}
