using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Net;

/// <summary>Admission control for unauthenticated inbound connections. When full, a new connection evicts one whose
/// grace period has passed. Each address has a quota, and an address with more connections than others gets no grace
/// period. Not thread-safe.</summary>
sealed class PendingHandshakes<T>(int max, int perAddressMax, TimeSpan yieldsAfter)
    where T : class
{
    /// <summary>Oldest first.</summary>
    readonly List<Entry> _entries = [];

    internal int Count => _entries.Count;

    /// <param name="yields">The evicted connection, which the caller must close.</param>
    /// <returns>False when there is no room.</returns>
    internal bool TryAdd(T connection, IPAddress address, Instant now, out T? yields)
    {
        yields = null;
        var net = IpReach.NetOfHost(address);
        var own = _entries.FindAll(entry => entry.Net.Equals(net));
        var isCrowd = own.Count >= perAddressMax && !IPAddress.IsLoopback(address);
        if (isCrowd || _entries.Count >= max)
        {
            var oldest = isCrowd ? own[0] : _entries[0];
            if (now - oldest.Since < yieldsAfter)
            {
                var crowd = _entries.GroupBy(entry => entry.Net).MaxBy(group => group.Count())!;
                if (isCrowd || crowd.Count() <= own.Count + 1)
                    return false;
                oldest = crowd.First();
            }
            _entries.Remove(oldest);
            yields = oldest.Connection;
        }
        _entries.Add(new Entry(connection, net, now));
        return true;
    }

    /// <summary>The handshake has succeeded or failed.</summary>
    internal void Remove(T connection) => _entries.RemoveAll(entry => entry.Connection.Equals(connection));

    sealed record Entry(T Connection, IPAddress Net, Instant Since);
}
