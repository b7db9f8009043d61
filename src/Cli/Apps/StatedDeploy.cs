using System.Security.Cryptography;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The parts of a project's statements that need the node, or the finished build.</summary>
sealed class StatedDeploy(CliContext context, AdminClient admin)
{
    const int SecretChars = 64;

    /// <summary>Null unless a member builds it.</summary>
    string? Seed => context.Environment(GeneratedVariables.Seed);

    /// <summary>The app's variables; none if it is new, or if the caller may not list them.</summary>
    public static async Task<IReadOnlyList<VariableView>> ListVariablesAsync(
        AdminClient admin, string app, CancellationToken cancel)
    {
        var listed = await TryAsync(() => admin.CallAsync(AppVariableRoutes.List.With(AppRoutes.App, app), cancel));
        // A deploy token sees only the names of the secrets.
        return listed is not null ? [.. listed.Items.Where(static one => one.IsRemoved is null)]
            : [.. (await FindAsync(admin, app, cancel))?.Secrets.Select(static name
                => new VariableView(name, VariableSurvey.Listed, ForApp: true, ForBuilds: false)) ?? []];
    }

    /// <summary>Reads the statements again, with the variables and the data that the app has already.</summary>
    public async Task<DeployPlan> AdaptAsync(DeployPlan plan, CancellationToken cancel)
    {
        if (plan.Stated is not { IsEmpty: false } stated)
            return plan;
        var (plain, draft) = (stated.Plain, plan.Project.Draft);
        var names = Seed is not null ? [] : await ListVariablesAsync(admin, draft.Name, cancel);
        var route = AppProcessRoutes.Check.With(AppProcessRoutes.Pool, plain.Flags.Pool)
            .With(AppRoutes.DiscardFiles, true).With(AppRoutes.AdoptData, true);
        AppCheckView? live = null;
        try
        {
            var own = plain.Draft.Process;
            var asked = draft.Process with { Stack = own.Stack, Volumes = own.Volumes };
            live = await admin.CallAsync(route, draft with { Process = asked }, cancel);
        }
        catch (CliException e) when (e.ExitCode is not (ExitCode.Unavailable or ExitCode.Timeout))
        {
            // The deploy's own check reports it, after the log has said where the settings come from.
        }
        stated = stated.Knowing(AppFacts.Of(plain).With(
            names.Where(static one => one.ForApp).Select(static one => one.Name),
            live?.AddOns?.Select(static one => one.Name) ?? [],
            live?.HasDatabase == true && !draft.Process.HasDatabase) with
        { MayKeepApp = live is null || live.MayKeepApp == true });
        return plan with { Project = stated.Project, Stated = stated };
    }

    /// <summary>Stores the random values of a new app. A member derives them instead, since a build sets no variable.
    /// </summary>
    /// <exception cref="CliException">The app exists, and may have derived values that this deploy would replace.
    /// </exception>
    public async Task StoreSecretsAsync(DeployPlan plan, CancellationToken cancel)
    {
        if (Seed is not null || plan.Stated?.Secrets is not [var first, ..] names)
            return;
        var app = plan.Project.Draft.Name;
        if (!plan.Project.Flags.IsForced && await FindAsync(admin, app, cancel) is not null)
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"{HerokuStatements.FileName} asks for a random {string.Join(", ", names)}, and a new value would "
                    + "replace the one that a build on a member has given the app",
                $"deploy with --remote, store a value with `quil app secret set {app} {first}`, or add --force");
        }
        var change = new VariableChange
        {
            Set = names.ToDictionary(static name => name,
                static _ => new VariableSetting(RandomNumberGenerator.GetHexString(SecretChars, lowercase: true))),
            IsDeferred = true,
        };
        await admin.CallAsync(AppVariableRoutes.Change.With(AppRoutes.App, app), change, cancel);
    }

    public ProcessBuild Complete(DeployPlan plan, ProcessBuild build, BuildFolder folder)
    {
        if (plan.Stated is not { IsEmpty: false } stated)
            return build;
        var defaults = build.Process.Defaults.ToDictionary();
        foreach (var name in stated.Secrets.Where(_ => Seed is not null))
            defaults[name] = GeneratedVariables.ValueOf($"SERVICE_PASSWORD_64_{name}", Seed!, url: null)!;
        var process = LinkedFiles.AddTo(build.Process, stated.Links, folder);
        return build with { Process = process with { Defaults = defaults } };
    }

    static Task<AppDetailView?> FindAsync(AdminClient admin, string app, CancellationToken cancel)
        => TryAsync(() => admin.CallAsync(AppRoutes.Get.With(AppRoutes.App, app), cancel));

    static async Task<T?> TryAsync<T>(Func<Task<T>> call)
        where T : class
    {
        try
        {
            return await call();
        }
        catch (CliException e) when (e.ExitCode is not (ExitCode.Unavailable or ExitCode.Timeout))
        {
            return null;
        }
    }
}
