using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Services;

/// <summary>The disk on which a member stores the histories of databases and volumes.</summary>
/// <param name="SpareBytes">What new data may still take.</param>
/// <param name="HeadroomBytes">The part of that which histories should leave to apps and uploads.</param>
/// <param name="TotalBytes">The size of the disk.</param>
sealed record MemberDisk(long SpareBytes, long HeadroomBytes, long TotalBytes)
{
    /// <summary>What caches on it will give up before a history expires early.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long CacheBytes { get; init; }

    /// <summary>The part of the headroom in which running apps may cache their busiest files. It costs no history.
    /// </summary>
    public long BusyCacheBytes => TotalBytes / 100;

    /// <summary>The spare space that a history wants, if its next snapshot has this size.</summary>
    public long WantedFor(long bytes) => Math.Max(HeadroomBytes, NeededFor(bytes));

    /// <summary>The spare space that snapshots of this size need. Small ones may take up to half of what is left of the
    /// headroom, since no log expires without them.</summary>
    public long NeededFor(long bytes) => bytes + Math.Min(bytes, HeadroomBytes);
}
