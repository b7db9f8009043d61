using System.Collections.Concurrent;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Ports;

/// <summary>Asks a cache to give up this many bytes, which may be none. It may do so later.</summary>
/// <returns>What it can still give.</returns>
delegate Task<long> ShrinkCache(long bytes);

/// <summary>Connects the caches on the disk of the histories with the actor that measures them. Thread-safe.</summary>
sealed class CachePorts
{
    /// <summary>As of the last measurement.</summary>
    public CacheDemand Demand { get; set; } = new();

    /// <summary>The caches besides volumes and archives, by name.</summary>
    public ConcurrentDictionary<string, ShrinkCache> Others { get; } = new(StringComparer.Ordinal);
}
