using System.Net.Http.Headers;
using QuilActors.Crypto.Files;
using QuilActors.Host.Apps;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Fs;

/// <summary>Copies the contents of a folder to a prefix, or back. It leaves out what has the same content on both
/// sides, so a second run resumes the first. Times decide nothing, since clocks and tools get them wrong.</summary>
/// <param name="folder">An absolute path.</param>
/// <param name="remote">Its key is empty, or ends with a slash.</param>
sealed class TreeSync(AdminClient admin, BulkRun run, LocalETags etags, string folder, RemotePath remote, bool isUpload)
{
    const string OneFile = "copy a single file with `quil fs cp FROM TO`";

    public static async Task RunAsync(
        CliContext context, AdminClient admin, BulkRun run, string source, string target, bool deletes,
        CancellationToken cancel)
    {
        var isUpload = RemotePath.IsUpload(source, target);
        var (local, remote) = isUpload ? (source, RemotePath.Parse(target)) : (target, RemotePath.Parse(source));
        // An unset variable in a script must not stand for the current folder.
        if (local.Length == 0)
            throw new CliException(ExitCode.Usage, "BadPath", "the folder's path is empty", "write . for this folder");
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(local));
        folder = RealPath.Of(folder) ?? folder;
        if (File.Exists(folder))
            throw new CliException(ExitCode.Usage, "BadPath", $"{folder} is a file, not a folder", OneFile);
        if (isUpload && !Directory.Exists(folder))
            throw new CliException(ExitCode.NotFound, "NoFile", $"there is no folder {folder}", "check the path");
        remote = remote.AsFolder();
        using var kept = new KeptHashes(context.Environment, $"sync {folder} {remote}");
        await new TreeSync(admin, run, new(kept.Hashes), folder, remote, isUpload).RunAsync(deletes, cancel);
        run.Finish();
    }

    async Task RunAsync(bool deletes, CancellationToken cancel)
    {
        var plan = await PlanAsync(deletes, cancel);
        run.OnUnchanged(plan.Unchanged);
        plan.Skipped.ForEach(entry => run.Skip(PathOf(entry.Key), entry.Cause));
        plan.Problems.ForEach(problem => run.Fail(SourceOf(problem.Key), problem.Cause));
        var extras = deletes ? plan.Extras : [];
        if (!isUpload)
            await PrepareFolderAsync(plan.Partial, extras, cancel);
        await run.ForEachAsync(plan.Copies, copy => (SourceOf(copy.Key), copy.Size), CopyAsync, cancel);
        if (!isUpload || extras.Count == 0)
            return;
        // An object may be the only stored copy of a renamed file whose upload has failed.
        if (run.Failed > 0)
        {
            run.Say("nothing is deleted, because some files have failed");
            return;
        }
        await TreeRemoval.DeleteAsync(admin, run, remote.Bucket,
            extras.ConvertAll(key => (remote.Key + key, (string?)null)), plan.IsVersioned, cancel);
    }

    async Task<TreePlan> PlanAsync(bool deletes, CancellationToken cancel)
    {
        var plan = new TreePlan(isUpload, remote, etags);
        var entries = Directory.Exists(folder) ? FolderKeys.Walk(folder) : [];
        await plan.CompareAsync(entries.Select(entry =>
        {
            cancel.ThrowIfCancellationRequested();
            return run.Listed(entry);
        }), remote.ListAsync(admin, ObjectRoutes.List, cancel).Select(run.Listed));
        if (!isUpload && !plan.HasObjects && remote.Key.Length > 0)
        {
            throw new CliException(ExitCode.NotFound, "NoObjects", $"there are no objects below {remote}",
                $"see `quil fs ls {remote.Bucket}`, or {OneFile}");
        }
        if (deletes && !plan.HasSourceFiles && plan.Extras.Count > 0)
        {
            throw new CliException(ExitCode.Conflict, "EmptySource",
                $"{SourceOf("")} has no files, so --delete would empty {TargetOf("")}",
                isUpload ? "check the path, and that its disk is mounted; to delete all, use `quil fs rm -r PATH`"
                    : "check the path; to delete all, remove the folder");
        }
        return plan;
    }

    /// <summary>Deletes before the download: a file may be in the way of a folder, and where the case of letters does
    /// not count, an old name may also be that of a new file.</summary>
    async Task PrepareFolderAsync(List<string> partial, List<string> extras, CancellationToken cancel)
    {
        if (!run.IsDryRun)
        {
            try
            {
                Directory.CreateDirectory(folder);
            }
            catch (Exception e) when (e is UnauthorizedAccessException || (e is IOException io && !FullDisk.Is(io)))
            {
                throw new CliException(ExitCode.Failed, "NoFile", $"cannot create {folder}: {e.Message}");
            }
            partial.ForEach(key => ObjectDownload.DeleteAbandoned(PathOf(key)));
        }
        // A folder goes after its contents.
        foreach (var level in extras.GroupBy(static key => key.EndsWith('/') ? key.Count('/') : int.MaxValue)
            .OrderByDescending(static level => level.Key))
            await run.ForEachAsync([.. level], key => (PathOf(key), 0), (key, _, _) => DeleteLocal(key), cancel);
    }

    Task DeleteLocal(string key)
    {
        if (!run.IsDryRun && !key.EndsWith('/'))
            File.Delete(PathOf(key));
        else if (!run.IsDryRun)
        {
            // A link stays, and so does its folder.
            if (Directory.EnumerateFileSystemEntries(PathOf(key)).Any())
                return Task.CompletedTask;
            Directory.Delete(PathOf(key));
        }
        run.OnDeleted(PathOf(key));
        return Task.CompletedTask;
    }

    async Task CopyAsync(TreeCopy copy, Action<long> onProgress, CancellationToken cancel)
    {
        if (copy.TargetSize == copy.Size && await IsEqualAsync(copy, cancel))
        {
            run.OnUnchanged(1);
            return;
        }
        if (!run.IsDryRun)
            await (isUpload ? UploadAsync(copy, onProgress, cancel) : DownloadAsync(copy, onProgress, cancel));
        run.OnCopied(TargetOf(copy.Key), copy.Size);
    }

    async Task<bool> IsEqualAsync(TreeCopy copy, CancellationToken cancel)
    {
        var route = remote.Below(copy.Key).ObjectRoute(ObjectRoutes.Get).With(ObjectRoutes.Stat, "");
        var parts = LocalETags.IsMultipart(copy.ETag!) ? (await admin.CallAsync(route, cancel)).PartSizes : null;
        return FileAt(copy.Key) is var file && file.Length == copy.Size
            && etags.IsEqual(file, copy.ETag!, parts, cancel);
    }

    async Task UploadAsync(TreeCopy copy, Action<long> onProgress, CancellationToken cancel)
    {
        var route = remote.Below(copy.Key).ObjectRoute(ObjectRoutes.Put);
        if (copy.IsFolder)
        {
            using var nothing = new ByteArrayContent([]);
            await admin.UploadAsync(route, nothing, cancel);
            return;
        }
        var file = FileAt(copy.Key);
        await using var content = file.Open();
        using var body = new PushContent(() => content, onProgress);
        body.Headers.ContentLength = file.Length;
        body.Headers.ContentType = MediaTypeHeaderValue.Parse(AppUpload.ContentTypeOf(copy.Key));
        try
        {
            await admin.UploadAsync(route, body, cancel);
        }
        catch (CliException)
        {
            // A body of another length looks like a broken connection.
            RequireUnchanged();
            throw;
        }
        RequireUnchanged();

        void RequireUnchanged()
        {
            if (FileStatus.Of(file.FullName) != file.Status)
                throw new IOException("it changed during its upload");
        }
    }

    async Task DownloadAsync(TreeCopy copy, Action<long> onProgress, CancellationToken cancel)
    {
        // The plan has not seen a link whose name differs only in the case of its letters.
        foreach (var parent in FolderKeys.Lineage(copy.Key).SkipLast(copy.IsFolder ? 0 : 1))
        {
            if (FileStatus.Of(PathOf(parent)) is not { Kind: var kind })
                Directory.CreateDirectory(PathOf(parent));
            else if (kind != FileKind.Folder)
                throw new IOException(TreePlan.InTheWay(parent, "no folder"));
        }
        if (copy.IsFolder)
            return;
        var (path, modified) = (PathOf(copy.Key), new DateTime(copy.Modified.Ticks, DateTimeKind.Utc));
        if (copy.TargetSize is null && Path.Exists(path))
        {
            throw new IOException(Directory.Exists(path) ? TreePlan.InTheWay(copy.Key, "a folder")
                : "the file system takes its name for that of another file");
        }
        await new ObjectDownload(admin, remote.Below(copy.Key), path)
        { MayReplace = copy.TargetSize is not null, Modified = modified, OnReceived = onProgress }.RunAsync(cancel);
    }

    TreeEntry FileAt(string key) => new TreeEntry(key, PathOf(key)) is { Status.Kind: FileKind.File } file ? file
        : throw new IOException("it has vanished, or is no longer a file");

    string PathOf(string key) => Path.Join(folder, key.Replace('/', Path.DirectorySeparatorChar));

    string SourceOf(string key) => isUpload ? PathOf(key) : $"{remote.Below(key)}";

    string TargetOf(string key) => isUpload ? $"{remote.Below(key)}" : PathOf(key);
}
