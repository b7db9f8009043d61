using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Restores a tool's copy of a volume without its content, and stores only what has changed in it. The tool
/// must hold a <see cref="HistoryRead"/> from the one to the other.</summary>
sealed class TemporaryExtents(IVolumeFile file)
{
    ExtentState? _state;
    (RestorePlan Plan, long Sequence)? _origin;
    bool _hasMetDamage;

    /// <inheritdoc cref="ManifestUpload.RepackBytes"/>
    public long RepackBytes { get; set; }

    public async Task RestoreAsync(DatabaseStore store, RestorePlan plan, long? sequence)
    {
        _state = plan.SharesFrom is null ? null : ExtentSource.Connect(file, store);
        await file.RestoreAsync(writer => DatabaseRestore.RunAsync(store, plan, new(sequence), writer));
        _origin = (plan, sequence ?? plan.Database.Head.Sequence);
        _hasMetDamage = _state?.HasNewDamage == true;
    }

    public async Task<SnapshotContent> UploadAsync(DatabaseStore store, string app, DatabaseDeletion import)
    {
        var newest = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new()));
        _state ??= newest.SharesFrom is null ? null : ExtentSource.Connect(file, store);
        if (_state is null)
            return await SnapshotContent.UploadAsync(store, import.Import!, file.ReadSnapshot());
        if (_origin is var (plan, sequence))
        {
            if (plan.Database.Id != import.Database)
                throw new Refusal(AppCalls.Conflict, $"the data of '{app}' was deleted meanwhile");
            await new ExtentRebaser(store, _state).OnRestoredAsync(plan);
            await new ExtentIndexer(store, _state).RunAsync(plan, sequence);
        }
        var upload = await ManifestUpload.BeginAsync(_state) with
        {
            IsRepair = newest.Database.DamagedUpTo is not null,
            RepackBytes = RepackBytes,
        };
        var content = await upload.RunAsync(store, import.Database, import.Import!);
        // The primary may have what the replay lacked, and stores a snapshot of its own.
        return _hasMetDamage && content.Shared!.LostFiles is { } lost
            ? throw DatabaseException.Damaged($"these files cannot be read: {lost}") : content;
    }
}
