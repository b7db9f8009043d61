using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A machine that runs the apps of one pool, and has none of the network's keys.</summary>
/// <param name="Number">No two hosts of a network ever have the same.</param>
/// <param name="Joined">In milliseconds since 1970.</param>
sealed record HostRow(Bytes32 Key, int Number, string Pool, long Joined)
{
    public string Name => $"h{Number}";
}

/// <summary>The registry of hosts. Only a row tells a host that it was removed, so removed hosts keep one.</summary>
static class HostRows
{
    public const string Prefix = "host/", Invitations = Prefix + "invitation/";
    public const int HostsMax = 200;

    const string Current = Prefix + "key/", Removed = Prefix + "removed/", Pools = Prefix + "pool/";
    const string NumberKey = Prefix + "number";

    /// <summary>The oldest are forgotten. Such a host is still refused, but no longer learns why.</summary>
    const int RemovedMax = 1_000;

    public static bool Any(TableTransaction tx) => Count(tx) > 0;

    public static int Count(TableTransaction tx) => tx.Rows.CountUnder(Current);

    public static bool Has(TableTransaction tx, Bytes32 key) => tx.Rows[Current + key] is not null;

    public static HostRow? Find(TableTransaction tx, Bytes32 key) => tx.Get<HostRow>(Current + key);

    /// <param name="start">Of its key, in hexadecimal.</param>
    public static HostRow? FindByStart(TableTransaction tx, string start)
        => tx.All<HostRow>(Current + start).FirstOrDefault();

    public static HostRow? FindRemoved(TableTransaction tx, Bytes32 key) => tx.Get<HostRow>(Removed + key);

    public static IEnumerable<HostRow> All(TableTransaction tx) => tx.All<HostRow>(Current).OrderBy(one => one.Number);

    public static IEnumerable<HostRow> AllRemoved(TableTransaction tx) => tx.All<HostRow>(Removed);

    /// <summary>Reads only an index.</summary>
    public static List<Bytes32> InPool(TableTransaction tx, string pool)
        => [.. tx.Rows.Under($"{Pools}{pool}/").Select(KeyIn)];

    /// <summary>The key with which the key of an index row ends.</summary>
    public static Bytes32 KeyIn(Row row) => new(Convert.FromHexString(row.Key.AsSpan(^64)));

    /// <summary>Whether a row lets a machine be a host.</summary>
    public static bool Admits(Row row) => row.Key.StartsWith(Current, StringComparison.Ordinal)
        || row.Key.StartsWith(Pools, StringComparison.Ordinal)
        || row.Key.StartsWith(Invitations, StringComparison.Ordinal);

    public static HostRow Add(TableTransaction tx, Bytes32 key, string pool)
    {
        var host = new HostRow(key, (int)tx.Get<long>(NumberKey) + 1, pool, tx.Now);
        tx.Put(NumberKey, (long)host.Number);
        tx.PutIndex(IndexOf(host));
        Save(tx, host);
        return host;
    }

    public static void Save(TableTransaction tx, HostRow host) => tx.Put(Current + host.Key, host);

    public static void Remove(TableTransaction tx, HostRow host)
    {
        if (tx.Rows.CountUnder(Removed) >= RemovedMax)
            tx.Remove(Removed + AllRemoved(tx).MinBy(one => one.Number)!.Key);
        tx.Remove(Current + host.Key);
        tx.Remove(IndexOf(host));
        tx.Put(Removed + host.Key, host);
    }

    static string IndexOf(HostRow host) => $"{Pools}{host.Pool}/{host.Key}";
}
