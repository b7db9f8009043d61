using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Changes apps. A deploy checks settings, rights and code, then stores the files, and finally switches in one
/// transaction, which repeats the table's checks. Every failure is a <see cref="Refusal"/>. Thread-safe.</summary>
/// <param name="tempFolder">Where uploaded archives are buffered.</param>
/// <param name="scheduleSweep">Has unused files deleted within that time.</param>
sealed class AppDeployer(
    ServicesClient services, FilesClient files, AppFiles appFiles, IGuestRunner runner,
    Func<byte[], AppManifest> parseConf, string tempFolder, TimeProvider time, Action<TimeSpan> scheduleSweep)
    : IDisposable
{
    /// <summary>Each deploy holds its code in memory, so further ones wait.</summary>
    const int DeploysMax = 4;

    /// <summary>By then, the versions that a deploy has displaced are gone.</summary>
    static readonly TimeSpan SweepAfter = TimeSpan.FromMinutes(30);

    readonly SemaphoreSlim _deploys = new(DeploysMax);
    readonly AppBuckets _buckets = new(files, services.Account);

    /// <summary>Deploys a zip file that has app.conf at its root.</summary>
    public Task<AppUpdate> DeployAsync(AccessKeyOwner user, Stream zip, CancellationToken cancel)
        => DeployAsync(user, zip, outbound: null, cancel);

    /// <param name="outbound">An <see cref="OutboundChoice"/>; null keeps the live one.</param>
    /// <param name="access">One of <see cref="SiteAccess"/>; null if app.conf decides.</param>
    /// <param name="review">Gives the options for the manifest, or refuses it.</param>
    public Task<AppUpdate> DeployAsync(
        AccessKeyOwner user, Stream zip, IReadOnlyList<string>? outbound, CancellationToken cancel,
        string? access = null,
        Func<AppManifest, Task<DeployOptions>>? review = null) => GuardAsync(async () =>
    {
        using var archive = await AppArchive.ReadAsync(zip, tempFolder, cancel);
        var conf = archive.ReadConf() ?? throw new Refusal(Refusal.Invalid,
            "the archive has no app.conf at its root; zip the contents of the app's folder, not the folder itself");
        var manifest = parseConf(conf);
        manifest = manifest with { Name = user.Build?.App ?? manifest.Name, OutboundFlag = outbound };
        if (access is not null && AppNames.IsValid(manifest.Name))
        {
            var found = await services.AskAsync(AppCalls.Get(manifest.Name), cancel);
            var live = found.Code == AppRows.NoSuchApp ? null : AppCalls.ReadApp(found).Manifest;
            manifest = SiteAccess.Apply(access, live, manifest);
        }
        return await DeployAsync(user, manifest, archive, review is null ? new() : await review(manifest), cancel);
    });

    /// <param name="archive">The source of the manifest's files; null if it keeps those of the live version.</param>
    public Task<AppUpdate> DeployAsync(
        AccessKeyOwner user, AppManifest manifest, AppArchive? archive, DeployOptions options, CancellationToken cancel)
        => DeployAsync(user, manifest, archive, options, static () => Task.CompletedTask, cancel);

    /// <param name="storeArchives">Stores those of a process app's archives that are missing.</param>
    public Task<AppUpdate> DeployAsync(
        AccessKeyOwner user, AppManifest manifest, AppArchive? archive, DeployOptions options, Func<Task> storeArchives,
        CancellationToken cancel) => GuardAsync(async () =>
        {
            if (manifest.Process?.IsBuilt() == false)
                throw new Refusal(Refusal.Invalid, "a process app needs a build; deploy it with `quil app deploy`");
            await CheckAsync(user, manifest, options, cancel);
            // Archives stream at the client's pace, which must not hold up other deploys.
            if (manifest.Process is not null)
                return await ApplyAsync();
            await _deploys.WaitAsync(cancel);
            try
            {
                return await ApplyAsync();
            }
            finally
            {
                _deploys.Release();
            }

            async Task<AppUpdate> ApplyAsync() => await CommitAsync(
                user, await PrepareAsync(user, manifest, archive, options, cancel), storeArchives, cancel);
        });

    /// <summary>Stores archives, and makes a change that names them.</summary>
    /// <param name="change">Makes the call that ends an upload lease.</param>
    public Task<AppUpdate> ChangeAsync(
        IReadOnlyList<AppFile> archives, Func<Task> storeArchives, Func<long, Call> change, CancellationToken cancel)
        => GuardAsync(() => StoreAsync([], async lease =>
        {
            await storeArchives();
            await RequireStoredAsync(archives, cancel);
            return await FinishAsync(AppCalls.ReadUpdate(await services.AskAsync(change(lease), cancel)), [], cancel);
        }, cancel));

    /// <summary>Checks the settings and the user's rights.</summary>
    public async Task CheckAsync(
        AccessKeyOwner user, AppManifest manifest, DeployOptions options, CancellationToken cancel)
    {
        ManifestRules.Check(manifest);
        // A leader of the previous level would drop the setting instead of refusing it.
        if (ProcessRules.NewSettingOf(manifest) is { } setting)
            await services.RequireLevelAsync(ChainLevel.Defaults, setting, cancel);
        if (user.Build is { } claim)
            (await services.AskAsync(BuildCalls.Review(claim, manifest), cancel)).Open();
        AppCalls.ReadCheck(await services.AskAsync(AppCalls.Check(manifest, user, options), cancel));
    }

    /// <summary>The app after a rollout has succeeded, with its bucket triggers in effect.</summary>
    public async Task<AppUpdate> CompleteAsync(string name, RolloutProgress rollout, CancellationToken cancel)
    {
        var now = AppCalls.ReadDescription(await services.AskAsync(AppCalls.Describe(name), cancel));
        var app = now.App with { Version = rollout.Version, Revision = rollout.Revision };
        var hasBuckets = now.Manifest.Triggers.Any(static trigger => trigger.Kind == TriggerKind.Bucket);
        List<string> notes = now.DatabaseWarning is { } warning ? [warning] : [];
        return await FinishAsync(new(app, now.Manifest, []) { AffectsBuckets = hasBuckets }, notes, cancel);
    }

    /// <param name="version">Null for the one that the live version replaced.</param>
    /// <param name="review">May refuse that version's manifest.</param>
    public Task<AppUpdate> RollbackAsync(
        AccessKeyOwner user, string name, int? version, CancellationToken cancel,
        Func<AppManifest, Task>? review = null)
        => GuardAsync(async () =>
        {
            var now = AppCalls.ReadDescription(await services.AskAsync(AppCalls.Describe(name), cancel));
            Authorize(user, "lambda:UpdateFunctionCode", now.Manifest);
            var number = version ?? VersionRetention.RollbackTarget(now.App, now.Versions);
            var target = AppCalls.ReadApp(await services.AskAsync(AppCalls.Get(name, number), cancel));
            DeployTokenRules.Check(user.OnlyApp, now.Manifest, target.Manifest, user.IsManager);
            await (review?.Invoke(target.Manifest) ?? Task.CompletedTask);
            var missing = await _buckets.CheckAsync(user, target.Manifest, cancel);
            // The secrets may have changed since this version ran.
            await CheckCodeAsync(target.Program, null, cancel);
            var notes = await _buckets.CreateAsync(missing, cancel);
            var answer = await services.AskAsync(AppCalls.Rollback(name, number, user, now.App.Revision), cancel);
            return await FinishAsync(AppCalls.ReadUpdate(answer), notes, cancel);
        });

    /// <summary>Deploys the code of another app; see <see cref="PromotionRules"/>.</summary>
    /// <param name="from">Without a version, the live one counts.</param>
    /// <param name="review">May refuse the resulting manifest.</param>
    public Task<AppUpdate> PromoteAsync(
        AccessKeyOwner user, (string App, int? Version) from, string name, bool takesSettings,
        Func<AppManifest, Task> review, CancellationToken cancel) => GuardAsync(async () =>
        {
            await services.RequireLevelAsync(ChainLevel.Defaults, "a promotion", cancel);
            var source = AppCalls.ReadApp(await services.AskAsync(AppCalls.Get(from.App, from.Version), cancel));
            var found = await services.AskAsync(AppCalls.Get(name), cancel);
            var target = found.Code != AppRows.NoSuchApp ? AppCalls.ReadApp(found) : throw new Refusal(
                found.Code, $"there is no app '{name}'; deploy it once, which gives it its own access and data");
            var next = PromotionRules.Apply(source.Manifest, target.Manifest, takesSettings);
            await review(next);
            await CheckCodeAsync(new(next, await NextSecretsAsync(user, next, target, cancel)), null, cancel);
            var answer = await services.AskAsync(Promotion.Promote(source, target, takesSettings, user), cancel);
            return await FinishAsync(AppCalls.ReadUpdate(answer), [], cancel);
        });

    public async Task<AppUpdate> RemoveAsync(
        AccessKeyOwner user, string name, bool withData, CancellationToken cancel, bool purges = false)
    {
        var update = AppCalls.ReadUpdate(
            await services.AskAsync(AppCalls.Remove(name, withData, user, purges), cancel));
        scheduleSweep(TimeSpan.Zero);
        return await FinishAsync(update, [], cancel);
    }

    /// <summary>Top-level code can read secrets, so a change that would stop an enabled app is refused.</summary>
    /// <param name="value">Null removes the secret.</param>
    public async Task<AppUpdate> SetSecretAsync(
        AccessKeyOwner user, string name, string secret, string? value, CancellationToken cancel)
    {
        var app = AppCalls.ReadApp(await services.AskAsync(AppCalls.Get(name), cancel));
        Authorize(user, "lambda:UpdateFunctionConfiguration", app.Manifest);
        await CheckSecretsAsync(app, AppSecrets.With(app.Secrets, app.Manifest, secret, value), [secret], cancel);
        return AppCalls.ReadUpdate(await services.AskAsync(AppCalls.SetSecret(name, secret, value, user), cancel));
    }

    /// <summary>The check of <see cref="SetSecretAsync"/>, for several variables of an app that need not exist.
    /// </summary>
    public async Task CheckChangeAsync(string name, VariableChange change, CancellationToken cancel)
    {
        var found = await services.AskAsync(AppCalls.Get(name), cancel);
        if (found.Code == AppRows.NoSuchApp)
            return;
        var app = AppCalls.ReadApp(found);
        var added = (change.Set?.AsEnumerable() ?? []).Where(static one => one.Value?.Value is not null)
            .ToDictionary(static one => one.Key, static one => one.Value.Value!);
        var kept = app.Secrets.ExceptBy(change.Remove ?? [], static one => one.Key).ToDictionary();
        var names = added.Keys.Concat(app.Secrets.Keys.Except(kept.Keys));
        await CheckSecretsAsync(app, AppSecrets.With(kept, app.Manifest, added), [.. names], cancel);
    }

    /// <summary>Stores files under an upload lease.</summary>
    /// <param name="commit">Ends the lease that it is given, in the transaction that refers to the files.</param>
    public async Task<T> StoreAsync<T>(List<AppContent> contents, Func<long, Task<T>> commit, CancellationToken cancel)
    {
        await ReservedBucket.EnsureAsync(files, services.Account, cancel);
        var lease = AppCalls.Read<UploadLease>(
            await services.AskAsync(FileCleanup.BeginUpload(), CancellationToken.None));
        try
        {
            await appFiles.StoreAsync(lease, contents, cancel);
            return await commit(lease.Id);
        }
        catch
        {
            await services.AskAsync(FileCleanup.EndUpload(lease.Id), CancellationToken.None);
            throw;
        }
        finally
        {
            scheduleSweep(SweepAfter);
        }
    }

    public void Dispose() => _deploys.Dispose();

    static async Task<AppUpdate> GuardAsync(Func<Task<AppUpdate>> change)
    {
        try
        {
            return await change();
        }
        catch (Exception fault) when (
            fault is FilesException or TimeoutException or AskTimeoutException or UnauthorizedAccessException
                or (IOException and not BadHttpRequestException))
        {
            throw new Refusal(
                fault is FilesException { Error: FilesError.OverQuota } ? Refusal.OverLimit : Refusal.Unavailable,
                $"the app is unchanged, because storage failed: {fault.Message}");
        }
    }

    /// <summary>The table checks this too, but only after the app's code has run.</summary>
    void Authorize(AccessKeyOwner user, string action, AppManifest app)
    {
        if (user.Denial(action, AppNames.Arn(services.Account, app.FunctionName)) is { } denial)
            throw new Refusal(Refusal.Denied, denial);
    }

    /// <summary>Does the remaining checks, and changes nothing.</summary>
    async Task<Plan> PrepareAsync(
        AccessKeyOwner user, AppManifest manifest, AppArchive? archive, DeployOptions options, CancellationToken cancel)
    {
        // The registry removes a preview's bindings.
        var missing = user.Build?.IsPreview == true ? [] : await _buckets.CheckAsync(user, manifest, cancel);
        var found = await services.AskAsync(AppCalls.Get(manifest.Name), cancel);
        var live = found.Code == AppRows.NoSuchApp ? null : AppCalls.ReadApp(found);
        // The code is about to run with the secrets, which may be newer than the first check.
        if (live?.Secrets.Count > 0)
            AppSecrets.RequireReader(user, services.Account, live.Name);

        var package = archive is null ? null : new AppPackage(archive, runner);
        manifest = manifest with { CreatedAt = time.GetUtcNow().ToUnixTimeMilliseconds() };
        string? note = null;
        if (package is not null)
        {
            var selected = AppRuntimes.Select(manifest);
            note = manifest.Runtime is null ? AppRuntimes.NoteOn(selected, live?.Manifest) : null;
            manifest = await package.BuildAsync(selected, cancel);
        }
        ManifestRules.Check(manifest);
        var plan = new Plan(manifest, options, package?.Contents ?? [], missing, note).Inheriting(live);
        var secrets = await NextSecretsAsync(user, manifest, live, cancel);
        await CheckCodeAsync(new(manifest, secrets), package?.Code, cancel);
        return plan;
    }

    async Task CheckSecretsAsync(
        DeployedApp app, Dictionary<string, string> secrets, string[] changed, CancellationToken cancel)
    {
        try
        {
            if (app is { IsDisabled: false, Manifest.IsJavaScript: true })
                await CheckCodeAsync(new(app.Manifest, secrets), null, cancel);
        }
        catch (Refusal broken) when (broken.Code == IGuestRunner.InvalidCode)
        {
            throw new Refusal(broken.Code, $"{string.Join(", ", changed)} {(changed is [_] ? "is" : "are")} "
                + $"unchanged, because the app would not start: {broken.Message}");
        }
    }

    /// <summary>A deploy of the root key also applies the pending changes of the app's variables.</summary>
    async Task<IReadOnlyDictionary<string, string>> NextSecretsAsync(
        AccessKeyOwner user, AppManifest manifest, DeployedApp? live, CancellationToken cancel)
        => manifest.IsJavaScript && user.User == Call.Root
            ? VariableCalls.Read<VariableValues>(
                await services.AskAsync(VariableCalls.NextSecrets(manifest.Name), cancel)).Values
            : live?.Secrets ?? new Dictionary<string, string>();

    async Task CheckCodeAsync(AppProgram program, IReadOnlyDictionary<string, byte[]>? code, CancellationToken cancel)
    {
        if (program.Manifest.IsWasm && (await runner.LoadAsync(program, code, cancel)).Exports is { } exports)
            ManifestRules.CheckExports(program.Manifest, exports);
    }

    Task<AppUpdate> CommitAsync(AccessKeyOwner user, Plan plan, Func<Task> storeArchives, CancellationToken cancel)
        => StoreAsync(plan.Contents, async lease =>
        {
            await storeArchives();
            await RequireStoredAsync(plan.Archives, cancel);
            var notes = await _buckets.CreateAsync(plan.MissingBuckets, cancel);
            if (plan.Note is { } note)
                notes.Add(note);
            var answer = await services.AskAsync(AppCalls.Deploy(plan.Manifest, user, plan.Options, lease), cancel);
            return await FinishAsync(AppCalls.ReadUpdate(answer), notes, cancel);
        }, cancel);

    async Task RequireStoredAsync(IReadOnlyList<AppFile> archives, CancellationToken cancel)
    {
        if (await appFiles.MissingAsync(archives, cancel) is [var absent, ..])
            throw new Refusal(AppCalls.Conflict, $"{absent.Path} was neither uploaded nor stored; deploy again");
    }

    async Task<AppUpdate> FinishAsync(AppUpdate update, List<string> notes, CancellationToken cancel)
    {
        notes.AddRange(update.Notes);
        if (update.AffectsBuckets && !await BucketTriggers.SyncAsync(services, files, cancel))
            notes.Add("the changes to bucket triggers are not in effect yet; the nodes keep trying");
        return update with { Notes = notes };
    }

    sealed record Plan(
        AppManifest Manifest, DeployOptions Options, List<AppContent> Contents, List<string> MissingBuckets,
        string? Note)
    {
        /// <summary>These are looked up under the upload lease, so they may come from any version or app.</summary>
        public IReadOnlyList<AppFile> Archives => Manifest.Process?.AllArchives() ?? [];

        /// <summary>Any other file that is not uploaded must belong to the live version. That version must stay live
        /// until the switch, or the file could be deleted in between.</summary>
        public Plan Inheriting(DeployedApp? live)
        {
            var inherited = Manifest.Files().Except(Contents.Select(content => content.File)).Except(Archives).ToList();
            if (inherited.Count == 0)
                return this;
            return live is not null && !inherited.Except(live.Manifest.Files()).Any()
                ? this with { Options = Options with { ExpectedRevision = Options.ExpectedRevision ?? live.Revision } }
                : throw new Refusal(AppCalls.RevisionChanged, "the app's files were changed meanwhile; try again");
        }
    }
}
