using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Restores a tool's copy of a volume without its content, and stores only what has changed in it, so that no
/// tool needs the disk space of the whole volume. The tool must hold a <see cref="HistoryRead"/> meanwhile.</summary>
sealed class TemporaryExtents(IVolumeFile file)
{
    ExtentState? _state;
    (RestorePlan Plan, long Sequence)? _origin;
    bool _hasMetDamage;

    /// <inheritdoc cref="ManifestUpload.RepackBytes"/>
    public long RepackBytes { get; set; }

    public RescueMode Rescue { get; set; }

    /// <summary>Null unless a rescue has met damage.</summary>
    public RescueResult? Rescued { get; private set; }

    public async Task RestoreAsync(DatabaseStore store, RestorePlan plan, long? sequence)
    {
        _state = plan.SharesFrom is null ? null : ExtentSource.Connect(file, store, plan);
        _origin = (plan, sequence ?? plan.Database.Head.Sequence);
        ExtentSource.ConnectHistory(file, store, plan.Database.App, new(_origin.Value.Sequence));
        await file.RestoreAsync(writer => Rescue == RescueMode.None
            ? DatabaseRestore.RunAsync(store, plan, new(sequence), writer)
            : RescueAsync(store, plan, sequence, new(writer, file, Rescue)));
        _hasMetDamage = _state?.HasNewDamage == true && Rescue == RescueMode.None;
    }

    /// <summary>Tells the table of lost objects that the tool has met, so that a copy which has them stores them.
    /// </summary>
    public Task ReportDamageAsync(DatabaseStore store)
        => _state?.HasNewDamage == true ? store.ReportDamageAsync(_origin!.Value.Plan) : Task.CompletedTask;

    public async Task<SnapshotContent> UploadAsync(DatabaseStore store, string app, DatabaseDeletion import)
    {
        var newest = await store.CallAsync<RestorePlan>(DatabaseCalls.Locate(app, new()));
        _state ??= newest.SharesFrom is null ? null : ExtentSource.Connect(file, store, newest);
        if (_state is null)
            return await SnapshotContent.UploadAsync(store, import.Import!, file.ReadSnapshot());
        if (_origin is var (plan, sequence))
        {
            if (plan.Database.Id != import.Database)
                throw new Refusal(AppCalls.Conflict, $"the data of '{app}' was deleted meanwhile");
            await new ExtentRebaser(store, _state).OnRestoredAsync(plan);
            var damaged = _state.Copy.Usage.Damaged;
            await new ExtentIndexer(store, _state).RunAsync(plan, sequence);
            // The replay has not read the bulk objects.
            if (_state.Copy.Usage.Damaged > damaged && Rescue == RescueMode.None)
            {
                _hasMetDamage = true;
                await ReportDamageAsync(store);
            }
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

    async Task RescueAsync(DatabaseStore store, RestorePlan plan, long? sequence, RescueWriter writer)
    {
        await file.JudgeWritesAsync(Doubt.None);
        await DatabaseRestore.RunAsync(store, plan, new(sequence), writer);
        if (writer.HasMetDamage)
            Rescued = new(await file.EndRescueAsync(mends: writer.Lost.Count > 0), [.. writer.Lost]);
    }
}
