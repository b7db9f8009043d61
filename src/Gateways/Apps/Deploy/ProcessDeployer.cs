using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>A part of a request, which can be read once.</summary>
sealed record UploadPart(string Name, Stream Content);

/// <summary>Deploys the builds of process apps through <see cref="AppDeployer"/>. Archives stream into the object
/// store under the deploy's upload lease, so those of a failed deploy are swept like any unused file. Thread-safe.
/// </summary>
sealed class ProcessDeployer(
    ServicesClient services, AppFiles files, AppDeployer deployer, Func<byte[], AppManifest, AppManifest> parseConf,
    string tempFolder)
{
    const int ArchivesMax = IProcessSandbox.ArchivesMax;
    const long ArchiveBytesMax = (long)FilesLimits.ObjectBytesMax;

    /// <summary>The manifest that a deploy of this build would have now.</summary>
    /// <param name="mayRun">Whether some member can run an app with these volumes.</param>
    public async Task<AppManifest> ResolveAsync(
        ProcessBuild build, Func<AppProcess, Task<bool>> mayRun, CancellationToken cancel, BuildClaim? claim = null)
    {
        CheckArchives(build.Process.Archives);
        foreach (var service in build.Process.Stack?.Services ?? [])
        {
            CheckArchives(service.Archives);
            foreach (var archive in service.AllArchives())
                CheckArchives([archive]);
        }
        var live = await FindLiveAsync(build.Name, cancel);
        return await ImageStack.ResolveAsync(build, live?.Process, mayRun,
            one => one.Resolve(live, parseConf, claim?.IsOpenByDefault == true, FlagAdvice.Of(claim)));
    }

    /// <summary>Tries a deploy without changing anything, and returns the archives that it would need.</summary>
    public async Task<List<AppFile>> CheckAsync(
        AccessKeyOwner user, AppManifest manifest, string? pool, CancellationToken cancel)
    {
        await deployer.CheckAsync(user, manifest, new() { Pool = pool }, cancel);
        var missing = await files.MissingAsync(manifest.Process!.AllArchives(), cancel);
        return [.. missing.Union(await UnprovenAsync(user, manifest, cancel))];
    }

    /// <param name="pool">See <see cref="DeployOptions.Pool"/>.</param>
    public async Task<PoolFit> FindPoolAsync(string name, string? pool, AppProcess process, CancellationToken cancel)
        => AppCalls.Read<PoolFit>(await services.AskAsync(AppCalls.CheckPool(name, pool, process), cancel));

    /// <inheritdoc cref="Protocols.Admin.AppCheckView.Digests"/>
    public async Task<Dictionary<string, string>> LiveDigestsAsync(string name, CancellationToken cancel)
        => ((await FindLiveAsync(name, cancel))?.Process?.Stack?.Services ?? []).Where(one => one.Digest is not null)
            .DistinctBy(one => one.Reference).ToDictionary(one => one.Reference, one => one.Digest!);

    /// <inheritdoc cref="Protocols.Admin.AppCheckView.ImportsArchive"/>
    public async Task<bool> ImportsArchiveAsync(string name, CancellationToken cancel)
        => !ImageStack.HasPlainLayout((await FindLiveAsync(name, cancel))?.Process);

    /// <returns>Null if the live version has recorded none.</returns>
    public async Task<ComposeChoices?> FindChoicesAsync(string name, CancellationToken cancel)
        => (await FindLiveAsync(name, cancel))?.Process?.Stack?.Choices;

    /// <param name="next">Yields the site if the manifest has one, then archives by hash, and then null.</param>
    public async Task<AppUpdate> DeployAsync(
        AccessKeyOwner user, AppManifest manifest, DeployOptions options, Func<Task<UploadPart?>> next,
        CancellationToken cancel)
    {
        if (user.OnlyApp is not null && manifest.Process is { Stack: { Choices: { } sent } stack } process)
        {
            stack = stack with { Choices = sent.SentByToken(await FindChoicesAsync(manifest.Name, cancel)) };
            manifest = manifest with { Process = process with { Stack = stack } };
        }
        using var site = manifest.Site?.Folder is null ? null
            : await next() is { Name: AppProcessRoutes.SitePart } zip
                ? await AppArchive.ReadAsync(zip.Content, tempFolder, cancel)
                : throw Input.Wrong("the second part", "the zip file `site`, because the app has site.folder");
        return await deployer.DeployAsync(user, manifest, site, options, StoreArchivesAsync, cancel);

        async Task StoreArchivesAsync()
        {
            var unproven = await UnprovenAsync(user, manifest, cancel);
            var received = await ReceiveAsync(manifest.Process!.AllArchives(), next, cancel);
            unproven.RemoveAll(one => received.Contains(one.Sha256));
            if (unproven is [var first, ..])
            {
                throw new Refusal(Refusal.Denied,
                    $"a deploy token must upload {AppPaths.Quote(first.Path)}, because the live version lacks it");
            }
        }
    }

    /// <summary>Stores the image for a change that is no deploy.</summary>
    /// <param name="change">Makes the call that ends an upload lease.</param>
    public Task<AppUpdate> StoreAsync(
        IReadOnlyList<AppFile> archives, Func<Task<UploadPart?>> next, Func<long, Call> change,
        CancellationToken cancel)
    {
        CheckArchives(archives);
        return deployer.ChangeAsync(archives, () => ReceiveAsync(archives, next, cancel), change, cancel);
    }

    /// <returns>The hashes of the archives that were sent.</returns>
    async Task<HashSet<string>> ReceiveAsync(
        IReadOnlyList<AppFile> archives, Func<Task<UploadPart?>> next, CancellationToken cancel)
    {
        var received = new HashSet<string>();
        while (await next() is { } part)
        {
            var archive = archives.FirstOrDefault(one => one.Sha256 == part.Name)
                ?? throw Input.Wrong($"the part {AppPaths.Quote(part.Name)}", "named by an archive's SHA-256");
            await files.ReceiveAsync(archive, part.Content, cancel);
            received.Add(archive.Sha256);
        }
        return received;
    }

    async Task<AppManifest?> FindLiveAsync(string name, CancellationToken cancel)
    {
        var found = await services.AskAsync(AppCalls.Get(name), cancel);
        return found.Code == AppRows.NoSuchApp ? null : AppCalls.ReadApp(found).Manifest;
    }

    /// <summary>The archives that the holder of a deploy token must upload even if they are stored. Otherwise a hash
    /// would be enough to read another app's code.</summary>
    async Task<List<AppFile>> UnprovenAsync(AccessKeyOwner user, AppManifest manifest, CancellationToken cancel)
        => user.OnlyApp is null ? [] : [.. manifest.Process!.AllArchives()
            .Except((await FindLiveAsync(manifest.Name, cancel))?.Files() ?? [])];

    static void CheckArchives(IReadOnlyList<AppFile> archives)
    {
        if (archives.Count > ArchivesMax || !archives.All(IsValid))
        {
            throw Input.Wrong("process.archives", $"up to {ArchivesMax} files of at most {ArchiveBytesMax >> 30} GiB, "
                + "each with a path, its size and its SHA-256 in lower-case hexadecimal");
        }

        static bool IsValid(AppFile file)
            => file is { Path: not null, Sha256.Length: 64, Size: > 0 and <= ArchiveBytesMax }
                && file.Sha256.All(char.IsAsciiHexDigitLower);
    }
}
