using System.Security.Cryptography;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <param name="Note">What happened to data that the command did not name.</param>
sealed record DataChange(DatabaseReplaced Replaced, string? Note = null, bool CanUndo = true)
{
    /// <summary>Only after a rescue.</summary>
    public NamedFiles? Doubtful { get; init; }
}

/// <summary>Exports, replaces, branches and prunes databases and volumes. It works on the replicated log, so it needs
/// no primary, and the app runs on until one transaction makes the change. Failures are a <see cref="Refusal"/>.
/// Thread-safe.</summary>
sealed class DatabaseTools(
    NodeServices node, Func<CancellationToken, DatabaseStore> openStore, DatabaseCopies copies, Func<bool> isBackingUp,
    Func<Task<IMemberDirectory?>> findMembers)
{
    /// <summary>Deleted blocks leave the disks a few frames later.</summary>
    static readonly TimeSpan FreeingMax = TimeSpan.FromMinutes(1), FreeingPoll = TimeSpan.FromSeconds(2);

    /// <param name="send">Gets the file after all of it has been verified.</param>
    public Task ExportAsync(string app, RestoreTarget at, Func<Stream, Task> send, CancellationToken cancel)
        => EditAsync(app, async history =>
        {
            var file = (await history.UseAsync(at, history.AsDatabaseAsync)).Content;
            DatabaseCopies.SetJournalMode(file, isWal: false);
            file.Position = 0;
            await send(file);
            return true;
        }, cancel);

    /// <param name="folder">Relative to the volume's root.</param>
    public Task ExportVolumeAsync(string app, RestoreTarget at, string folder, Stream tar, CancellationToken cancel)
        => EditAsync(app, history => history.UseAsync(at, async copy =>
        {
            var volume = await history.AsVolumeAsync(copy);
            await volume.Files.ExportAsync(folder, tar);
            await volume.Extents.ReportDamageAsync(history.Store);
            return true;
        }), cancel);

    public Task<DataChange> ImportAsync(string app, Stream upload, CancellationToken cancel)
        => ChangeAsync(app, async history =>
        {
            using var database = new TemporaryDatabase(copies.Create());
            await copies.ReceiveAsync(database.Content, upload, cancel);
            return await ReplaceDatabaseAsync(history, database);
        }, cancel);

    /// <param name="folder">Relative to the volume's root.</param>
    public Task<DataChange> ImportVolumeAsync(
        string app, string folder, Stream tar, long bytesMax, CancellationToken cancel)
        => ChangeAsync(app, async history =>
        {
            if (folder.Length == 0)
            {
                using var whole = copies.CreateVolume();
                await copies.UnpackAsync(whole, folder, tar, bytesMax);
                return new(await history.ReplaceAsync(whole));
            }
            await using var spooled = copies.Create();
            await copies.SpoolAsync(spooled, tar, VolumeRules.LimitMax, cancel);
            var replaced = await history.ChangeVolumeAsync(volume =>
            {
                spooled.Position = 0;
                return copies.UnpackAsync(volume, folder, spooled, bytesMax);
            });
            return new(replaced, $"only /{folder} was replaced");
        }, cancel);

    /// <summary>Imports the newest state of a history that lies elsewhere, as in a backup.</summary>
    /// <param name="isIntact">Whether all reads from the source have succeeded.</param>
    public Task<DataChange> CopyAsync(
        DatabaseStore source, DatabaseRow origin, string app, Func<bool> isIntact, CancellationToken cancel)
        => ChangeAsync(app, async history =>
        {
            using var from = new HistoryEditor(node, source, copies, origin.App, cancel);
            var prepare = DatabaseToolCalls.Prepare(app, origin.WasHosted);
            return await from.UseAsync(new(), async copy =>
            {
                if (copy is not TemporaryVolume volume)
                {
                    await history.Store.RunAsync(prepare);
                    return await ReplaceDatabaseAsync(history, (TemporaryDatabase)copy);
                }
                using var whole = copies.CreateVolume(volume.IsConfined);
                await StreamPipe.RunAsync(tar => volume.Files.ExportAsync("", tar),
                    tar => copies.UnpackAsync(whole, "", tar, VolumeRules.LimitMax));
                // An export leaves out the files that it cannot read.
                if (!isIntact() || volume.Files.Extents?.Usage.Damaged > 0)
                    throw new Refusal(Refusal.Failed, "nothing was changed, since some of those files are damaged");
                from.DeleteCopies();
                await history.Store.RunAsync(prepare);
                return new DataChange(await history.ReplaceAsync(whole));
            });
        }, cancel);

    /// <summary>Appends the old content as a new snapshot, so the history after it stays restorable.</summary>
    /// <param name="named">What the user has asked to restore.</param>
    public async Task<DataChange> RestoreAsync(ImageKind named, string app, RestoreTarget at, CancellationToken cancel)
    {
        try
        {
            return await ChangeAsync(app, history => RestoreAsync(history, named, at), cancel);
        }
        catch (Refusal refusal) when (DatabaseException.NoSpaceToRestore(refusal) is { } explained)
        {
            throw explained;
        }
    }

    /// <summary>Like a restore, of a state whose log is damaged.</summary>
    public Task<DataChange> RescueAsync(string app, RestoreTarget at, RescueMode mode, CancellationToken cancel)
        => ChangeAsync(app, async history =>
        {
            RescueResult? result = null;
            history.Rescue = mode;
            var replaced = at == new RestoreTarget() ? await history.ChangeVolumeAsync(RequireDamageAsync)
                : await history.UseAsync(at, async copy =>
                {
                    await RequireDamageAsync(await history.AsVolumeAsync(copy));
                    return await history.ReplaceAsync(copy);
                });
            return new(replaced, result!.Warning) { Doubtful = result.Doubtful };

            Task RequireDamageAsync(TemporaryVolume volume)
                => (result = volume.Extents.Rescued) is not null ? Task.CompletedTask
                    : throw new Refusal(AppCalls.Conflict, "nothing was changed: these files match their checksum, so "
                        + $"they need no rescue; `quil app volume show {app}` names any other problem");
        }, cancel);

    /// <param name="service">See <see cref="BranchRequest.Service"/>.</param>
    public async Task<AppUpdate> BranchAsync(
        string app, string name, RestoreTarget at, CancellationToken cancel, string? service = null) => AppCalls
        .ReadUpdate(await ShareAsync(app, at, point => DatabaseToolCalls.Branch(name, point, service), cancel));

    /// <summary>Returns to the data and the image from before an upgrade of PostgreSQL, in one transaction.</summary>
    public Task<DataChange> UndoUpgradeAsync(string app, UpgradeMark upgrade, CancellationToken cancel)
        => ChangeAsync(app, history =>
        {
            history.Undoes = upgrade;
            return RestoreAsync(history, ImageKind.Volume, new(upgrade.Sequence));
        }, cancel);

    /// <summary>Gives a preview a branch of an app's newest data.</summary>
    public async Task SeedAsync(string app, BuildClaim preview, CancellationToken cancel)
        => (await ShareAsync(app, new(), point => DatabaseToolCalls.Seed(preview, point), cancel)).Open();

    Task<Answer> ShareAsync(string app, RestoreTarget at, Func<BranchPoint, Call> commit, CancellationToken cancel)
        => EditAsync(app, async history =>
        {
            var planner = new BranchPlanner(history.Store, RandomNumberGenerator.GetBytes(8));
            var sequence = await history.ResolveAsync(at);
            // A branch cannot follow a link into the history of its origin.
            if ((await history.LocateAsync(sequence)).Snapshot is { Source: not null } link)
                await history.CompactAsync(link);
            var point = await planner.PlanAsync(app, sequence);
            return await node.Services.AskAsync(commit(point), cancel);
        }, cancel);

    /// <summary>To leave only the newest state, it needs a snapshot of that. It deletes first, which makes room.
    /// </summary>
    public Task<AppHistoryView> PruneAsync(string app, RestoreTarget before, CancellationToken cancel)
        => EditAsync(app, async history =>
        {
            var sequence = await history.ResolveAsync(before);
            var freed = await DeleteBeforeAsync(app, sequence, cancel);
            var newest = await history.LocateAsync();
            string? problem = null;
            var isCompact = newest.Snapshot.Position == newest.Database.Head && newest.Snapshot.Source is null;
            if (sequence is null && !isCompact)
            {
                problem = await TryCompactAsync(app, cancel);
                freed += await DeleteBeforeAsync(app, sequence, cancel);
            }
            var left = await history.Store.CallToolAsync<DatabaseSummary>(DatabaseToolCalls.Describe(app));
            var earliest = Instant.FromUnixMilliseconds(left.Earliest);
            problem ??= left.Newest?.Shared?.Warning;
            return new AppHistoryView(app, freed, left.History.Bytes, earliest, problem);
        }, cancel);

    static async Task<DataChange> RestoreAsync(HistoryEditor history, ImageKind named, RestoreTarget at)
    {
        const string FilesToo = "the files in the volume went back too";
        try
        {
            return await history.UseAsync<DataChange>(at, async restored => (named, restored) switch
            {
                (ImageKind.Volume, var copy) => new(await history.ReplaceAsync(await history.AsVolumeAsync(copy))),
                (_, TemporaryDatabase database) => await ReplaceDatabaseAsync(history, database),
                (_, var volume) => new(await history.ReplaceAsync(volume), FilesToo),
            });
        }
        catch (Exception failure) when (
            DatabaseException.From(failure) is { Fault: DatabaseFault.NoSpace } or { IsOnlyChecksum: true })
        {
            // An undo needs neither room nor a right checksum. The primary may need the space of the temporary copies.
            history.DeleteCopies();
            if (await history.ResolveAsync(at) is not { } sequence
                || await history.TryLinkAsync(sequence) is not { } undone)
                throw;
            return new(undone, named == ImageKind.Database && undone.Head.Image.IsVolume ? FilesToo : null);
        }
    }

    static async Task<DataChange> ReplaceDatabaseAsync(HistoryEditor history, TemporaryDatabase database)
    {
        if (await history.FindHeadAsync() is not { Image.IsVolume: true })
            return new(await history.ReplaceAsync(database));
        var replaced = await history.ChangeVolumeAsync(volume => volume.PutDatabaseAsync(database.Content));
        return new(replaced, "the other files in the volume are unchanged");
    }

    HistoryEditor Open(string app, CancellationToken cancel) => new(node, openStore(cancel), copies, app, cancel);

    Task<DataChange> ChangeAsync(string app, Func<HistoryEditor, Task<DataChange>> change, CancellationToken cancel)
        => EditAsync(app, async history =>
        {
            var canUndo = await history.Undo.IsPossibleAsync();
            return (await change(history)) with { CanUndo = canUndo };
        }, cancel);

    async Task<T> EditAsync<T>(string app, Func<HistoryEditor, Task<T>> work, CancellationToken cancel)
    {
        using var history = Open(app, cancel);
        try
        {
            return await work(history);
        }
        catch (IOException fault) when (fault is not BadHttpRequestException)
        {
            var cause = await history.DescribeAsync(fault);
            throw new Refusal(Refusal.Failed, $"the current data is unchanged: {cause}");
        }
    }

    async Task<long> DeleteBeforeAsync(string app, long? sequence, CancellationToken cancel)
    {
        var bytes = await HistoryPruner.PruneAsync(openStore(cancel), app, sequence, isBackingUp);
        await node.Files.AskAsync(new CollectGarbage(IsDryRun: false), cancel);
        return bytes;
    }

    /// <returns>Null if the newest state now has a snapshot, and otherwise the reason.</returns>
    async Task<string?> TryCompactAsync(string app, CancellationToken cancel)
    {
        var isStoreFull = false;
        for (var started = node.Time.GetTimestamp(); ; await Task.Delay(FreeingPoll, node.Time, cancel))
        {
            try
            {
                using var attempt = Open(app, cancel);
                var plan = await attempt.LocateAsync();
                // A manifest is small, and is all that keeps deleted files on the disks.
                var lenders = isStoreFull && plan is { SharesFrom: not null, Database.Head.Image.IsVolume: true }
                    ? await findMembers() : null;
                await attempt.CompactAsync(plan.Database.SnapshotOf(ChunkObjects.None), lenders);
                return null;
            }
            catch (Exception full) when (DatabaseException.From(full).Fault == DatabaseFault.NoSpace)
            {
                var isFirstRefusal = !isStoreFull && (isStoreFull = full is Refusal { Code: Refusal.DiskFull });
                await node.Files.AskAsync(new CollectGarbage(IsDryRun: false), cancel);
                if (node.Time.GetElapsedTime(started) > FreeingMax && !isFirstRefusal)
                    return $"the log since the last snapshot is kept, as a new snapshot does not fit: {full.Message}";
            }
        }
    }
}
