using System.Collections.Concurrent;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Ports;

/// <summary>What a node needs to be the primary of databases and volumes.</summary>
sealed record DatabasePorts(IDatabaseFiles Files)
{
    /// <summary>False only in drills, which must then find lost writes.</summary>
    public bool IsGated { get; init; } = true;

    /// <summary>Null on a node that keeps no volumes.</summary>
    public Lazy<IVolumeFiles>? Volumes { get; init; }

    /// <summary>Whether an earlier run of the node may have left copies of volumes.</summary>
    public bool HadVolumes { get; init; }

    /// <summary>True on an encrypted node, since they are in plain text.</summary>
    public bool DeletesVolumesAtStop { get; init; }

    /// <summary>The disk space that copies of volumes may still take.</summary>
    public Func<DiskUse, long> SpareBytes { get; init; } = static _ => long.MaxValue;

    /// <summary>Whether the disk has only its reserve left, so that the apps' data cannot grow.</summary>
    public bool IsAtReserve => SpareBytes(DiskUse.NewData) < DiskPolicy.ExhaustedBytes;

    /// <summary>The disk that stores the histories. Its total is 0 if it is not known.</summary>
    public Func<(long Free, long Total)> HistoryDisk { get; init; } = static () => default;

    /// <summary>False if copies and archives are on another disk than the histories.</summary>
    public Func<bool> SharesHistoryDisk { get; init; } = static () => true;

    public CachePorts Caches { get; } = new();

    /// <summary>Set for the upkeep of copies that no app reads, whose caches go first and entirely.</summary>
    public bool IsForIdleCopy { get; init; }

    public RecentOutput RecentOutput { get; } = new();

    public DiskFaults DiskFaults { get; init; } = new();

    /// <summary>The open sessions, by app name.</summary>
    public ConcurrentDictionary<string, IDatabaseSession> Sessions { get; } = new(StringComparer.Ordinal);

    /// <summary>How many sessions have failed.</summary>
    public ConcurrentDictionary<DatabaseFault, long> Failures { get; } = new();

    /// <summary>The warnings of the open sessions.</summary>
    public IEnumerable<string> Problems => Sessions.OrderBy(static one => one.Key, StringComparer.Ordinal)
        .Select(static one => one.Value.Status.Problem is { } problem ? $"{one.Key}: {problem}" : null)
        .OfType<string>();

    /// <summary>The more of <see cref="DiskPolicy.ExcessCache"/> and <see cref="CacheDemand.ExcessOf"/>.</summary>
    /// <param name="countsDirty">Whether the dirty content may turn out to be extents.</param>
    public long ExcessCache(ExtentUsage usage, bool countsDirty)
    {
        var (cached, dirty) = (usage.CachedBytes, countsDirty ? usage.DirtyBytes : 0);
        if (cached + dirty <= 0)
            return 0;
        var disk = HistoryDisk();
        return Math.Max(DiskPolicy.ExcessCache(cached + dirty, SpareBytes(DiskUse.NewData), disk.Total),
            Caches.Demand.ExcessOf(cached, dirty, !IsForIdleCopy, DiskPolicy.SpareBytes(DiskUse.NewData, disk)));
    }

    /// <returns>Why this node declines apps with a volume, with the remedy; null if it takes them.</returns>
    public async Task<string?> FindVolumeProblemAsync(CancellationToken cancel)
    {
        var problem = Volumes is null ? "this node keeps no volumes" : await Volumes.Value.FindProblemAsync(cancel);
        return problem is null ? null : $"{IVolumeFiles.Unsupported}: {problem}";
    }
}
