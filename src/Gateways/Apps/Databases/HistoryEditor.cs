using System.Text;
using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>One command's work on the history of an app: it restores temporary copies, and stores them as snapshots.
/// Disposing deletes the copies.</summary>
sealed class HistoryEditor(
    NodeServices node, DatabaseStore store, DatabaseCopies copies, string app, CancellationToken cancel) : IDisposable
{
    static readonly TimeSpan StopMax = TimeSpan.FromMinutes(2), StopPoll = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan LoanRenewal = TimeSpan.FromSeconds(10);

    readonly List<ITemporaryCopy> _copies = [];
    bool _hasCheckedMajor;

    public DatabaseStore Store => store;

    public RescueMode Rescue { get; set; }

    /// <inheritdoc cref="ReplaceRequest.Undoes"/>
    public UpgradeMark? Undoes { get; set; }

    public HistoryUndo Undo => new(store, app);

    public Task<long?> ResolveAsync(RestoreTarget at)
        => new HistoryLookup(store, app).ResolveAsync(at, node.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public Task<RestorePlan> LocateAsync(long? sequence = null)
        => store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new(sequence)));

    /// <returns>Null if the app has never started.</returns>
    public async Task<DatabasePosition?> FindHeadAsync()
    {
        var answer = await node.Services.AskAsync(DatabaseToolCalls.Describe(app), cancel);
        return answer.Code == DatabaseRows.NoSuchDatabase ? null
            : DatabaseToolCalls.Read<DatabaseSummary>(answer).Database.Head;
    }

    /// <summary>The message of a failure, with the commands for the kind of data that the app has now.</summary>
    public async Task<string> DescribeAsync(IOException fault)
        => fault is DatabaseException failure && await FindHeadAsync() is { Image.IsVolume: true }
            ? failure.About(ImageKind.Volume).Message : fault.Message;

    /// <summary>Restores a state. A volume's content is fetched during its use, so the history is held until then.
    /// </summary>
    public async Task<T> UseAsync<T>(RestoreTarget at, Func<ITemporaryCopy, Task<T>> use)
    {
        var sequence = await ResolveAsync(at);
        return await new HistoryReader(store, app, $"{Guid.NewGuid():N}").ReadAsync(sequence, async plan =>
        {
            var copy = Own(copies.CreateFor(plan));
            (copy as TemporaryVolume)?.Extents.Rescue = Rescue;
            await copy.RestoreAsync(store, plan, sequence);
            return await use(copy);
        });
    }

    /// <summary>Before an app had a volume, its database was its only file.</summary>
    public async Task<TemporaryVolume> AsVolumeAsync(ITemporaryCopy? copy)
    {
        var volume = copy as TemporaryVolume ?? Own(copies.CreateVolume());
        if (copy is TemporaryDatabase database)
            await volume.PutDatabaseAsync(database.Content);
        return volume;
    }

    public async Task<TemporaryDatabase> AsDatabaseAsync(ITemporaryCopy copy)
    {
        var database = copy as TemporaryDatabase ?? Own(new TemporaryDatabase(copies.Create()));
        if (copy is TemporaryVolume volume)
            await copies.ExtractAsync(volume, database.Content, cancel);
        return database;
    }

    /// <param name="onlyAt">If set, the position that must still be the head.</param>
    public async Task<DatabaseReplaced> ReplaceAsync(ITemporaryCopy copy, long? onlyAt = null)
    {
        if (copy is TemporaryVolume volume && Undoes is null && Rescue == RescueMode.None)
        {
            await RequireSameMajorAsync(volume.Files);
            _hasCheckedMajor = true;
        }
        return await StoreAsync<DatabaseReplaced>(copy, (import, stored) => DatabaseToolCalls.Replace(
            new(app, import, stored.Image, stored.Objects)
            { OnlyAt = onlyAt, Shared = stored.Shared, Undoes = Undoes }));
    }

    /// <summary>For a state that could not be copied or stored. See <see cref="HistoryUndo.TryLinkAsync"/>.</summary>
    public async Task<DatabaseReplaced?> TryLinkAsync(long sequence)
    {
        if (Undoes is null && !_hasCheckedMajor && await FindServersAsync() is [var server, ..])
        {
            throw new Refusal(AppCalls.Conflict, "nothing was changed: a full disk or a wrong checksum hides whether "
                + $"those files are from PostgreSQL {server.Major}; if they are, run `quil app disable {app}`, repeat "
                + "this command, and enable the app");
        }
        return await Undo.TryLinkAsync(sequence, Undoes);
    }

    /// <summary>Stores the objects for a snapshot that has none yet.</summary>
    /// <param name="lenders">If set, the objects may take a part of these members' reserves.</param>
    public Task CompactAsync(SnapshotRow snapshot, IMemberDirectory? lenders = null)
        => UseAsync(new(snapshot.Position.Sequence), async copy =>
        {
            (copy as TemporaryVolume)?.Extents.RepackBytes = lenders is null ? copies.RepackBytes : 0;
            await (lenders?.BorrowReservesAsync() ?? Task.CompletedTask);
            var storing = StoreAsync<DatabaseRow>(
                copy, (import, stored) => DatabaseToolCalls.Compact(new(app, import, stored.Into(snapshot))));
            while (lenders is not null && await Task.WhenAny(storing, store.DelayAsync(LoanRenewal)) != storing)
                await lenders.BorrowReservesAsync();
            return await storing;
        });

    /// <summary>Changes a part of the volume, and loses no write to the rest. If the app writes meanwhile, it is
    /// disabled for a second attempt.</summary>
    public async Task<DatabaseReplaced> ChangeVolumeAsync(Func<TemporaryVolume, Task> change)
    {
        try
        {
            return await AttemptAsync();
        }
        catch (Refusal moved) when (moved.Code == AppCalls.RevisionChanged)
        {
            return await WhileStoppedAsync(AttemptAsync);
        }

        async Task<DatabaseReplaced> AttemptAsync()
        {
            var head = (await FindHeadAsync())?.Sequence;
            using var attempt = new HistoryEditor(node, store, copies, app, cancel) { Rescue = Rescue };
            return await (head is null ? ChangeAsync(null) : attempt.UseAsync(new(head), ChangeAsync));

            async Task<DatabaseReplaced> ChangeAsync(ITemporaryCopy? copy)
            {
                var volume = await attempt.AsVolumeAsync(copy);
                await change(volume);
                return await ReplaceAsync(volume, onlyAt: head ?? 0);
            }
        }
    }

    public void DeleteCopies()
    {
        _copies.ForEach(static copy => copy.Dispose());
        _copies.Clear();
    }

    public void Dispose() => DeleteCopies();

    T Own<T>(T copy)
        where T : ITemporaryCopy
    {
        _copies.Add(copy);
        return copy;
    }

    /// <summary>A running database must not stop for files that it cannot open.</summary>
    async Task RequireSameMajorAsync(IVolumeFile files)
    {
        const int VersionBytesMax = 16;
        foreach (var server in await FindServersAsync())
        {
            var path = $"{server.DataFolder}/PG_VERSION";
            using var content = new MemoryStream();
            if (await files.SizeOfAsync(path) is > 0 and <= VersionBytesMax
                && await files.TryReadFileAsync(path, content)
                && PostgresServer.MajorIn(Encoding.ASCII.GetString(content.ToArray())) is { } major
                && major != server.Major)
            {
                throw new Refusal(AppCalls.Conflict, $"nothing was changed: those files are from PostgreSQL {major}, "
                    + $"but {server.Name} runs {server.Major}; run `quil app disable {app}`, repeat this command, "
                    + $"deploy version {major} with --force, and enable the app");
            }
        }
    }

    /// <returns>None if the app is disabled or removed.</returns>
    async Task<List<PostgresServer>> FindServersAsync()
    {
        var found = await node.Services.AskAsync(AppCalls.Get(app), cancel);
        return found.Code == AppRows.NoSuchApp || AppCalls.ReadApp(found) is not { IsDisabled: false } live ? []
            : [.. PostgresServer.In(live.Manifest.Process)];
    }

    async Task<DatabaseReplaced> WhileStoppedAsync(Func<Task<DatabaseReplaced>> work)
    {
        var (wasDisabled, started) = ((await GetAppAsync()).IsDisabled, node.Time.GetTimestamp());
        DatabaseReplaced replaced;
        long revision;
        try
        {
            await SetDisabledAsync(true);
            while ((await GetAppAsync()).Plan?.Instances.Count > 0 && node.Time.GetElapsedTime(started) < StopMax)
                await Task.Delay(StopPoll, node.Time, cancel);
            replaced = await work();
        }
        finally
        {
            revision = (await SetDisabledAsync(wasDisabled)).App.Revision;
        }
        return replaced with { Revision = revision };
    }

    async Task<DeployedApp> GetAppAsync() => AppCalls.ReadApp(await node.Services.AskAsync(AppCalls.Get(app), cancel));

    async Task<AppUpdate> SetDisabledAsync(bool isDisabled) => AppCalls.ReadUpdate(
        await node.Services.AskAsync(AppCalls.SetDisabled(app, isDisabled), CancellationToken.None));

    Task<T> StoreAsync<T>(ITemporaryCopy copy, Func<DatabaseDeletion, SnapshotContent, Call> commit)
        => SnapshotContent.StoreAsync<T>(store, app, import => copy.UploadAsync(store, app, import), commit);
}
