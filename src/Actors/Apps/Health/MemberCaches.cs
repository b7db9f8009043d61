using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Measures the disk of this member's histories with all caches on it, and makes those give way to the
/// histories. Copies of volumes follow its <see cref="CachePorts.Demand"/> by themselves. Thread-safe.</summary>
sealed class MemberCaches(ActorSystem system, NodePorts node, LocalApps apps)
{
    readonly AppPorts _ports = node.Apps!;
    readonly Lock _gate = new();
    readonly CacheLedger _ledger = new();

    /// <summary>Null until they have been measured.</summary>
    volatile CachePart[]? _others;

    /// <summary>Whether a history could expire for lack of this disk's space.</summary>
    public bool AreWatched => _ports.Directory.All().Any(HasHistory) && FindDisk() is not null;

    /// <returns>Null if the disk is unknown, or if holders store the blocks.</returns>
    public MemberDisk? Measure()
    {
        if (_ports.Databases is not { } ports)
            return null;
        lock (_gate)
        {
            var disk = FindDisk();
            if (disk is null || !ports.SharesHistoryDisk() || !_ports.Directory.All().Any(HasHistory))
            {
                ports.Caches.Demand = new();
                return disk;
            }
            var others = _others ?? [new("others", CacheKind.Unknown, CachePart.UnmeasuredBytes)];
            (ports.Caches.Demand, var bytes) = _ledger.Measure(disk, _ports.DataBytes.Values.DefaultIfEmpty().Max(),
                others.Concat(PartsOfVolumes(ports)), system.Scheduler.MonotonicClock);
            return disk with { CacheBytes = bytes };
        }
    }

    /// <summary>Asks the caches besides the volumes for what is lacking, one after the other. That can take long, so
    /// the first call only measures them.</summary>
    public async Task ShrinkAsync()
    {
        var (caches, parts) = (_ports.Databases!.Caches, new List<CachePart>());
        var others = caches.Others.OrderBy(static one => one.Key, StringComparer.Ordinal);
        foreach (var (name, shrink) in others.Prepend(new("archives", ShrinkArchivesAsync)))
        {
            var lack = _others is not null && Measure() is { } disk ? caches.Demand.LackAt(disk.SpareBytes) : 0;
            parts.Add(new(name, CacheKind.Idle, await TryShrinkAsync(shrink, lack)));
        }
        _others = [.. parts];
    }

    static bool HasHistory(DeployedApp app) => app.Manifest.Process is { IsStateful: true };

    /// <summary>A cache that fails has nothing to give, and must not keep the others from giving.</summary>
    static async Task<long> TryShrinkAsync(ShrinkCache shrink, long bytes)
    {
        try
        {
            return await shrink(bytes);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or Refusal)
        {
            return 0;
        }
    }

    /// <summary>A standby would unpack its live version again at once.</summary>
    Task<long> ShrinkArchivesAsync(long bytes)
    {
        var needed =
            from app in _ports.Directory.All()
            where app.Plan is { } plan && plan.Members().Concat(plan.Standby is { } one ? [one.Member] : [])
                .Contains(node.Identity.PublicKey)
            from archive in app.Manifest.Process?.AllArchives() ?? []
            select archive.Sha256;
        return _ports.Processes?.Value.Sandbox.ShrinkArchivesAsync(bytes, [.. needed]) ?? Task.FromResult(0L);
    }

    IEnumerable<CachePart> PartsOfVolumes(DatabasePorts ports) =>
        from app in apps.All
        where app.Volume.IsOpen || (ports.Volumes is { IsValueCreated: true } files && files.Value.HasCopy(app.Serial))
        from part in app.Volume.CacheParts(isBusy: ports.Sessions.ContainsKey(app.Name))
        select part;

    /// <summary>With holders, blocks only pass through this disk, and uploads wait for striping.</summary>
    MemberDisk? FindDisk()
        => node.Feed.Storage.Code is not null || _ports.Databases?.HistoryDisk() is not { Total: > 0 } disk ? null
            : new(DiskPolicy.SpareBytes(DiskUse.NewData, disk),
                DiskPolicy.HeadroomOf(_ports.FootprintBytes, disk.Total), disk.Total);
}
