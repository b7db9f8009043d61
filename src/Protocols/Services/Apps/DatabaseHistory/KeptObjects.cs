namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the claimed deletions of a volume must spare: all that a remaining snapshot or an unclaimed deletion
/// lists or covers. Each such object is a candidate again when that one's turn comes. The answer stays valid, since a
/// later snapshot can name only what a remaining one has kept.</summary>
/// <param name="Lists">See <see cref="ObjectList"/>.</param>
sealed record KeptObjects(IReadOnlyList<ChunkObjects> Lists, IReadOnlyList<ObjectRange> Ranges)
{
    public static KeptObjects Of(TableTransaction tx, long id)
    {
        var snapshots = DatabaseRows.Snapshots(tx, id).ToList();
        var deletions = tx.All<DatabaseDeletion>(DatabaseDeletions.Prefix).Where(one => one.Database == id).ToList();
        // No volume has a snapshot at 0, so a deletion from there only repeats others.
        var waiting = deletions.FindAll(static one => one is { IsClaimed: false, From: > 0 });
        var ranges = waiting.SelectMany(static one => one.Ranges()).ToList();
        var lists = waiting.ConvertAll(static one => one.List);
        ranges.AddRange(deletions.Where(static one => one.List is not null)
            .Select(static one => ObjectRange.Under(one.List!.Prefix)));
        if (snapshots is [{ Position.Sequence: var oldest }, ..])
        {
            ranges.AddRange(new DatabaseDeletion(0, 0, id, oldest, DatabaseRetention.LastSequence, null).Ranges());
            ranges.AddRange(snapshots.Where(one => DatabaseDeletions.IsImport(id, one))
                .Select(static one => ObjectRange.Under(one.Objects.Prefix)));
            // The others name only what their bases keep.
            lists.AddRange(snapshots.Where(one => one.Shared?.Base < oldest).Select(one => one.ListIn(id)));
        }
        return new([.. lists.OfType<ChunkObjects>()], ranges);
    }
}
