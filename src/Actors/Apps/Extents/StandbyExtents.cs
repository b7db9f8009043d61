using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The work on the extents of a copy that no app uses. Unlike a primary, it holds nothing in the history: if
/// its objects expire, it is restored.</summary>
sealed class StandbyExtents(DatabasePorts ports)
{
    /// <summary>Bounds a pass, during which the copy falls behind.</summary>
    const long EvictedMax = 1 << 30;

    SnapshotRow? _checked;

    /// <param name="plan">The copy must be at its head.</param>
    /// <returns>Whether it has evicted something, and may have to go on.</returns>
    public async Task<bool> RunAsync(DatabaseStore store, RestorePlan plan, ExtentUpkeep upkeep)
    {
        await upkeep.RebaseAsync(store, plan, ports.SpareBytes(DiskUse.NewData));
        if (upkeep.IsStale)
            return false;
        if (ports.ExcessCache(upkeep.Extents.Usage, countsDirty: true) > 0)
            await upkeep.IndexAsync(store, plan, plan.Database.Head.Sequence);
        var hasEvicted = await EvictAsync(store, upkeep);
        await upkeep.VerifyIfDueAsync(store, plan, ports.DeletesVolumesAtStop);
        await upkeep.ReportDamageAsync(store, plan);
        if (plan.Snapshot.Shared?.LostFiles is not null && plan.Snapshot != _checked
            && plan.Database.Head.Sequence > plan.Snapshot.Position.Sequence)
            await RepairAsync(store, plan, upkeep);
        return hasEvicted;
    }

    public async Task<bool> EvictAsync(DatabaseStore store, ExtentUpkeep upkeep)
    {
        var excess = Math.Min(EvictedMax, ports.ExcessCache(upkeep.Extents.Usage, countsDirty: false));
        await upkeep.EvictAsync(store, excess);
        return excess > 0;
    }

    /// <summary>Stores a snapshot if this copy has content that the primary lacked.</summary>
    async Task RepairAsync(DatabaseStore store, RestorePlan plan, ExtentUpkeep upkeep)
    {
        var (app, row) = (plan.Database.App, plan.Database.SnapshotOf(ChunkObjects.None));
        if (await upkeep.CheckAsync(store, ObjectChoice.Lost) > 0 || upkeep.Extents.Usage.CanRepair)
        {
            var upload = await ManifestUpload.BeginAsync(upkeep) with { IsRepair = plan.Database.DamagedUpTo != null };
            await SnapshotContent.StoreAsync<DatabaseRow>(store, app,
                import => upload.RunAsync(store, import.Database, import.Import!),
                (import, content) => DatabaseToolCalls.Compact(new(app, import, content.Into(row))));
        }
        _checked = plan.Snapshot;
    }
}
