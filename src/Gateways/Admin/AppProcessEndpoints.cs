using System.Globalization;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that deploy process apps, and list, restart and scale their instances.</summary>
sealed class AppProcessEndpoints(AdminContext context) : ICommandPalette
{
    readonly AppChangeReplies _changes = new(context);

    public string Name => "app-process";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppProcessRoutes.Check.Handle(context, CheckAsync),
        _changes.Handle(AppProcessRoutes.Deploy, DeployAsync),
        AppProcessRoutes.GetChoices.Handle(context, GetChoicesAsync),
        AppProcessRoutes.GetRollout.Handle(context, ProgressAsync),
        AppProcessRoutes.CancelRollout.Handle(context, CancelAsync),
        AppProcessRoutes.ListInstances.Handle(context, ListAsync),
        _changes.Handle(AppProcessRoutes.Restart, RestartAsync),
        _changes.Handle(AppProcessRoutes.Move, MoveAsync),
        AppProcessRoutes.RestartService.Handle(context, RestartServiceAsync),
        _changes.Handle(AppProcessRoutes.DisableService, (http, apps) => EnableAsync(http, apps, isEnabled: false)),
        _changes.Handle(AppProcessRoutes.EnableService, (http, apps) => EnableAsync(http, apps, isEnabled: true)),
        _changes.Handle(AppProcessRoutes.Scale, ScaleAsync),
    ];

    static long RolloutOf(HttpContext http)
        => long.TryParse(http.PathValue(AppProcessRoutes.Rollout), CultureInfo.InvariantCulture, out var id) && id > 0
            ? id : throw AdminException.BadRequest("a rollout is a positive number");

    async Task<AppManifest> ResolveAsync(HttpContext http, AppPlatform apps, ProcessBuild build)
    {
        var manifest = await apps.ProcessDeployer.ResolveAsync(
            build, MayRunAsync, http.RequestAborted, AdminCaller.Of(http).Build);
        // A deploy token can add no port, and must not learn which are in use.
        if (AdminCaller.Of(http).Token?.App is null)
            apps.RequireTcpPorts(manifest);
        return manifest;

        async Task<bool> MayRunAsync(AppProcess process)
            => await FindPoolAsync(http, apps, build.Name, process) is { Pool: not null } pool ? pool.KeepsVolumes
                : await new ServerSurvey(context)
                    .MayRunAsync(process, await apps.FindStackSupportAsync(http.RequestAborted));
    }

    static string? PoolOf(HttpContext http) => http.OptionalText(AppProcessRoutes.Pool);

    static Task<PoolFit> FindPoolAsync(HttpContext http, AppPlatform apps, string name, AppProcess process)
        => apps.ProcessDeployer.FindPoolAsync(name, PoolOf(http), process, http.RequestAborted);

    async Task<AppCheckView> CheckAsync(HttpContext http, AppPlatform apps)
    {
        var manifest = await ResolveAsync(http, apps, await BuildUpload.ReadBuildAsync(http, http.Request.Body));
        var missing = await apps.ProcessDeployer
            .CheckAsync(http.Deployer(), manifest, PoolOf(http), http.RequestAborted);
        await new FileGuard(context, http).CheckDeployAsync(manifest, PoolOf(http));
        await KeptDataGuard.CheckAsync(context, http, manifest);
        var pool = await FindPoolAsync(http, apps, manifest.Name, manifest.Process!);
        var support = pool.Pool is null && apps.Sandbox is { } sandbox
            ? await sandbox.SupportAsync(http.RequestAborted) : null;
        var problem = support is null ? pool.Problem : RuntimeMatch.Problem(manifest.Process!, support);
        return new(missing.ConvertAll(static file => file.Sha256), manifest.Process!.HasDatabase, problem)
        {
            HasVolume = manifest.Process.HasVolumes,
            TakesLayers = true,
            ImportsArchive = !ImageStack.HasPlainLayout(manifest.Process)
                && await apps.ProcessDeployer.ImportsArchiveAsync(manifest.Name, http.RequestAborted),
            LacksPythonPackage = pool.Pool is not null ? pool.LacksPythonPackage
                : support is null ? null : RuntimeMatch.LacksPythonPackage(manifest.Process, support),
            TakesOutbound = true,
            HasLiveImage = apps.Client.Directory.Find(manifest.Name)
                is { Plan.Live: not null, Manifest.Process.Image: not null },
            MayKeepApp = await context.Services!.LevelAsync(http.RequestAborted) >= ChainLevel.Defaults
                && (apps.Client.Directory.Find(manifest.Name) is not { Plan: { } plan, Manifest.Process: { } live }
                    || live.Volumes?.Contains(ProcessSpec.AppPath) == true
                    || (live is { Volumes: null, HasDatabase: false } && plan.Instances.Count(one => one.IsWeb) < 2)),
            Pool = pool.Pool ?? PoolNames.Members,
            Platform = support?.Platform ?? pool.Platform,
            Warnings = AppProcessViews.Warnings(apps, manifest, written: []),
            Digests = manifest.Process.IsCompose
                ? await apps.ProcessDeployer.LiveDigestsAsync(manifest.Name, http.RequestAborted) : null,
            AddOns = [.. AddOns.In(manifest.Process)
                .Select(static one => new AppAddOnView(one.Name, one.Reference, one.Image is not null))],
        };
    }

    static async Task<ComposeChoices> GetChoicesAsync(HttpContext http, AppPlatform apps)
        => await apps.ProcessDeployer.FindChoicesAsync(AppRequests.Name(http), http.RequestAborted) ?? new();

    static StackService ServiceOf(HttpContext http, DeployedApp app, string otherwise)
    {
        var process = app.Manifest.Process!;
        var name = ServiceTargets.Require(http.PathValue(AppProcessRoutes.Service), ServiceTargets.NamesOf(process));
        return process.Stack?.Find(name)
            ?? throw AdminException.BadRequest($"{name} is the app's own process; {otherwise}");
    }

    Task<AppUpdate> DeployAsync(HttpContext http, AppPlatform apps)
        => BuildUpload.ReadAsync(http, async (build, next) =>
        {
            var manifest = await ResolveAsync(http, apps, build);
            await KeptDataGuard.CheckAsync(context, http, manifest);
            var options = new DeployOptions
            {
                Pool = PoolOf(http),
                Project = AppRequests.Project(http),
                TakesFilesOf = await new FileGuard(context, http).CheckDeployAsync(manifest, PoolOf(http)),
            };
            return await apps.ProcessDeployer
                .DeployAsync(http.Deployer(), manifest, options, next, http.RequestAborted);
        });

    Task<Answer> AskAsync(HttpContext http, Call call) => context.Services!.AskAsync(call, http.RequestAborted);

    Task<AppRolloutView> ProgressAsync(HttpContext http, AppPlatform apps) => _changes.ProgressAsync(
        apps, AppRequests.Name(http), RolloutOf(http), http.OptionalText(AppProcessRoutes.Step), http.RequestAborted);

    async Task<AppRolloutView> CancelAsync(HttpContext http, AppPlatform apps)
    {
        (await AskAsync(http, ProcessCalls.Cancel(AppRequests.Name(http), RolloutOf(http)))).Open();
        return await ProgressAsync(http, apps);
    }

    async Task<AppInstancesView> ListAsync(HttpContext http, AppPlatform apps)
    {
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var only = http.OptionalText(AppProcessRoutes.Service) is { } name
            ? ServiceTargets.Require(name, ServiceTargets.SourcesOf(app)) : null;
        return await AppProcessViews.ListAsync(apps, app, only);
    }

    async Task<AppServiceView> RestartServiceAsync(HttpContext http, AppPlatform apps)
    {
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var service = ServiceOf(http, app, "restart it without --service");
        var processes = await apps.Client.ProcessesAsync();
        return AppProcessViews.ServiceOf(service, await processes.RestartAsync(app, service.Name));
    }

    async Task<AppUpdate> EnableAsync(HttpContext http, AppPlatform apps, bool isEnabled)
    {
        var app = await AppRequests.FindProcessAppAsync(context, http, apps);
        var service = ServiceOf(http, app, "use `quil app scale`");
        return AppCalls.ReadUpdate(await AskAsync(http, ProcessCalls.EnableService(app.Name, service.Name, isEnabled)));
    }

    async Task<AppUpdate> RestartAsync(HttpContext http, AppPlatform apps)
    {
        await new FileGuard(context, http).CheckRestartAsync(new Dictionary<string, string?>());
        return AppCalls.ReadUpdate(await AskAsync(http, ProcessCalls.Restart(AppRequests.Name(http))));
    }

    async Task<AppUpdate> MoveAsync(HttpContext http, AppPlatform apps)
    {
        if (await AppProcessRoutes.Move.ReadAsync(http) is not { Pool: { } pool })
            throw AdminException.BadRequest("""the body must be like {"pool":"web"}""");
        if (apps.Client.Directory.Find(AppRequests.Name(http))?.Pool != PoolNames.Parse(pool))
            await new FileGuard(context, http).CheckStopAsync();
        return AppCalls.ReadUpdate(await AskAsync(http, ProcessCalls.Move(AppRequests.Name(http), pool)));
    }

    async Task<AppUpdate> ScaleAsync(HttpContext http, AppPlatform apps)
    {
        if (await AppProcessRoutes.Scale.ReadAsync(http) is not { Counts: { Count: > 0 } counts })
            throw AdminException.BadRequest("""the body must be like {"counts":{"web":3}}""");
        await new FileGuard(context, http).CheckScaleAsync(counts);
        return AppCalls.ReadUpdate(await AskAsync(http, ProcessCalls.Scale(AppRequests.Name(http), counts)));
    }
}
