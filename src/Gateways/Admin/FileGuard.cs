using QuilActors.Gateways.Http;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Refuses a change that would discard files which an app's instances have outside their volumes, unless the
/// request has <see cref="AppRoutes.DiscardFiles"/>. Call it before anything changes.</summary>
sealed class FileGuard(AdminContext context, HttpContext http)
{
    const string Taking = "moving an instance's files into a volume";

    BuildClaim? Build => AdminCaller.Of(http).Build;

    /// <summary>For a change that ends all instances and services of the request's app.</summary>
    public Task CheckStopAsync() => CheckAsync(AppRequests.Name(http), static (_, _) => true);

    public Task CheckScaleAsync(IReadOnlyDictionary<string, int> counts)
        => CheckAsync(AppRequests.Name(http), (app, folder) => new FileLoss(app).IsLostInScaling(folder, counts));

    /// <summary>For a rollout of the same version.</summary>
    /// <param name="secrets">The secrets that change, with null for one that is removed.</param>
    public Task CheckRestartAsync(IReadOnlyDictionary<string, string?> secrets) => CheckAsync(
        AppRequests.Name(http), (app, folder) => new FileLoss(app).IsLostInRollout(folder, next: null, app.Secrets
            .ExceptBy(secrets.Keys, static one => one.Key).Concat(secrets.Where(static one => one.Value is not null)!)
            .ToDictionary()));

    /// <summary>For a rollout of another version whose volume takes no files.</summary>
    /// <param name="next">Gives its manifest from the live one.</param>
    public Task CheckSwitchAsync(string name, Func<AppManifest, AppManifest> next) => CheckAsync(
        name, (app, folder) => new FileLoss(app).IsLostInRollout(folder, next(app.Manifest), app.Secrets));

    /// <param name="pool">See <see cref="DeployOptions.Pool"/>.</param>
    /// <returns>See <see cref="DeployOptions.TakesFilesOf"/>.</returns>
    public async Task<long?> CheckDeployAsync(AppManifest next, string? pool)
    {
        if (Find(next.Name) is not { } app)
            return null;
        var (loss, scratch) = (new FileLoss(app), next.Process?.Scratch ?? []);
        var written = await FindWrittenAsync(app, scratch);
        var moves = pool is not null && PoolNames.Parse(pool) != app.Pool;
        long? source = null;
        if (!moves && loss.NewFolders(next.Process) is [_, ..] added && written.Where(static one => one.Service is null)
            .MaxBy(one => VolumeFolders.Covers(added, one.Path)) is { } taken)
        {
            // A folder is reported by its outermost new parent, so only a second search shows what the volume leaves.
            var left = await FindWrittenAsync(app, [.. scratch, .. added]);
            source = taken.Instance;
            written = [.. left.Where(IsOfSource), .. written.Where(one => !IsOfSource(one))];
            if (!http.Flag(AppRoutes.DiscardFiles))
                await context.Services!.RequireLevelAsync(ChainLevel.Defaults, Taking, http.RequestAborted);
            else if (await context.Services!.LevelAsync(http.RequestAborted) < ChainLevel.Defaults)
                source = null;
        }
        Require(app, [.. written.Where(one => moves || loss.IsLostInRollout(one, next, app.Secrets))]);
        return source;

        bool IsOfSource(WrittenFolder folder) => folder.Instance == source && folder.Service is null;
    }

    public async Task CheckDrainAsync(Bytes32 machine)
    {
        foreach (var (app, written) in await FindAllAsync(plan => plan.Members().Contains(machine)))
            Require(app, [.. written.Where(one => app.Plan!.Find(one.Instance)?.Member == machine)]);
    }

    /// <summary>The apps that a rebalancing must leave where they are.</summary>
    public async Task<List<string>> FindImmovableAsync()
        => [.. (await FindAllAsync(static _ => true)).Where(one => one.Written.Count > 0).Select(one => one.App.Name)];

    DeployedApp? Find(string name)
        => context.Apps?.Client.Directory.Find(name) is { Plan: not null, Manifest.Process: not null } app ? app : null;

    async Task CheckAsync(string name, Func<DeployedApp, WrittenFolder, bool> isLost)
    {
        if (Find(name) is { } app && !http.Flag(AppRoutes.DiscardFiles))
            Require(app, [.. (await FindWrittenAsync(app, ignored: null)).Where(one => isLost(app, one))]);
    }

    async Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(DeployedApp app, IReadOnlyList<string>? ignored)
        => await (await context.Apps!.Client.ProcessesAsync()).FindWrittenAsync(app, ignored);

    Task<(DeployedApp App, IReadOnlyList<WrittenFolder> Written)[]> FindAllAsync(Func<ProcessPlan, bool> filter)
        => Task.WhenAll((context.Apps?.Client.Directory.All() ?? [])
            .Where(app => app is { Plan: { } plan, Manifest.Process: not null } && filter(plan))
            .Select(async app => (app, await FindWrittenAsync(app, ignored: null))));

    void Require(DeployedApp app, List<WrittenFolder> lost)
    {
        // A preview is itself deleted after some days.
        if (lost is [] || http.Flag(AppRoutes.DiscardFiles) || Build is { IsPreview: true })
            return;
        var (loss, advice) = (new FileLoss(app), FlagAdvice.Of(Build));
        throw new AdminException(409, AdminErrors.Conflict,
            $"nothing was changed, because that would discard {loss.Describe(lost)}",
            $"to keep them, {loss.RemedyFor(lost, advice)}; to discard them, repeat this with "
                + $"{advice.Flag(BuildFlags.DiscardFiles)}, or list them as `scratch` in app.conf");
    }
}
