using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Faults of holders, which overlap with the members' incidents. The next one starts when all stripes are
/// whole, so together they never take more pieces than the code allows.</summary>
sealed class HolderFaults(Cluster cluster, StorageOperator storage)
{
    public const string Crashed = "holder-crashed", Wiped = "holder-wiped", RolledBack = "holder-rolled-back",
        Damaged = "piece-damaged", Full = "holder-full", Drained = "holder-drained";

    readonly SimRandom _random = cluster.World.Stream("holder-faults");
    readonly IncidentSchedule<HolderFaults> _schedule = new(cluster, cluster.World.Stream("holder-faults"));

    SimHolder[] Shuffled => _random.Shuffle(storage.Network.Holders.Where(holder => !holder.Node.IsRemoved));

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
        var all = Shuffled;
        var victims = all[..(_random.Chance(0.5) ? 1 : 1 + _random.Below(all.Length))];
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
        while (storage.Activity is not null || storage.Network.Holders.All(holder => holder.Disk.Pieces.Count == 0))
            await cluster.SleepAsync(1);
        while ((storage.Activity = await _schedule.NextAsync()) is not null)
        {
            await _schedule.RunDueAsync(this);
            await storage.AwaitRepairsAsync();
            storage.Activity = null;
        }
    }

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
