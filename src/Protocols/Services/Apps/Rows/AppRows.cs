using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The registry's rows, as the other services of apps use them. Nothing here checks rights.</summary>
static class AppRows
{
    public const string Prefix = "app/", ManifestPrefix = "app-manifest/", AllData = "app-data/";

    /// <summary>Error codes.</summary>
    public const string NoSuchApp = "NoSuchApp", NoSuchVersion = "NoSuchVersion";

    /// <summary>Drops the versions and rights that an app no longer needs.</summary>
    public const string RetentionAlarm = "app-retention";

    public static bool Any(Rows rows) => rows.CountUnder(Prefix) > 0;

    public static AppRow? Find(TableTransaction tx, string name) => tx.Get<AppRow>(Prefix + name);

    public static AppRow? Find(TableTransaction tx, long serial)
        => tx.Get<string>(NameKey(serial)) is { } name ? Find(tx, name) : null;

    public static AppRow Require(TableTransaction tx, string name)
        => Find(tx, name) ?? throw new Refusal(NoSuchApp, $"there is no app '{name}'");

    public static AppRow Require(TableTransaction tx, long serial)
        => Find(tx, serial) ?? throw new Refusal(NoSuchApp, "the app was removed");

    /// <summary>The manifest of the live version.</summary>
    public static AppManifest Manifest(TableTransaction tx, AppRow app) => Manifest(tx, app.Serial, app.Version);

    public static AppManifest Manifest(TableTransaction tx, long serial, int version)
        => tx.Get<AppManifest>(ManifestKey(Version(tx, serial, version).ManifestId))!;

    /// <summary>The secrets of a stack get a row of their own, which only nodes read.</summary>
    /// <returns>The manifest without them.</returns>
    public static AppManifest PutManifest(TableTransaction tx, long id, AppManifest manifest)
    {
        if (manifest.Process is { Stack: { } stack } process)
        {
            tx.Put(SecretManifestKey(id), manifest);
            manifest = manifest with { Process = process with { Stack = stack.WithoutSecrets() } };
        }
        tx.Put(ManifestKey(id), manifest);
        return manifest;
    }

    public static void RemoveManifest(TableTransaction tx, long id)
    {
        tx.Remove(ManifestKey(id));
        tx.Remove(SecretManifestKey(id));
    }

    /// <summary>The manifest of the live version, with the secrets of its stack.</summary>
    public static AppManifest WholeManifest(TableTransaction tx, AppRow app)
        => tx.Get<AppManifest>(WholeManifestKey(tx, Version(tx, app.Serial, app.Version).ManifestId))!;

    /// <summary>The key of a manifest that includes the secrets of its stack.</summary>
    public static string WholeManifestKey(TableTransaction tx, long id)
        => tx.Rows[SecretManifestKey(id)] is null ? ManifestKey(id) : SecretManifestKey(id);

    public static AppVersionRow Version(TableTransaction tx, long serial, int version)
        => tx.Get<AppVersionRow>(VersionKey(serial, version)) ?? throw new Refusal(NoSuchVersion,
            $"the app has no version {version}; `quil app show` lists the versions that are kept");

    /// <summary>The oldest comes first.</summary>
    public static List<AppVersionRow> Versions(TableTransaction tx, long serial)
        => [.. tx.All<AppVersionRow>(VersionPrefix(serial))];

    /// <summary>Keeps a version, with its files and rights, until every holder has unpinned it. Idempotent.</summary>
    public static void Pin(TableTransaction tx, long serial, int version, string holder)
    {
        tx.PutIndex(PinPrefix(serial, Version(tx, serial, version).Number) + holder);
        if (Require(tx, serial).Version != version)
            ScheduleRetention(tx, serial, tx.Now);
    }

    /// <summary>Does nothing if the pin or the app is gone.</summary>
    public static void Unpin(TableTransaction tx, long serial, int version, string holder)
    {
        var key = PinPrefix(serial, version) + holder;
        if (tx.Rows[key] is null || Find(tx, serial) is null)
            return;
        tx.Remove(key);
        Retire(tx, serial, version);
        ScheduleRetention(tx, serial, tx.Now);
    }

    public static bool IsPinned(TableTransaction tx, long serial, int version)
        => tx.Rows.CountUnder(PinPrefix(serial, version)) > 0;

    public static void Retire(TableTransaction tx, long serial, int version)
        => tx.Put(VersionKey(serial, version), Version(tx, serial, version) with { Retired = tx.Now });

    /// <summary>Moves the app's only retention alarm; null clears it.</summary>
    public static void ScheduleRetention(TableTransaction tx, long serial, long? at)
    {
        var (key, name) = (RegistryPrefix(serial) + "alarm", TableTransaction.Sorted(serial));
        tx.ClearAlarm(tx.Get<long>(key), RetentionAlarm, name);
        tx.Remove(key);
        if (at is not { } time)
            return;
        tx.Put(key, time);
        tx.SetAlarm(time, RetentionAlarm, name);
    }

    /// <summary>A prefix, ending in a slash, for other services' rows. They are discarded with the app.</summary>
    public static string DataPrefix(long serial) => $"{AllData}{TableTransaction.Sorted(serial)}/";

    public static string RegistryPrefix(long serial) => $"app-registry/{TableTransaction.Sorted(serial)}/";

    public static string NameKey(long serial) => RegistryPrefix(serial) + "name";

    public static string VersionPrefix(long serial) => RegistryPrefix(serial) + "version/";

    public static string VersionKey(long serial, int version)
        => VersionPrefix(serial) + TableTransaction.Sorted(version);

    public static string ManifestKey(long id) => ManifestPrefix + TableTransaction.Sorted(id);

    static string SecretManifestKey(long id) => "app-stack/" + TableTransaction.Sorted(id);

    static string PinPrefix(long serial, int version)
        => $"{RegistryPrefix(serial)}pin/{TableTransaction.Sorted(version)}/";
}
