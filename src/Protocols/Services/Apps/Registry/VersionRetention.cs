using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides which versions are kept, and which may still run. The app's user has the policies of all that may
/// run, so a deploy does not revoke the rights of a call under way. Each call is still limited to the bindings of its
/// own version.</summary>
static class VersionRetention
{
    public const int RecentCount = 20;

    const int VersionsMax = 1_000;
    const long DefaultBytesMax = 2L << 30;

    /// <summary>The longest call, plus time for nodes to learn of the next version.</summary>
    const long DrainMs = 20 * 60_000;

    /// <summary>Verifying a receipt needs its version.</summary>
    const long ReceiptMs = DrainMs + 86_400_000;

    public static void OnAlarm(TableTransaction tx, string serial)
    {
        if (AppRows.Find(tx, TableTransaction.NumberAt(serial, 0)) is { } app)
            Apply(tx, app);
    }

    public static void OnRoleAlarm(TableTransaction tx, string key)
    {
        if (FunctionRoles.TakeNext(tx, key) is { } app)
            Apply(tx, AppFeed.Save(tx, app));
    }

    public static IEnumerable<AppVersionRow> Runnable(TableTransaction tx, AppRow app)
        => AppRows.Versions(tx, app.Serial).Where(one => MayRun(tx, app, one));

    public static bool MayRun(TableTransaction tx, AppRow app, AppVersionRow version)
        => version.Retired + DrainMs > tx.Now || IsInUse(tx, app, version);

    static bool IsInUse(TableTransaction tx, AppRow app, AppVersionRow version)
        => version.Number == app.Version || AppRows.IsPinned(tx, app.Serial, version.Number);

    public static void Apply(TableTransaction tx, AppRow app)
    {
        var (policies, deadlines) = (new Dictionary<string, string>(), new List<long?>());
        var seen = new HashSet<(string, VersionRole?)>();
        List<AppVersionRow> versions = [.. Enumerable.Reverse(AppRows.Versions(tx, app.Serial))];
        var recent = Recent(tx, app, versions).ToHashSet();
        foreach (var version in versions)
        {
            var isInUse = IsInUse(tx, app, version);
            if (version.Policy is not null && (isInUse || IsPending(version.Retired + DrainMs))
                && seen.Add((version.Policy, version.Role)) && FunctionRoles.PolicyOf(tx, version) is { } policy)
                policies.TryAdd(policy, $"version-{version.Number}");
            if (isInUse || recent.Contains(version)
                || IsPending(version.Retired + (version.HasReceipts ? ReceiptMs : DrainMs)))
                continue;
            tx.Remove(AppRows.VersionKey(app.Serial, version.Number));
            AppRows.RemoveManifest(tx, version.ManifestId);
        }
        Users.SaveManaged(tx, AppNames.User(app.Name), policies.ToDictionary(one => one.Value, one => one.Key));
        AppRows.ScheduleRetention(tx, app.Serial, deadlines.Min());

        bool IsPending(long deadline)
        {
            if (deadline > tx.Now)
                deadlines.Add(deadline);
            return deadline > tx.Now;
        }
    }

    /// <summary>The versions that are kept for a rollback. Those of a process app also have a limit in bytes, to which
    /// a shared layer counts once. The target of a plain rollback stays whatever its size.</summary>
    /// <param name="versions">The newest comes first.</param>
    static IEnumerable<AppVersionRow> Recent(TableTransaction tx, AppRow app, List<AppVersionRow> versions)
    {
        if (versions.Find(one => one.Number == app.Version) is not { } live
            || AppRows.Manifest(tx, app) is not { Process: not null } manifest)
            return versions.Take(RecentCount);
        var counted = manifest.Files().Select(static file => file.Sha256).ToHashSet();
        // A higher limit applies from the start of its deploy, which would otherwise delete what it asks to keep.
        var requested = AppRows.Manifest(tx, app.Serial, versions[0].Number).Limits.VersionsBytes;
        var left = Math.Max(manifest.Limits.VersionsBytes ?? DefaultBytesMax, requested ?? 0);
        var kept = new List<AppVersionRow>();
        foreach (var version in versions.Take(RecentCount).OrderBy(one => one.Number != live.Previous))
        {
            left -= AppRows.Manifest(tx, app.Serial, version.Number).Files()
                .Where(file => counted.Add(file.Sha256)).Sum(static file => file.Size);
            if (left < 0 && version.Number != live.Previous)
                break;
            kept.Add(version);
        }
        return kept;
    }

    /// <summary>Full queues do not prevent an ordinary deploy, which may be the fix that empties them.</summary>
    public static void RequireRoom(TableTransaction tx, AppRow app)
    {
        var count = tx.Rows.CountUnder(AppRows.VersionPrefix(app.Serial));
        if (count >= VersionsMax)
        {
            throw new Refusal(Refusal.OverLimit, $"the app '{app.Name}' has {VersionsMax} versions; "
                + "delete published versions, or wait until older ones expire");
        }
        if (count >= 2 * RecentCount)
            tx.RequireAdminSpace();
    }

    /// <summary>The version that the live one replaced, which skips any that was rolled back before.</summary>
    public static int RollbackTarget(AppRow app, IReadOnlyList<AppVersionRow> versions)
    {
        var previous = versions.First(version => version.Number == app.Version).Previous;
        return versions.Any(version => version.Number == previous) ? previous : throw new Refusal(AppRows.NoSuchVersion,
            $"'{app.Name}' has no version to return to from version {app.Version}; see `quil app show {app.Name}`");
    }
}
