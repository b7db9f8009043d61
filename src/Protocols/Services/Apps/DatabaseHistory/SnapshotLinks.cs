namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rules for links: snapshots that have a <see cref="SnapshotRow.Source"/> instead of objects. Lists are
/// whole histories, oldest first.</summary>
static class SnapshotLinks
{
    /// <summary>The first snapshot from which on no restore needs the oldest one; null if there is none.</summary>
    public static SnapshotRow? SuccessorOfOldest(List<SnapshotRow> snapshots)
    {
        var lastUser = snapshots.FindLastIndex(one => BaseOf(snapshots, one.Source) == snapshots[0]);
        return snapshots.ElementAtOrDefault(Math.Max(lastUser, 0) + 1);
    }

    /// <summary>A link keeps all history after its source from being pruned, so only an undo may be one.</summary>
    public static void RequireUndo(List<SnapshotRow> snapshots, long id, long source)
    {
        if (!snapshots.Exists(one => one.Position.Sequence == source + 1 && DatabaseDeletions.IsImport(id, one))
            || BaseOf(snapshots, source) is null)
            throw new Refusal(Refusal.Invalid, $"the history has no replaced state at position {source}");
    }

    /// <summary>The snapshot with objects at which a restore of a sequence begins; null if it has expired.</summary>
    public static SnapshotRow? BaseOf(List<SnapshotRow> snapshots, long? sequence)
    {
        SnapshotRow? found = null;
        for (; sequence is not null; sequence = found?.Source)
            found = snapshots.FindLast(one => one.ValidFrom.Sequence <= sequence);
        return found;
    }
}
