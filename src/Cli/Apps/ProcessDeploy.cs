using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Builds a process app, uploads the archives that the network lacks, and begins the rollout.</summary>
sealed class ProcessDeploy(
    CliContext context, ParseResult parsed, AdminClient admin, DeployPlan plan, DeployConsent consent)
{
    const int LinesKept = 50;

    readonly Queue<string> _lastLines = new();
    readonly HashSet<string> _warned = [];

    /// <summary>The services of the version, once it is built.</summary>
    public IReadOnlyList<StackService> Services { get; private set; } = [];

    ProcessProject Project => plan.Project;

    /// <returns>A change for <see cref="ChangeClient.FollowAsync"/>.</returns>
    public async Task<AppChangeView> BeginAsync(BuildFolder folder, CancellationToken cancel)
    {
        try
        {
            return await AttemptAsync(folder, cancel);
        }
        catch (CliException e) when (e.Code == BuildShell.Failed && plan.Retry is { } retry
            && retry.IsPromising(PackageFolders(folder)))
        {
            Log($"{retry.UnmetPackage(PackageFolders(folder)) ?? "the member's runtime may not fit the project"}, "
                + "so the build starts again in an image");
            plan = retry.Load();
            return await AttemptAsync(folder, cancel);
        }
        catch (NoBaseImageException) when (plan.WithoutImage is { } load)
        {
            Log("that image is not available, so the build starts again with the installed runtime");
            plan = load();
            return await AttemptAsync(folder, cancel);
        }
    }

    async Task<AppChangeView> AttemptAsync(BuildFolder folder, CancellationToken cancel)
    {
        var (printer, stated) = (new PlanPrinter(context, parsed), new StatedDeploy(context, admin));
        plan = await stated.AdaptAsync(plan, cancel);
        printer.SayRemarks(plan);
        if (Project.Recipe.IsSite)
            return await DeploySiteAsync(folder, cancel);
        // A build can take minutes, so what the network would refuse is found first.
        var check = await CheckAsync(Project.Draft, cancel);
        // An outage of the registry must not move the app to another version of its runtime.
        if (check.HasLiveImage == true)
            plan = plan with { WithoutImage = null };
        var isOnHosts = check.Pool is not (null or PoolNames.Members);
        if (check.Problem is { } problem)
        {
            context.Say(parsed, isOnHosts ? $"no host of the pool {check.Pool} can run the app; {problem}"
                : $"the app needs another node than this one: {problem}");
        }
        await stated.StoreSecretsAsync(plan, cancel);
        using var stack = new StackBuilder(() => ImageImporter.For(context, parsed, check, Log), folder, Log);
        var build = stated.Complete(plan, await BuildAsync(folder, stack, check, cancel), folder);
        var importedArchive = check.ImportsArchive && build.ArchiveName is not null;
        check = await CheckAsync(build, cancel);
        // Only the built image shows whether it needs a volume that no member can give it.
        if (importedArchive && !check.ImportsArchive)
        {
            context.Say(parsed, $"no {(isOnHosts ? "host" : "member")} can keep the image's VOLUME paths, so it runs "
                + "without them; `quil doctor` says what a machine lacks");
            check = await CheckAsync(build = await BuildAsync(folder, stack, check, cancel), cancel);
        }
        Services = plan.Compose is null ? AddOnsOf(check) : build.Process.Stack!.Services;
        printer.SayServices(plan, Services);
        if (check.LacksPythonPackage == true)
            context.Say(parsed, "the build used Python packages of your machine that "
                + $"{(isOnHosts ? "the pool" : "this node")} lacks; to deploy them "
                + "with the app, set `vars.PIP_IGNORE_INSTALLED = 1` in app.conf");
        return await UploadAsync(build, folder, stack, check.Missing, cancel);
    }

    async Task<AppChangeView> DeploySiteAsync(BuildFolder folder, CancellationToken cancel)
    {
        if (Project.Flags.IsForHosts)
        {
            throw new CliException(ExitCode.Usage, "Usage",
                $"{BuildFlags.Pool} is for process apps, but this is a static site", "remove the flag");
        }
        var site = new SiteProject(Project, Log);
        // A build can take minutes, so the settings are checked first.
        site.Describe(Project.Source, ".", fallback: null);
        using var images = new StackBuilder(() => new(context.Environment, platform: null, Log), folder, Log);
        var built = await ExplainAsync(() => BuilderFor(folder, images, null, cancel).BuildSiteAsync(cancel));
        var project = site.Find(built);
        await using var zip = await AppPacker.PackAsync(project, context.Complain, cancel);
        return await ChangeClient.DeployAsync(admin, zip, consent, cancel, Project.Flags.Outbound, project.Access);
    }

    ProcessBuilder BuilderFor(
        BuildFolder folder, StackBuilder images, AppCheckView? check, CancellationToken cancel)
        => new(Project, folder, Log)
        {
            Exports = (check is null ? [] : AddOnsOf(check)).SelectMany(static one => one.Exports).ToDictionary(),
            Target = check?.Platform is { } platform ? new(platform, runtime => HasAsync(runtime, cancel)) : null,
            Import = source => images.ImportAsync(source, Project.Draft.Name, cancel),
            // A framework may build with an old runtime, and then fail its requests.
            OnInstalled = () =>
            {
                if (plan.Retry?.UnmetPackage(PackageFolders(folder)) is { } unmet)
                    throw new CliException(ExitCode.Failed, BuildShell.Failed, unmet);
            },
            StoredNames = [.. DockerfileVariables.OfferedIn(context.Environment).Keys],
        };

    async Task<bool> HasAsync(InstalledRuntime runtime, CancellationToken cancel)
    {
        var draft = Project.Draft with { Process = Project.Draft.Process with { Runtimes = [runtime] } };
        return (await CheckAsync(draft, cancel)).Problem is null;
    }

    SourceFolder[] PackageFolders(BuildFolder folder)
        => [folder.Copy.Folder(Project.Recipe.PathOf(Project.Source)), folder.Copy];

    static List<StackService> AddOnsOf(AppCheckView check)
        => [.. check.AddOns?.Select(static one => AddOns.Named(one.Name) with { Reference = one.Image }) ?? []];

    async Task<AppCheckView> CheckAsync(ProcessBuild build, CancellationToken cancel)
    {
        var route = AppProcessRoutes.Check.With(AppProcessRoutes.Pool, Project.Flags.Pool)
            .With(AppRoutes.DiscardFiles, consent.DiscardsFiles).With(AppRoutes.AdoptData, consent.AdoptsData);
        var check = await admin.CallAsync(route, build, cancel);
        foreach (var warning in check.Warnings?.Where(_warned.Add) ?? [])
            context.Complain($"warning: {warning}");
        return check;
    }

    Task<ProcessBuild> BuildAsync(BuildFolder folder, StackBuilder stack, AppCheckView check, CancellationToken cancel)
        => ExplainAsync(async () =>
        {
            var addOns = AddOnsOf(check);
            var builder = BuilderFor(folder, stack, check, cancel);
            var image = plan.Image
                ?? (check.ImportsArchive && Project.Flags.Image is { } path ? new ImageSource.Archive(path) : null);
            if (image is not null || plan.Compose is not null)
                builder.SayWhatImagesIgnore();
            if (plan.Compose is { } compose)
                return await stack.AddServicesAsync(Project.Draft, Pin(compose, check), cancel);
            context.Say(parsed, $"building {Project.Draft.Name}");
            var build = image is not null ? await stack.ImportAppAsync(Project, image, cancel)
                : Project.Draft.Process.HasOwnCode ? await builder.BuildAsync(check.HasDatabase, cancel)
                : Project.Draft;
            var pulled = addOns.Where((_, index) => Project.Flags.Pulls || !check.AddOns![index].IsStored);
            return await stack.AddServicesAsync(build, pulled.Select(PlannedService.Of), cancel);
        });

    async Task<T> ExplainAsync<T>(Func<Task<T>> build)
    {
        try
        {
            return await build();
        }
        catch (NoBaseImageException) when (plan.WithoutImage is not null)
        {
            throw;
        }
        catch (CliException e) when (e is { Code: BuildShell.Failed, Hint: { } hint } && context.IsInBuild)
        {
            throw new CliException(e.ExitCode, e.Code, e.Message,
                Project.Recipe.UsesImage || plan.Image is not null ? hint
                    : $"on each member, {hint}; or deploy with {context.Advice.Flag(BuildFlags.Build, "official")}");
        }
        catch (CliException e) when (e.Code == BuildShell.Failed && parsed.GetValue(context.Options.Quiet))
        {
            throw new CliException(e.ExitCode, e.Code, RolloutFollower.WithOutput(e.Message, _lastLines), e.Hint);
        }
    }

    /// <summary>A moved tag must not restart a database, or upgrade its data, unasked.</summary>
    List<PlannedService> Pin(ComposeProject compose, AppCheckView check)
    {
        var services = compose.Services.Select(one => Project.Flags.Pulls ? one : one.PinnedTo(check.Digests)).ToList();
        if (services.Except(compose.Services).Select(static one => one.Name).ToList() is [_, ..] kept)
        {
            Log($"keeping the live images of {string.Join(", ", kept)}; "
                + $"{context.Advice.Flag("--pull")} looks up their tags again");
        }
        return services;
    }

    void Log(string line)
    {
        context.Say(parsed, line);
        plan.Retry?.OnOutput(line);
        _lastLines.Enqueue(line);
        if (_lastLines.Count > LinesKept)
            _lastLines.Dequeue();
    }

    async Task<AppChangeView> UploadAsync(
        ProcessBuild build, BuildFolder folder, StackBuilder stack, IReadOnlyList<string> missing,
        CancellationToken cancel)
    {
        using var body = new MultipartFormDataContent();
        body.Add(JsonContent.Create(build, AppProcessRoutes.Check.Request), AppProcessRoutes.BuildPart);
        if (Project.Manifest.Site?.Folder is not null)
        {
            var root = Project.Flags.Image is null && plan.Compose is null
                ? folder.Copy.Folder(Project.Recipe.PathOf(Project.Source)).Root : Project.Source.Root;
            var built = new AppProject(root, [], Project.Manifest, Build: null)
            { Source = Project.Source, IsCommit = Project.Flags.IsCommit };
            var site = await AppPacker.PackAsync(built, context.Complain, cancel);
            body.Add(new StreamContent(site), AppProcessRoutes.SitePart);
        }
        var progress = new ProgressLine(context, parsed);
        foreach (var (path, hash, size) in build.Process.AllArchives().DistinctBy(static one => one.Sha256))
        {
            var (name, file) = stack.Files.GetValueOrDefault(hash, (path, folder.PathOf(path)));
            context.Say(parsed, $"{(missing.Contains(hash) ? "uploading" : "reusing")} {name}, {Units.Bytes(size)}");
            if (missing.Contains(hash))
                body.Add(new PushContent(() => File.OpenRead(file), Show), hash);

            void Show(long sent) => progress.Show(() => $"{ProgressLine.Bar(sent, size)} {name}, {Units.Bytes(sent)}");
        }
        try
        {
            var route = consent.Route(AppProcessRoutes.Deploy).With(AppProcessRoutes.Pool, Project.Flags.Pool);
            return await admin.UploadAsync(route.With(AppRoutes.Detach, true), body, cancel);
        }
        finally
        {
            progress.Clear();
        }
    }
}
