using System.Runtime.CompilerServices;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decodes each row of an immutable type once. A history can have thousands of snapshots and deletions, and
/// a host decides how often the leader scans them.</summary>
static class DecodedRows
{
    public static IEnumerable<T> All<T>(TableTransaction tx, string prefix) where T : class
        => tx.Rows.Under(prefix).Select(row => Read<T>(tx, row));

    public static T Read<T>(TableTransaction tx, Row row) where T : class
    {
        if (!Cache<T>.ByValue.TryGetValue(row.Value!, out var decoded))
            Cache<T>.ByValue.TryAdd(row.Value!, decoded = tx.Read<T>(row));
        return decoded;
    }

    static class Cache<T> where T : class
    {
        public static readonly ConditionalWeakTable<byte[], T> ByValue = [];
    }
}
