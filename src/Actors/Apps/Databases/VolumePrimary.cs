using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What a <see cref="DatabaseActor"/> does differently for a volume, during one session.</summary>
[Secret]
sealed class VolumePrimary(DatabasePorts ports, VolumeSlot slot, long bytesMax)
{
    VolumeCopy? _copy;
    Task _step = Task.CompletedTask;

    /// <summary>Whether services write to the copy even while no session is attached.</summary>
    public Func<bool> HasWriters { get; init; } = static () => false;

    public IVolumeFile File => Copy.File;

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
            File.KeepCopy(plan.Database.DamagedUpTo is not null);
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
            else if (!await Copy.TryCatchUpAsync(store, plan.Database))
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
    }

    public Task<IPageReader?> ReadChangesAsync() => Copy.ReadChangesAsync();

    /// <summary>Begins an upload, unless an earlier session has left one.</summary>
    public SnapshotUpload ContinueSnapshot(
        ActorSystem system, DatabaseRow log, Func<CancellationToken, LogWriter> writerOf, SnapshotAdmission admit)
        => Copy.Snapshot ??= new(
            system, log, cancel => writerOf(cancel).UploadSnapshotAsync(log, File.ReadSnapshot()!, admit));

    public void EndSnapshot() => Copy.Snapshot = null;

    /// <summary>Call this at the end of each step and round.</summary>
    public void Confirm(DatabaseRow log, DatabasePhase phase)
    {
        if (phase != DatabasePhase.Staged)
            Copy.Confirm(log, isHeld: phase == DatabasePhase.Detached && !HasWriters());
    }

    /// <summary>The copy is passed on only after this step or round has ended.</summary>
    public void Track(Task step) => _step = step;

    public async Task CloseAsync(ActorSystem system)
    {
        if (!_step.IsCompleted && await Task.WhenAny(_step, system.Delay(DatabaseLimits.StallMax)) != _step)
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
