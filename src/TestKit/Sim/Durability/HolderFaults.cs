using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Faults of holders, which overlap with the members' incidents. The next one starts when all stripes are
/// whole, so together they never take more pieces than the code allows.</summary>
sealed class HolderFaults(Cluster cluster, StorageOperator storage)
{
    public const string Crashed = "holder-crashed", Wiped = "holder-wiped", RolledBack = "holder-rolled-back",
        Damaged = "piece-damaged", Full = "holder-full", Drained = "holder-drained", LogLost = "holder-log-lost",
        Unmounted = "holder-unmounted";

    readonly SimRandom _random = cluster.World.Stream("holder-faults");
    readonly IncidentSchedule<HolderFaults> _schedule = new(cluster, cluster.World.Stream("holder-faults"));

    SimHolder[] Shuffled => _random.Shuffle(storage.Holders);

    public MarketFaults Market => storage.Market!;

    public void Add(WorkloadSettings settings, Func<HolderFaults, Task> fault)
    {
        if (_schedule.IsEmpty)
            cluster.Spawn(RunAsync);
        _schedule.Add(settings, fault);
    }

    /// <summary>Any number of holders go down, sometimes for long enough to count as lost.</summary>
    public async Task CrashAsync()
    {
        var victims = _random.Chance(0.5) ? Shuffled[..1] : Several();
        Record(Crashed, $"kill {string.Join<SimHolder>(',', victims)}");
        Array.ForEach(victims, holder => holder.Node.Crash(CrashMode.LoseUnsynced));
        await cluster.SleepAsync(_random.Pick([1, 5, 15, 40]));
        Array.ForEach(victims, Start);
    }

    public Task WipeAsync() => Task.WhenAll(Shuffled.Take(1 + _random.Below(storage.Code.Parity))
        .Select(async holder =>
        {
            Record(Wiped, $"kill {holder} and wipe its disk");
            holder.Node.ReplaceDisk(null);
            await cluster.SleepAsync(_random.Below(8));
            Start(holder);
        }));

    public async Task RollBackAsync()
    {
        var holder = Shuffled[0];
        var (backup, takenAt) = (holder.Disk.Copy(), cluster.World.Now);
        await cluster.SleepAsync(5 + _random.Below(15));
        Record(RolledBack, $"kill {holder} and restore its backup of {takenAt}");
        holder.Node.ReplaceDisk(null);
        holder.Disk = backup;
        Start(holder);
    }

    /// <summary>Any number of holders keep their pieces, but restart with an old deal log or none.</summary>
    public async Task LoseLogsAsync()
    {
        var victims = Several().Select(holder => (holder, _random.Chance(0.5) ? holder.Disk.Log.ToArray() : []))
            .ToList();
        await cluster.SleepAsync(5 + _random.Below(15));
        foreach (var (holder, log) in victims)
        {
            Record(LogLost, $"kill {holder} and give it an old deal log of {log.Length} records");
            holder.Node.Crash(CrashMode.LoseUnsynced);
            holder.Disk.ReplaceLog(log);
            Start(holder);
        }
        await cluster.SleepAsync(10);
    }

    /// <summary>Any number of holders start on an empty mount point, and later get their disks back. One may get a new
    /// disk instead.</summary>
    public async Task UnmountAsync()
    {
        var victims = Several();
        foreach (var holder in victims)
        {
            Record(Unmounted, $"kill {holder} and unmount its disk");
            holder.Node.Crash(CrashMode.LoseUnsynced);
            holder.Unmount();
            Start(holder);
        }
        await cluster.SleepAsync(_random.Pick([10, 20, 40]));
        foreach (var holder in victims)
        {
            var isReplaced = holder == victims[0] && storage.Code.Parity > 0 && _random.Chance(0.3);
            cluster.Note($"kill {holder} and {(isReplaced ? "accept a new disk" : "mount its disk")}");
            holder.Node.Crash(CrashMode.LoseUnsynced);
            if (isReplaced) holder.AcceptDisk();
            else holder.Mount();
            Start(holder);
        }
    }

    public Task DamageAsync()
    {
        var holder = Shuffled[0];
        var pieces = holder.Disk.Pieces.Where(_ => _random.Chance(0.5)).ToList();
        foreach (var (root, piece) in pieces)
        {
            if (_random.Chance(0.3))
                holder.Disk.Pieces.Remove(root);
            else
                holder.Disk.Pieces[root] = _random.Bytes(_random.Chance(0.7) ? piece.Length : 1);
        }
        if (pieces.Count > 0)
            Record(Damaged, $"damage {pieces.Count} pieces of {holder}");
        return Task.CompletedTask;
    }

    public async Task FillAsync()
    {
        var holder = Shuffled[0];
        var free = holder.Disk.FreeBytes;
        Record(Full, $"fill the disk of {holder}");
        holder.Disk.FreeBytes = 0;
        await cluster.SleepAsync(5 + _random.Below(15));
        cluster.Note($"free the disk of {holder}");
        holder.Disk.FreeBytes = free;
    }

    /// <summary>Destroys a holder as soon as the status allows it, and adds a new one.</summary>
    public async Task DrainAsync()
    {
        var holder = Shuffled[0];
        cluster.Note($"drain {holder}");
        await storage.CommandAsync(new DrainHolder(holder.Node.Name), status => status.Holders.Any(
            one => one.Key == holder.Identity.PublicKey && one.State == HolderCondition.Drained));
        Record(Drained, $"{holder} is drained and stopped for good");
        cluster.World.Remove(holder.Node);
        await storage.CommandAsync(storage.Network.StartHolder().Addition);
    }

    async Task RunAsync()
    {
        while (!storage.IsSetUp || storage.Network.Holders.All(holder => holder.Disk.Pieces.Count == 0))
            await cluster.SleepAsync(1);
        while (await _schedule.NextAsync() is { } kind)
        {
            await storage.ExclusivelyAsync(kind, async () =>
            {
                await _schedule.RunDueAsync(this);
                await storage.AwaitRepairsAsync();
            });
        }
    }

    SimHolder[] Several() => Shuffled[..(1 + _random.Below(storage.Holders.Length))];

    void Start(SimHolder holder)
    {
        cluster.Note($"start {holder}");
        holder.Node.Start();
    }

    void Record(string hit, string description)
    {
        cluster.World.Hit(hit);
        cluster.Note(description);
    }
}
