namespace QuilActors.Protocols.Services.Apps;

/// <summary>The rows of the leases under which deploys and jobs store files; see <see cref="FileCleanup"/>.</summary>
static class UploadLeases
{
    const string Prefix = "app-upload/";
    const long LeaseMs = 6 * 3_600_000;

    public static bool Any(TableTransaction tx) => tx.Rows.CountUnder(Prefix) > 0;

    public static long Grant(TableTransaction tx)
    {
        var id = tx.NextNumber();
        tx.Put(KeyOf(id), tx.Now + LeaseMs);
        tx.SetAlarm(tx.Now + LeaseMs, Alarms.Trash, KeyOf(id));
        return id;
    }

    public static bool TryEnd(TableTransaction tx, long lease)
    {
        var key = KeyOf(lease);
        if (tx.Rows[key] is null)
            return false;
        tx.ClearAlarm(tx.Get<long>(key), Alarms.Trash, key);
        tx.Remove(key);
        return true;
    }

    /// <summary>False for another key, and for a lease that was granted while the clocks were ahead.</summary>
    public static bool IsInForce(TableTransaction tx, string key) => key.StartsWith(Prefix, StringComparison.Ordinal)
        && tx.Get<long>(key) <= tx.Now + LeaseMs + Alarms.ClockStepMs;

    static string KeyOf(long lease) => Prefix + TableTransaction.Sorted(lease);
}
