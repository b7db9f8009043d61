using System.Globalization;
using System.Security.Cryptography;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>The handlers of <see cref="AppBuildRoutes"/>.</summary>
sealed class AppBuildEndpoints(AdminContext context) : ICommandPalette
{
    readonly AppChangeReplies _changes = new(context);

    public string Name => "app-build";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppBuildRoutes.Latest.Handle(context, LatestAsync),
        AppBuildRoutes.Drafts.Handle(context, static async (http, apps) =>
        {
            var latest = await apps.Builds.CallAsync<BuildList>(BuildCalls.Latest(), http.RequestAborted);
            return new DraftsView(latest.Drafts ?? [], latest.KeptData ?? []);
        }),
        AppBuildRoutes.List.Handle(context, static async (http, apps)
            => ListOf(await apps.Builds.DescribeAsync(AppRequests.Name(http), http.RequestAborted))),
        AppBuildRoutes.Submit.Handle(context, SubmitAsync),
        AppBuildRoutes.ReadLog.Handle(context, static (http, apps) => apps.Builds.ReadLogAsync(
            AppRequests.Name(http), NumberOf(http), (int)http.Number(AppBuildRoutes.After), http.RequestAborted)),
        OnBuild(AppBuildRoutes.Cancel, static build => BuildCalls.Cancel(build.App, build.Number)),
        OnBuild(AppBuildRoutes.Repeat, BuildCalls.Repeat),
        OnBuild(AppBuildRoutes.Approve, BuildCalls.Approve),
        AppBuildRoutes.GetSource.Handle(
            context, static (http, apps) => SourceAsync(http, apps, BuildCalls.Describe(AppRequests.Name(http)))),
        AppBuildRoutes.ChangeSource.Handle(context, ChangeSourceAsync),
        _changes.Handle(AppBuildRoutes.SetSecrets, SetSecretsAsync),
        _changes.Handle(AppBuildRoutes.ChangeAccess, ChangeAccessAsync),
        _changes.Handle(AppBuildRoutes.AddDomain, AddDomainAsync),
        _changes.Handle(AppBuildRoutes.RemoveDomain,
            (http, _) => EditAsync(http, app => AppCalls.RemoveDomain(app, DomainOf(http)))),
        _changes.Handle(AppBuildRoutes.BeginMaintenance,
            (http, _) => EditAsync(http, static app => AppCalls.SetMaintenance(app, true), "maintenance mode")),
        _changes.Handle(AppBuildRoutes.EndMaintenance,
            (http, _) => EditAsync(http, static app => AppCalls.SetMaintenance(app, false))),
        _changes.Handle(AppBuildRoutes.SetPage, SetPageAsync),
        _changes.Handle(AppBuildRoutes.RemovePage,
            (http, _) => EditAsync(http, app => AppCalls.SetPage(app, http.PathValue(AppBuildRoutes.Page), null))),
        AppBuildRoutes.NewPassword.Handle(context, NewPasswordAsync),
        _changes.Handle(AppBuildRoutes.RemovePassword,
            (http, _) => EditAsync(http, static app => AppCalls.SetPassword(app, null))),
        _changes.Handle(AppBuildRoutes.Unseal, (http, _) => EditAsync(http, AppCalls.Unseal)),
    ];

    /// <summary>A build with the rights of the request's caller.</summary>
    public static BuildRow BuildOf(HttpContext http) => new(AppRequests.Name(http), AdminCaller.Of(http).Name)
    {
        IsByAdmin = AdminCaller.Of(http).Token is null or { Scope: AdminToken.All },
        IsByManager = AdminCaller.Of(http).Token?.IsManager == true ? true : null,
        IsFromForm = AdminGuard.IsBrowser(http) ? true : null,
        Flags = http.Repeated(AppBuildRoutes.Flag),
        Project = AppRequests.Project(http),
    };

    static ItemList<BuildView> ListOf(SourceState state) => new(
    [
        .. state.Builds.Reverse()
            .Select(one => BuildView.Of(one) with { CanRepeat = !state.WithoutSource.Contains(one.Number) }),
    ]);

    static async Task<ItemList<BuildView>> LatestAsync(HttpContext http, AppPlatform apps) => new(
    [
        .. (await apps.Builds.CallAsync<BuildList>(BuildCalls.Latest(), http.RequestAborted)).Items
            .Select(one => BuildView.Of(one) with { IsDraft = apps.Client.Directory.Find(one.App) is null }),
    ]);

    static int NumberOf(HttpContext http)
        => int.TryParse(http.PathValue(AppBuildRoutes.Build), CultureInfo.InvariantCulture, out var number)
            ? number : throw AdminException.BadRequest("a build is named by its number");

    /// <summary>Routing leaves the slashes of a URL escaped.</summary>
    static string DomainOf(HttpContext http)
        => AppDomains.HostOf(Uri.UnescapeDataString(http.PathValue(AppBuildRoutes.Domain)));

    static Task<BuildView> SubmitAsync(HttpContext http, AppPlatform apps) => apps.Uploads.UseAsync(
        http.Request, AdminCaller.Of(http).Name, async source => BuildView.Of(
            http.Request.ContentType?.Split(';')[0] == AppBuildRoutes.ComposeType
                ? await apps.Builds.SubmitComposeAsync(BuildOf(http), source, http.RequestAborted)
                : await apps.Builds.SubmitAsync(BuildOf(http), source, null, http.RequestAborted)));

    /// <summary>The audit log picks fields by name, and a variable may have any name.</summary>
    public static async Task<T> ReadPrivateAsync<T, TResponse>(AdminRoute<T, TResponse> route, HttpContext http)
        where T : class
        => await AdminRequest.ReadJsonAsync(
            http.Request.Body, route.Request, route.RequestBytesMax, http.RequestAborted)
            ?? throw AdminException.BadRequest("the body must be a JSON object; see docs/openapi.json");

    static async Task<SourceView> ChangeSourceAsync(HttpContext http, AppPlatform apps)
    {
        var change = await ReadPrivateAsync(AppBuildRoutes.ChangeSource, http);
        var view = await SourceAsync(http, apps, BuildCalls.Configure(
            AppRequests.Name(http), change, AdminCaller.Of(http).Name, AdminGuard.IsBrowser(http)));
        AuditedRequest.Of(http).Note(AuditFieldsOf(change));
        return view;
    }

    /// <summary>Only for a change that was accepted: a refused URL or name may contain a secret.</summary>
    static string AuditFieldsOf(SourceChange change)
    {
        var previews = change.Previews;
        (string Name, string? Value)[] fields =
        [
            ("repository", change.Repository), ("branch", change.Branch), ("path", change.Path),
            ("previews", change.EndsPreviews ? "off" : previews is null ? null : "on"),
            ("dataFrom", previews?.DataFrom), ("share", Join(previews?.Shared.Select(BuildFlags.NameOf))),
            ("outbound", Join(previews?.Outbound)), ("resume", change.Resumes ? "true" : null),
            ("flags", Join(change.Flags)), ("logins", Join(change.Logins?.Keys)),
            ("variables", Join(change.Variables?.Keys)),
        ];
        return string.Join(' ', fields.Where(one => one.Value is not null).Select(one => $"{one.Name}={one.Value}"));

        static string? Join(IEnumerable<string>? all) => string.Join(',', all ?? []) is [_, ..] text ? text : null;
    }

    static async Task<SourceView> SourceAsync(HttpContext http, AppPlatform apps, Call call)
    {
        var state = await apps.Builds.CallAsync<SourceState>(call, http.RequestAborted);
        var source = state.Source ?? new(AppRequests.Name(http), "");
        var previews = source.Previews is not { } settings ? null
            : settings with { Variables = settings.Variables.ToDictionary(static one => one.Key, static _ => "") };
        var first = apps.Client.Directory.Find(source.App) is null ? source.FirstFlags : null;
        return new(
            UrlOf(AppBuildRoutes.GitPath), [.. source.Flags, .. first ?? []], source.Path,
            [.. source.Variables.Keys.Union(state.ListedForBuilds ?? [])],
            [.. source.Logins.Keys], source.Compose, source.Branch, source.Repository?.Url,
            source.Repository is null ? null : UrlOf(AppBuildRoutes.HookPath), source.Repository?.HookSecret,
            state.Problem, previews, state.Previews.ToDictionary(one => one.Preview!.Branch, one => one.App),
            source.Preview?.Parent)
        { IsStored = state.Source is not null };

        string? UrlOf(string path) => apps.OwnUrl is { } url ? url + path + source.App : null;
    }

    AdminHandler OnBuild(AdminRoute<BuildView> route, Func<BuildRow, Call> call) => route.Handle(
        context, async (http, apps) => BuildView.Of(await apps.Builds.CallAsync<BuildRow>(
            call(BuildOf(http) with { Number = NumberOf(http) }), http.RequestAborted)));

    async Task<AppUpdate> SetSecretsAsync(HttpContext http, AppPlatform apps)
    {
        const int CountMax = AppVariableEndpoints.CountMax;
        if ((await ReadPrivateAsync(AppBuildRoutes.SetSecrets, http)).Values is not { Count: > 0 and <= CountMax } all
            || all.ContainsValue(null!))
            throw AdminException.BadRequest($"values must have 1 to {CountMax} names, each with a text");
        await new FileGuard(context, http).CheckRestartAsync(all!);
        if (await new AppVariableEndpoints(context).TrySetSecretsAsync(http, apps, all!) is { } listed)
            return listed;
        var set = all.ToDictionary(static one => one.Key, static one => new VariableSetting(one.Value));
        await apps.Deployer.CheckChangeAsync(AppRequests.Name(http), new() { Set = set }, http.RequestAborted);
        return await EditAsync(http, app => AppCalls.SetSecrets(app, all));
    }

    async Task<AppUpdate> ChangeAccessAsync(HttpContext http, AppPlatform apps)
    {
        var change = await ReadPrivateAsync(AppBuildRoutes.ChangeAccess, http);
        if (http.Deployer() is { OnlyApp: { } own } token)
        {
            var live = AppCalls.ReadApp(
                await context.Services!.AskAsync(AppCalls.Get(AppRequests.Name(http)), http.RequestAborted)).Manifest;
            DeployTokenRules.Check(own, live, change.ApplyTo(live), token.IsManager);
        }
        await new FileGuard(context, http).CheckSwitchAsync(AppRequests.Name(http), change.ApplyTo);
        var update = await EditAsync(http, app => AppCalls.ChangeAccess(app, change));
        AuditedRequest.Of(http).Note($"public={(update.Manifest.Http.IsPublic ? "true" : "false")} "
            + $"outbound={string.Join(',', update.Manifest.Outbound.DefaultIfEmpty(OutboundChoice.None))}");
        return update;
    }

    Task<AppUpdate> AddDomainAsync(HttpContext http, AppPlatform apps)
    {
        var domain = DomainOf(http);
        if (new AppHosts(apps.Domain).NameIn(domain) is { } name)
        {
            throw AdminException.BadRequest(name == "*" ? "those host names always mean the apps of the same name"
                : $"that host name always means the app '{name}'; choose another");
        }
        return http.OptionalText(AppBuildRoutes.RedirectTo) is { } target
            ? EditAsync(http, app => AppCalls.RedirectDomain(app, domain, HostRedirects.TargetOf(target)), "a redirect")
            : EditAsync(http, app => AppCalls.AddDomain(app, domain),
                HostPatterns.IsWildcard(domain) ? "a wildcard domain" : null);
    }

    async Task<AppUpdate> SetPageAsync(HttpContext http, AppPlatform apps)
    {
        var html = (await ReadPrivateAsync(AppBuildRoutes.SetPage, http)).Html ?? "";
        return await EditAsync(
            http, app => AppCalls.SetPage(app, http.PathValue(AppBuildRoutes.Page), html), "a page of the app's own");
    }

    async Task<PasswordView> NewPasswordAsync(HttpContext http, AppPlatform apps)
    {
        var password = RandomNumberGenerator.GetHexString(32, lowercase: true);
        var update = await EditAsync(http, app => AppCalls.SetPassword(app, AppPassword.HashOf(password)));
        await AppChangeReplies.ReplyAsync(
            update, null, () => apps.Client.WaitForAsync(update.App.Name, update.App.Revision, http.RequestAborted));
        return new(password);
    }

    /// <param name="newSetting">What a leader of the previous level would refuse without naming the remedy.</param>
    async Task<AppUpdate> EditAsync(HttpContext http, Func<string, Call> call, string? newSetting = null)
    {
        if (newSetting is not null)
            await context.Services!.RequireLevelAsync(ChainLevel.Defaults, newSetting, http.RequestAborted);
        return AppCalls.ReadUpdate(await context.Services!.AskAsync(call(AppRequests.Name(http)), http.RequestAborted));
    }
}
