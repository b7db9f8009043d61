using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app deploy</c>.</summary>
static class DeployVerb
{
    public static Argument<string> FolderArgument()
        => new("folder") { Description = "the app's folder or Compose file", DefaultValueFactory = _ => "." };

    public static Option<bool> DatabaseOption()
        => new("--database") { Description = "give it a replicated SQLite file" };

    public static Option<string[]> VolumeOption()
        => new("--volume") { Description = "keep and replicate a folder; repeatable", HelpName = "path" };

    public static Option<string?> NameOption() => new("--name")
    {
        Description = "app name; by default the folder's",
        CustomParser = result =>
        {
            var name = result.Tokens[0].Value.Trim().ToLowerInvariant();
            if (!AppNames.IsValid(name))
                result.AddError($"'{name}' is not a valid app name; use up to {AppNames.CharsMax} letters, digits and "
                    + $"inner hyphens, as in {ProcessProject.NameFrom(name) ?? "my-shop"}");
            return name;
        },
    };

    public static Option<string?> PoolOption(string description) => new(BuildFlags.Pool)
    {
        Description = description,
        HelpName = "pool",
        CustomParser = result =>
        {
            try
            {
                return PoolNames.Parse(result.Tokens[0].Value) ?? PoolNames.Members;
            }
            catch (Refusal malformed)
            {
                result.AddError(malformed.Message);
                return null;
            }
        },
    };

    public static Command Build(CliContext context)
    {
        var (folder, name, database) = (FolderArgument(), NameOption(), DatabaseOption());
        var (volumes, stack) = (VolumeOption(), new StackOptions());
        var access = new AccessOptions();
        var image = new Option<string?>("--image")
        { Description = "a registry's image, a Dockerfile, or an archive", HelpName = "image" };
        var noBuild = new Option<bool>("--no-build") { Description = "deploy the folder without building it" };
        var method = new Option<BuildMethod>(BuildFlags.Build)
        { Description = "dockerfile, installed (runtime), official (image), site or auto", HelpName = "method" };
        var seen = new Option<string?>(BuildFlags.Context)
        { Description = "what a Dockerfile or a workspace's package sees", HelpName = "folder" };
        var pull = new Option<bool>("--pull") { Description = "look up the tags of the services' images again" };
        var force = new Option<bool>("--force") { Description = "even if a service may start without its data" };
        var reset = new Option<bool>(KeptFlags.ResetOption) { Description = "Compose: drop the last deploy's flags" };
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would run; needs no node" };
        var showSecrets = new Option<bool>("--show-secrets") { Description = "with --dry-run: show variables' values" };
        var remote = new Option<bool>("--remote") { Description = "upload the source, and build on a member" };
        var local = new Option<bool>(BuildPlace.LocalOption) { Description = "build here, also on macOS and Windows" };
        var pool = PoolOption("run it on the hosts of this pool, or on the members; later deploys keep it");
        var noCode = new Option<bool>(DeployPlan.NoCode) { Description = "run only the services of --with" };
        var (discard, adopt) = (new DiscardOption(), DeployConsent.AdoptOption());
        Symbol[] all =
        [
            folder, name, .. access.All, database, volumes, image, noBuild, .. stack.All, pull, force, dryRun,
            showSecrets, reset, remote, local, method, seen, pool, discard, adopt, noCode,
        ];
        return Verb.Plain("deploy", "Build an app and make it the live version", async (parsed, cancel) =>
        {
            var chosen = access.ChangeOf(parsed);
            var flags = new DeployFlags(parsed.GetValue(name), chosen.IsPublic, parsed.GetValue(database),
                parsed.GetValue(image), parsed.GetValue(noBuild), parsed.GetValue(volumes))
            {
                With = stack.AddOnsOf(parsed),
                Pulls = parsed.GetValue(pull),
                IsForced = parsed.GetValue(force),
                IsDryRun = parsed.GetValue(dryRun),
                Method = parsed.GetValue(method),
                Context = parsed.GetValue(seen),
                Outbound = chosen.Outbound,
                Pool = parsed.GetValue(pool),
                IsOpenByDefault = context.Environment(OutboundChoice.OpenVariable) is [_, ..],
                Advice = context.Advice,
                Stored = await TakeVariablesAsync(context, parsed, cancel),
                IsCommit = context.IsInBuild && context.Environment(GeneratedVariables.Commit) is not null,
            };
            if (parsed.GetValue(showSecrets) && !flags.IsDryRun)
                throw new CliException(ExitCode.Usage, "Usage", "--show-secrets needs --dry-run");
            var (path, compose) = (parsed.GetValue(folder)!, stack.FlagsOf(parsed));
            var addOns = parsed.GetValue(noCode) ? DeployPlan.LoadAddOns(path, flags, compose) : null;
            if (addOns is not null && parsed.GetValue(remote))
                throw new CliException(ExitCode.Usage, "Usage", $"{DeployPlan.NoCode} contradicts --remote");
            var isCompose = addOns is null && DeployPlan.IsCompose(path, flags, compose);
            if (parsed.GetValue(reset) && !isCompose && !context.IsInBuild)
                throw new CliException(ExitCode.Usage, "Usage", $"{KeptFlags.ResetOption} is for a Compose file");
            if (parsed.GetValue(remote) && parsed.GetValue(local))
                throw new CliException(ExitCode.Usage, "Usage", $"{BuildPlace.LocalOption} contradicts --remote");
            if (parsed.GetValue(remote))
            {
                await DeployRemotelyAsync();
                return ExitCode.Ok;
            }
            var plan = isCompose && !flags.IsDryRun && !parsed.GetValue(reset)
                ? await new KeptFlags(path, flags, compose, context.Environment).LoadAsync(
                    app => FindChoicesAsync(context, parsed, app, cancel), line => context.Say(parsed, line),
                    app => ListVariablesAsync(context, parsed, app, cancel))
                : addOns ?? DeployPlan.Load(path, flags, compose, context.Environment);
            // On a member, the build decides the name of a Wasm app or a site.
            flags = context.IsInBuild ? flags with { Name = null } : flags;
            if (plan is null && flags.IsDryRun && context.IsInBuild)
                context.Say(parsed, Describe(AppProject.Load(path).Accepting(flags with { IsDryRun = false })));
            else if (plan is null)
                await DeployWasmAsync(context, parsed, AppProject.Load(path).Accepting(flags), flags, AskAsync, cancel);
            else if (flags.IsDryRun)
                new PlanPrinter(context, parsed).PrintDryRun(plan, parsed.GetValue(showSecrets));
            else if (addOns is null && !parsed.GetValue(local) && PrefersMember(context, parsed, plan, compose))
                await DeployRemotelyAsync();
            else
                await DeployProcessAsync(context, parsed, plan, AskAsync, cancel);
            return ExitCode.Ok;

            Task DeployRemotelyAsync() => new RemoteDeploy(context, parsed, path, flags, compose)
                .RunAsync(parsed.GetValue(reset), Consent(), cancel);

            DeployConsent Consent() => new(parsed.GetValue(discard)) { AdoptsData = parsed.GetValue(adopt) };

            async Task<DeployConsent> AskAsync(AdminClient admin, string app)
            {
                // A member builds in a temporary folder, and a registry's image needs none.
                if (context.IsInBuild || addOns is not null
                    || (flags.Image is { } own && ImageSource.Of(own) is ImageSource.Registry))
                    return Consent();
                var root = DeployPlan.FolderOf(path, compose);
                var isNamed = (flags.Name ?? ProcessProject.NameIn(root)) is not null;
                return Consent() with { Project = await ProjectIdentity.ClaimAsync(admin, root, app, isNamed, cancel) };
            }
        }, all);
    }

    static string Describe(AppProject project) => $"a {(project.Manifest.Http.IsPublic ? "public" : "private")} "
        + $"{(project.Manifest.Main is null ? "site" : "Wasm app")}, as its app.conf describes it";

    static async Task<BuildVariables> TakeVariablesAsync(
        CliContext context, ParseResult parsed, CancellationToken cancel)
    {
        if (!context.IsInBuild || context.Environment(GeneratedVariables.BuildNames) is null)
            return BuildVariables.None;
        using var admin = context.Admin(parsed);
        return await admin.CallAsync(AppVariableRoutes.OfBuild, cancel);
    }

    static async Task<ComposeChoices> FindChoicesAsync(
        CliContext context, ParseResult parsed, string app, CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        try
        {
            return await admin.CallAsync(AppProcessRoutes.GetChoices.With(AppRoutes.App, app), cancel);
        }
        catch (CliException e) when (e.Code == AdminErrors.Denied)
        {
            // A lack of rights is explained by the deploy itself.
            return new();
        }
    }

    static async Task<IReadOnlyList<VariableView>> ListVariablesAsync(
        CliContext context, ParseResult parsed, string app, CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        return await StatedDeploy.ListVariablesAsync(admin, app, cancel);
    }

    static bool PrefersMember(CliContext context, ParseResult parsed, DeployPlan plan, ComposeFlags compose)
    {
        if (context.IsOnLinux || !context.IsRemote(parsed) || !BuildPlace.HasBuild(plan))
            return false;
        var input = BuildPlace.LocalInputOf(plan, compose);
        context.Say(parsed, input is null
            ? $"building on a member, because this computer does not run Linux; {BuildPlace.LocalOption} builds here"
            : $"building on this computer, because the project takes {input}");
        return input is null;
    }

    static async Task DeployProcessAsync(
        CliContext context, ParseResult parsed, DeployPlan plan, Func<AdminClient, string, Task<DeployConsent>> ask,
        CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        var deploy = new ProcessDeploy(context, parsed, admin, plan, await ask(admin, plan.Project.Draft.Name));
        AppChangeView change;
        using (var folder = new BuildFolder(plan.Project.Draft.Name))
            change = await deploy.BeginAsync(folder, cancel);
        await ChangeClient.ReportVersionAsync(
            context, parsed, admin, change, cancel, isDeploy: true, plan.Project.Manifest);
        new PlanPrinter(context, parsed).SayNextSteps(change.Name, deploy.Services);
    }

    static async Task DeployWasmAsync(
        CliContext context, ParseResult parsed, AppProject project, DeployFlags flags,
        Func<AdminClient, string, Task<DeployConsent>> ask, CancellationToken cancel)
    {
        using var admin = context.Admin(parsed);
        var consent = await ask(admin, project.Manifest.Name);
        if (!flags.SkipsBuild)
            project = await AppBuild.RunAsync(project, line => context.Say(parsed, line), cancel);
        await using var zip = await AppPacker.PackAsync(project, context.Complain, cancel);
        var change = await ChangeClient.DeployAsync(admin, zip, consent, cancel, flags.Outbound, project.Access);
        await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel, isDeploy: true,
            project.Access is null ? null : project.Manifest);
    }
}
