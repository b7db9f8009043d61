using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Protocols.Stripes;

/// <summary>A manifest in a target, without its list of packs.</summary>
/// <param name="Header">Null if the manifest cannot be decrypted.</param>
sealed record ListedBackup(BackupRunId Run, RecoveryHeader? Header, StoredBackupView View, long Origin)
{
    /// <param name="readError">Why a manifest that may be intact is absent.</param>
    public static ListedBackup Of(BackupRunId run, PackManifest? manifest, string? readError = null) => new(
        run, manifest?.Header, manifest?.ToView(run) ?? new($"{run}", null, 0, 0) { ReadError = readError },
        manifest?.Origin ?? 0);
}

/// <summary>Chooses the backups to delete, and the one to restore. Neither reads a clock.</summary>
static class BackupSelection
{
    const string ListHint = "`quil backup ls TARGET` lists them; choose one with --backup";

    public static RecoveryException NoBackups => new(RecoveryFault.NotFound, "the target has no backups",
        "give the folder or URL exactly as for `quil backup schedule`");

    /// <summary>The newest backup always stays, and so does the newest that lacks nothing. Their dates can only keep
    /// further ones.</summary>
    public static List<BackupRunId> Expired(IReadOnlyList<ListedBackup> own, BackupSchedule schedule)
    {
        var readable = own.Where(static one => one.Header is not null)
            .OrderByDescending(static one => one.Run.Number).ToList();
        // A damaged one counts for nothing, and stays as long as its neighbours. One that was not read stays.
        var oldestRecent = readable.ElementAtOrDefault(schedule.Keep - 1)?.Run.Number ?? 0;
        var kept = readable.Where(static one => one.View.Losses == 0).Take(1)
            .Concat(LastOfEach(days: 1).Take(schedule.KeepDaily)).Concat(LastOfEach(days: 7).Take(schedule.KeepWeekly));
        return [.. own.Where(one => one.View.ReadError is null && one.Run.Number < oldestRecent)
            .Select(static one => one.Run).Except(kept.Select(static one => one.Run))];

        IEnumerable<ListedBackup> LastOfEach(int days)
            => readable.DistinctBy(one => one.Header!.Point.Time.Ticks / (days * TimeSpan.TicksPerDay));
    }

    /// <param name="id">An id or a number; null for the newest.</param>
    /// <exception cref="RecoveryException">There is no such backup, or the choice is in doubt.</exception>
    public static BackupRunId ToRestore(IReadOnlyList<ListedBackup> all, string? id)
    {
        RequireReadable(all);
        if (id is null)
            return Newest(all).Run;
        id = id.Trim().ToLowerInvariant();
        return all.Where(one => one.View.Id == id || $"{one.Run.Number}" == id).ToList() switch
        {
            [] => throw new RecoveryException(RecoveryFault.NotFound, $"there is no backup {id}", ListHint),
            [{ Header: null } only] => throw Unreadable(only),
            [var only] => only.Run,
            _ => throw new RecoveryException(RecoveryFault.Conflict, $"several networks have a backup {id}", ListHint),
        };
    }

    public static void RequireReadable(IReadOnlyList<ListedBackup> all)
    {
        if (all.Count == 0)
            throw NoBackups;
        if (all.All(static one => one.Header is null))
        {
            if (all.LastOrDefault(static one => one.View.ReadError is not null) is { } unread)
                throw Unreadable(unread);
            throw new RecoveryException(RecoveryFault.NotFound, "the words open none of the backups in the target",
                "use the phrase of the right account, which after `quil account rotate` is the owner's");
        }
    }

    /// <summary>A restored network follows its predecessor only if it began with that one's last backup.</summary>
    static ListedBackup Newest(IReadOnlyList<ListedBackup> all)
    {
        var heads = all.GroupBy(static one => one.Run.Network)
            .Select(static network => network.MaxBy(static one => one.Run.Number)!).ToList();
        if (heads.Find(static one => one.Header is null) is { } unreadable)
            throw Unreadable(unreadable);
        var newest = heads.MaxBy(static one => one.Header!.Point.Time)!;
        var header = newest.Header!;
        // A thief can write backups under a replaced key.
        var rival = all.FirstOrDefault(one => one.Header?.KeyEpoch > header.KeyEpoch)
            ?? heads.Find(one => one.Run != newest.Run && !IsContinued(one.Header!));
        return rival is null ? newest : throw new RecoveryException(RecoveryFault.Conflict,
            $"backup {newest.Run} is the latest, but does not continue backup {rival.Run}", ListHint);

        bool IsContinued(RecoveryHeader other) => other.Point.Time.UnixMilliseconds <= newest.Origin
            && other.Epoch < header.Epoch && other.Genesis.FirstFilter == header.Genesis.FirstFilter;
    }

    static RecoveryException Unreadable(ListedBackup backup) => backup.View.ReadError is { } error
        ? new(RecoveryFault.Unavailable, error, RecoveryException.UnreadHint)
        : Undecryptable(backup);

    static RecoveryException Undecryptable(ListedBackup backup) => new(RecoveryFault.Conflict,
        $"backup {backup.Run} is damaged, or needs other words or a newer program",
        $"after `quil account rotate`, use the owner's words; for other backups, {ListHint}");
}
