using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Gateways.Apps;

/// <summary>Exports, replaces and branches databases. It works on the replicated log, so it needs no primary, and the
/// app runs on until one transaction makes the change. Times are milliseconds since 1970, or null for now. Failures
/// are a <see cref="Refusal"/>. Thread-safe.</summary>
sealed class DatabaseTools(
    ServicesClient services, Func<CancellationToken, DatabaseStore> openStore, DatabaseCopies copies)
{
    /// <param name="send">Gets the file after all of it has been verified.</param>
    public async Task ExportAsync(string app, long? time, Func<Stream, Task> send, CancellationToken cancel)
    {
        await using var file = copies.Create();
        await GuardAsync(async () =>
        {
            await copies.RestoreAsync(file, openStore(cancel), app, time);
            DatabaseCopies.SetJournalMode(file, isWal: false);
            return file;
        });
        await send(file);
    }

    public Task<DatabaseReplaced> ImportAsync(string app, Stream upload, CancellationToken cancel)
        => GuardAsync(() => ReplaceAsync(app, file => copies.ReceiveAsync(file, upload, cancel), cancel));

    /// <summary>Appends the old content as a new snapshot, so the history after it stays restorable.</summary>
    public Task<DatabaseReplaced> RestoreAsync(string app, long time, CancellationToken cancel)
        => GuardAsync(() => ReplaceAsync(app, file => copies.RestoreAsync(file, openStore(cancel), app, time), cancel));

    public Task<AppUpdate> BranchAsync(string app, string name, long? time, CancellationToken cancel)
        => GuardAsync(async () =>
        {
            var planner = new BranchPlanner(openStore(cancel), RandomNumberGenerator.GetBytes(8));
            var branch = DatabaseToolCalls.Branch(name, await planner.PlanAsync(app, time));
            return AppCalls.ReadUpdate(await services.AskAsync(branch, cancel));
        });

    static async Task<T> GuardAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (IOException fault) when (fault is not BadHttpRequestException)
        {
            throw new Refusal(Refusal.Failed, $"nothing was changed: {fault.Message}");
        }
    }

    async Task<DatabaseReplaced> ReplaceAsync(string app, Func<FileStream, Task> fill, CancellationToken cancel)
    {
        var store = openStore(cancel);
        var import = await AskAsync<DatabaseDeletion>(DatabaseToolCalls.BeginImport(app), cancel);
        try
        {
            await using var file = copies.Create();
            await fill(file);
            var pages = file.Length == 0 ? null : PageReader.Of(file.SafeFileHandle);
            var objects = pages is null ? new(import.Import!, 0, 0) : await store.UploadAsync(import.Import!, pages);
            var replace = DatabaseToolCalls.Replace(new(app, import, pages?.Image ?? default, objects));
            return await AskAsync<DatabaseReplaced>(replace, cancel);
        }
        catch
        {
            await services.AskAsync(DatabaseToolCalls.Abandon(import), CancellationToken.None);
            throw;
        }
    }

    async Task<T> AskAsync<T>(Call call, CancellationToken cancel)
        => DatabaseToolCalls.Read<T>(await services.AskAsync(call, cancel));
}
