using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Gateways.Apps;

/// <summary>What a restore has changed. A part that it has left alone is null.</summary>
sealed record AppRestored(DataChange? Data, AppUpdate? App, string? Note);

/// <summary>Restores one app of a scheduled backup into this network. The backup's rows answer the calls of an
/// ordinary export, whose result is imported. Failures are a <see cref="Refusal"/>.</summary>
/// <param name="hasSpace">Whether temporary files may grow by so many bytes.</param>
sealed class AppRestore(
    NodeServices node, DatabaseTools tools, AppDeployer deployer, AppFiles files, string tempFolder,
    Func<long, bool> hasSpace)
{
    /// <param name="copy">The name of a private copy to make; null to restore the app itself.</param>
    public async Task<AppRestored> RunAsync(OpenedBackup backup, string app, string? copy, CancellationToken cancel)
    {
        using var spool = File.OpenHandle(
            Path.Combine(Directory.CreateDirectory(tempFolder).FullName, Path.GetRandomFileName()), FileMode.CreateNew,
            FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
        using var objects = new BackupObjects(backup, spool, hasSpace);
        try
        {
            return await RestoreAsync(backup, objects, app, copy, cancel);
        }
        catch (Exception fault) when (fault is RecoveryException || (fault is Refusal && objects.Failure is not null))
        {
            throw new Refusal(Refusal.Failed, $"{objects.Failure ?? fault.Message}; choose another with --backup");
        }
    }

    static async Task<(Rows, List<BackupFile>)> ReadAsync(OpenedBackup backup, CancellationToken cancel)
    {
        var (rows, stored) = (Rows.Empty, new List<BackupFile>());
        await backup.ReadRecordsAsync(segment =>
        {
            cancel.ThrowIfCancellationRequested();
            rows = rows.With(segment.Rows.Where(AppBackup.Needs));
            foreach (var atom in segment.Atoms)
            {
                if (atom[0] is AddAtom { Content: { TypeIri: Vocabulary.File } file }
                    && FileBody.TryRead(file.Body.Span, out var body) && body.Bucket == AppNames.Bucket)
                    stored.Add(new(file.Key.Id.Data, body));
            }
        });
        return (rows, stored);
    }

    async Task<AppRestored> RestoreAsync(
        OpenedBackup backup, BackupObjects objects, string app, string? copy, CancellationToken cancel)
    {
        var (rows, stored) = await ReadAsync(backup, cancel);
        var (name, now) = (copy ?? app, node.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var hasApp = await ExistsAsync(AppCalls.Get(name), AppRows.NoSuchApp, cancel);
        if (copy is not null
            && (hasApp || await ExistsAsync(DatabaseToolCalls.Describe(name), DatabaseRows.NoSuchDatabase, cancel)))
            throw new Refusal(AppCalls.Conflict, $"'{name}' has an app or other data; choose another name with --as");
        var plan = AppBackup.Of(Transaction(), app, copy, hasApp);
        if (plan.Deploy is var (manifest, options))
            await deployer.CheckAsync(IAppObjects.Root, manifest, options, cancel);
        var archives = plan.Deploy?.Manifest.Process!.AllArchives() ?? [];
        var code = archives.Select(static one => AppFiles.KeyOf(one.Sha256)).ToHashSet();
        await objects.LocateAsync(
            stored.Where(one => code.Contains(one.Body.Name) || plan.Data?.MayRead(one.Body.Name) == true), cancel);
        var source = new DatabaseStore(node.Os, objects, cancel) { Table = Respond };
        var data = plan.Data is { Database: var origin }
            ? await tools.CopyAsync(source, origin, name, () => objects.Failure is null, cancel) : null;
        var update = plan.Deploy is { } deploy ? await deployer.DeployAsync(
            IAppObjects.Root, deploy.Manifest, archive: null, deploy.Options, StoreArchivesAsync, cancel) : null;
        return new(data, update, plan.Note);

        TableTransaction Transaction()
            => new(rows, node.Services.Account, now, RandomNumberGenerator.GetBytes, RowJson.Of);

        Answer Respond(Call call)
        {
            try
            {
                return ServiceDispatcher.Respond(Transaction(), call);
            }
            catch (Refusal refusal)
            {
                return refusal.Answer;
            }
        }

        async Task StoreArchivesAsync()
        {
            foreach (var archive in await files.MissingAsync(archives, cancel))
            {
                await StreamPipe.RunAsync(to => objects.CopyAsync(AppFiles.KeyOf(archive.Sha256), to, cancel),
                    from => files.ReceiveAsync(archive, from, cancel));
            }
        }
    }

    async Task<bool> ExistsAsync(Call lookup, string absent, CancellationToken cancel)
    {
        var answer = await node.Services.AskAsync(lookup, cancel);
        return answer.Code != absent && answer.Open() is not null;
    }
}
