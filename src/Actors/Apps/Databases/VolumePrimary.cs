using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What a <see cref="DatabaseActor"/> does differently for a volume, during one session.</summary>
[Secret]
sealed class VolumePrimary(DatabasePorts ports, VolumeSlot slot, long bytesMax)
{
    VolumeCopy? _copy;
    Task _step = Task.CompletedTask, _pass = Task.CompletedTask;

    /// <summary>Whether services write to the copy even while no session is attached.</summary>
    public Func<bool> HasWriters { get; init; } = static () => false;

    public IVolumeFile File => Copy.File;

    /// <summary>Null until snapshots may share objects.</summary>
    public PrimaryExtents? Extents { get; private set; }

    /// <summary>The upload that this or an earlier session has begun.</summary>
    public SnapshotUpload? Snapshot => Copy.Snapshot;

    /// <summary>Null while the volume has room.</summary>
    public string? Warning => VolumeRules.SizeWarning(File.State, bytesMax);

    VolumeCopy Copy => _copy ?? throw new ObjectDisposedException(nameof(VolumePrimary));

    /// <summary>Makes the copy equal to the log. If that is still a database's, the copy gets only its file, and the
    /// first batch then replaces the log's content.</summary>
    public async Task<RestorePlan> OpenAsync(DatabaseStore store, LogWriter writer, DatabaseLease lease)
    {
        _copy = await slot.TakeAsync(ports.Volumes!.Value);
        File.BytesMax = bytesMax;
        try
        {
            var plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Open(lease));
            if (plan.SharesFrom is not null && Share(store, lease) is { } extents)
            {
                // Until the copy's base is known, nothing may expire.
                await extents.HoldAsync(store, from: 0);
                plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Open(lease));
            }
            Copy.Prepare(store, plan);
            if (plan.Snapshot.Position.Sequence >= Copy.Snapshot?.Start.Head.Sequence)
                EndSnapshot();
            if (await Copy.TryFlushAsync(writer, plan.Database))
                plan = await store.CallAsync<RestorePlan>(DatabaseCalls.Open(lease));
            if (HasWriters())
            {
                return Copy.Continues(plan.Database) ? plan
                    : throw new Refusal(Refusal.Unavailable, "the volume was changed under the running services");
            }
            if (!plan.Database.Head.Image.IsVolume)
                await MoveDatabaseAsync(store, plan, lease.Serial);
            else if (!await Copy.TryCatchUpAsync(store, plan, () => ports.SpareBytes(DiskUse.ExistingData)))
                await Copy.RestoreAsync(store, plan, () => ports.SpareBytes(DiskUse.ExistingData));
            return plan;
        }
        catch (Exception fault) when (
            fault is DatabaseException || DatabaseException.From(fault).Fault == DatabaseFault.NoSpace)
        {
            // The next session would fail in the same way.
            Copy.Dispose();
            throw;
        }
        finally
        {
            _copy?.ReportFaults(ports.DiskFaults, lease.App);
        }
    }

    public PrimaryExtents? Share(DatabaseStore store, DatabaseLease lease)
        => Extents ??= Copy.Share(store) is { } state ? new(state, ports, lease) : null;

    public Task<IPageReader?> ReadChangesAsync(bool hasOutput) => Copy.ReadChangesAsync(hasOutput);

    /// <param name="log">As it was before the snapshot began.</param>
    /// <param name="shared">Null for a snapshot with all content.</param>
    public SnapshotUpload BeginSnapshot(
        ActorSystem system, DatabaseRow log, ManifestUpload? shared, Func<CancellationToken, LogWriter> writerOf,
        SnapshotAdmission admit)
    {
        var pages = shared is null ? File.ReadSnapshot() : null;
        return Copy.Snapshot = new(system, log, cancel => writerOf(cancel).UploadSnapshotAsync(log, (store, prefix)
            => shared?.RunAsync(store, log.Id, prefix) ?? SnapshotContent.UploadAsync(store, prefix, pages), admit));
    }

    public void EndSnapshot() => Copy.Snapshot = null;

    /// <summary>Call this at the end of each step and round.</summary>
    public void Confirm(DatabaseRow log, DatabasePhase phase)
    {
        Copy.ReportFaults(ports.DiskFaults, log.App);
        if (phase != DatabasePhase.Staged)
            Copy.Confirm(log, isHeld: phase == DatabasePhase.Detached && !HasWriters());
    }

    /// <summary>The copy is passed on only after this step or round has ended.</summary>
    public void Track(Task step) => _step = step;

    /// <summary>Likewise for a pass of <see cref="Extents"/>.</summary>
    public Task<T> TrackPass<T>(Task<T> pass)
    {
        _pass = pass;
        return pass;
    }

    public async Task CloseAsync(ActorSystem system)
    {
        var work = _pass.IsCompleted ? _step : Task.WhenAll(Task.WhenAny(_step), Task.WhenAny(_pass));
        if (!work.IsCompleted && await Task.WhenAny(work, system.Delay(DatabaseLimits.StallMax)) != work)
            _copy?.Dispose();
        if (Interlocked.Exchange(ref _copy, null) is not { File: var file })
            return;
        file.OnRoundWanted = null;
        file.Detach();
        slot.Return();
    }

    async Task MoveDatabaseAsync(DatabaseStore store, RestorePlan plan, long serial)
    {
        await Copy.EmptyAsync();
        var bytes = plan.Database.Head.Image.Bytes;
        if (bytes == 0)
            return;
        if (bytes > bytesMax)
            throw new DatabaseException(DatabaseFault.TooLarge, $"app.db has {bytes} bytes; raise limits.volume");
        using var database = ports.Files.Open(serial);
        await DatabaseRestore.ReuseOrRunAsync(store, plan, database);
        await using var content = ports.Files.OpenRead(serial);
        await File.WriteFileAsync(VolumeRules.DatabaseFile, content);
    }
}
