using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Incidents that take all members back to an earlier state. They may lose the writes since a backup or
/// recovery point, and nothing else. The run continues with the members that the operator chooses.</summary>
sealed class AccountIncidents(Cluster cluster, HouseNetwork network, StorageOperator? storage)
{
    public const string OldBackups = "old-backups", RecentBackups = "recent-backups", SecondCopies = "second-copies";
    public const string Restorable = "recovery-points-restore";
    public const string AllRestored = "all-members-restored", OldKept = "old-data-kept",
        NewerFound = "newer-disks-returned", PhraseUsed = "account-restored", TwoCopies = "two-copies-ran",
        ListWasProof = "fenced-by-piece-list";

    /// <summary>The operator reacts only after a steward has had the time to delete pieces.</summary>
    const int UnattendedSeconds = DurabilityCatalog.DeleteAfterSeconds + 25;

    const int RestoreAttemptsMax = 4;

    /// <summary>Covers the offset and drift of a member's clock.</summary>
    static readonly TimeSpan ClockError = TimeSpan.FromSeconds(0.5);

    readonly World _world = cluster.World;
    readonly SimRandom _random = cluster.World.Stream("account-incidents");

    /// <summary>The choices that the status of stale members offers.</summary>
    enum Remedy
    {
        Phrase,
        KeepOld,
        NewerDisks,
    }

    StorageOperator Storage => storage!;

    public async Task RestoreAllAsync()
    {
        if (storage is not null)
        {
            await storage.ExclusivelyAsync(OldBackups, RestoreBesideHoldersAsync);
            return;
        }
        var backup = Backup();
        await cluster.SleepAsync(5 + _random.Below(15));
        await StartFromAsync(backup, () => RollBack(backup));
        _world.Hit(AllRestored);
        await AwaitMembersAsync();
        await cluster.RereadAsync();
    }

    /// <summary>Restores a backup that may know the newest recovery point, so that only the holders' piece lists show
    /// its age. The operator keeps it.</summary>
    public Task RestoreRecentAsync() => Storage.ExclusivelyAsync(RecentBackups, async () =>
    {
        await Storage.MakeRecoveryPointAsync();
        var backup = Backup();
        await cluster.SleepAsync(5 + _random.Below(15));
        var cutOff = CutOffFromHolders();
        Storage.Ledger.IsSuspended = true;
        await StartFromAsync(backup, () => RollBack(backup));
        await cluster.SleepAsync(cutOff + UnattendedSeconds);
        if (FenceStatus.Of(cluster.Nodes[0].System!).Fence is { } fence)
        {
            if (fence.Cause == FenceCause.PieceList)
                _world.Hit(ListWasProof);
            await new StaleCopy(cluster, cluster.Nodes).CheckStoppedAsync();
            cluster.RecordFault("give up the newer data");
            await Storage.MakeRecoveryPointAsync(force: true);
        }
        await SettleAsync();
    });

    /// <summary>Restores the account from its phrase while the old members run and have clients.</summary>
    public Task RunSecondCopyAsync() => Storage.ExclusivelyAsync(SecondCopies, async () =>
    {
        var (nodes, point) = (cluster.Nodes, await Storage.MakeRecoveryPointAsync());
        await cluster.SleepAsync(_random.Below(15));
        var cutOff = CutOffFromHolders();
        await RestoreFromPhraseAsync(point, TimeSpan.MaxValue);
        var copy = new StaleCopy(cluster, nodes);
        await copy.UseAsync(cutOff + UnattendedSeconds);
        await copy.CheckStoppedAsync();
        _world.Hit(TwoCopies);
        Remove(nodes);
        await SettleAsync();
    });

    async Task RestoreBesideHoldersAsync()
    {
        await Storage.MakeRecoveryPointAsync();
        await cluster.SleepAsync(_random.Below(10));
        var (nodes, old) = (cluster.Nodes, Backup());
        await cluster.SleepAsync(10 + _random.Below(20));
        var point = await Storage.MakeRecoveryPointAsync();
        await cluster.SleepAsync(_random.Below(10));

        var remedy = _random.Pick([Remedy.Phrase, Remedy.Phrase, Remedy.KeepOld, Remedy.NewerDisks]);
        var (newer, copy, cutOff) = (Backup(), new StaleCopy(cluster, nodes), CutOffFromHolders());
        Storage.Ledger.IsSuspended = true;
        await StartFromAsync(old, remedy == Remedy.KeepOld ? () => RollBack(old) : () => copy.SetHidden(true));
        _world.Hit(AllRestored);
        var seconds = cutOff + UnattendedSeconds;
        await (remedy == Remedy.KeepOld ? cluster.SleepAsync(seconds) : copy.UseAsync(seconds));
        await copy.CheckStoppedAsync();

        switch (remedy)
        {
            case Remedy.KeepOld:
                cluster.RecordFault("give up the newer data");
                await Storage.MakeRecoveryPointAsync(force: true);
                _world.Hit(OldKept);
                break;
            case Remedy.NewerDisks:
                await StartFromAsync(newer, () => copy.SetHidden(false));
                _world.Hit(NewerFound);
                break;
            default:
                await RestoreFromPhraseAsync(point, newer.TakenAt);
                Remove(nodes);
                break;
        }
        await SettleAsync();
    }

    /// <param name="confirmed">The last recovery point that the operator made.</param>
    /// <param name="lostFrom">No later write can be in a recovery point.</param>
    async Task RestoreFromPhraseAsync((RecoveryPointView View, TimeSpan Start) confirmed, TimeSpan lostFrom)
    {
        var machine = new SimRestore(_world, network);
        cluster.RecordFault($"restore the account on {machine.Node}");
        var point = (await RepeatRestoreAsync(machine)).RecoveryPoint;
        await cluster.SleepAsync(0);
        cluster.Check(Restorable, machine.Node.Name, point.Number >= confirmed.View.Number ? null
            : $"it has restored recovery point {point.Number} instead of {confirmed.View.Number}");
        var claimed = TimeSpan.FromTicks(point.Time.Ticks - NodeClock.StartUtcTicks) - ClockError;
        cluster.RecordFault($"clients move to {machine.Node}, which has recovery point {point.Number} of {claimed}");
        new StaleCopy(cluster, cluster.Nodes).SetHidden(true);
        foreach (var node in cluster.Nodes)
            _world.SetInCore(node, false);
        network.Succeed(machine.Genesis!);
        cluster.RollBack(point.OmittedObjects == 0 && claimed > confirmed.Start ? claimed : confirmed.Start, lostFrom);
        machine.StartMember();
        _world.Hit(PhraseUsed);
    }

    async Task<RestoreReport> RepeatRestoreAsync(SimRestore machine)
    {
        for (var attempt = 1; ; attempt++)
        {
            var holder = RestoreRequest.HolderAt(_random.Pick(Storage.Holders).Addition.Address)!;
            try
            {
                return await machine.RunAsync(Storage.Market is { } market
                    ? new(network.ClusterKey, []) { Market = market.File } : new(network.ClusterKey, [holder]));
            }
            catch (RecoveryException e)
            {
                cluster.RecordFault($"the restore fails: {e.Message}; {e.Hint}");
                cluster.Check(Restorable, machine.Node.Name, attempt < RestoreAttemptsMax ? null : e.Message);
                await cluster.SleepAsync(5);
            }
        }
    }

    /// <summary>Reads everything back after pruning, so that a piece which is wrongly given up counts as a loss.
    /// </summary>
    async Task SettleAsync()
    {
        await AwaitMembersAsync();
        cluster.Incident = "the stripes are being repaired";
        await Storage.AwaitRepairsAsync();
        Storage.Ledger.IsSuspended = false;
        await cluster.RereadAsync();
    }

    async Task AwaitMembersAsync()
    {
        while (await Convergence.HealthAsync(cluster) is { } unmet)
        {
            cluster.Incident = unmet;
            await cluster.SleepAsync(1);
        }
    }

    /// <summary>Half of the time, the members cannot learn at once that they are stale.</summary>
    /// <returns>The seconds until they can.</returns>
    int CutOffFromHolders()
    {
        if (_random.Chance(0.5))
            return 0;
        var seconds = 10 + _random.Below(15);
        cluster.RecordFault($"cut the members off from the holders for {seconds} s");
        _world.After(TimeSpan.FromSeconds(seconds),
            _world.Net.Partition(cluster.Nodes, Storage.Holders.Select(holder => holder.Node)));
        return seconds;
    }

    NetworkBackup Backup()
    {
        cluster.RecordFault("back up all members");
        return new(_world.Now, network.Invariants.Finality.Highest,
            [.. cluster.Nodes.Select(node => (node, node.Backup()))]);
    }

    async Task StartFromAsync(NetworkBackup backup, Action whileDown)
    {
        cluster.RecordFault($"kill all members and restore their backups of {backup.TakenAt}");
        foreach (var (node, disk) in backup.Disks)
            node.ReplaceDisk(disk);
        whileDown();
        foreach (var (node, _) in _random.Shuffle(backup.Disks))
        {
            await cluster.SleepAsync(_random.Below(4));
            node.Start();
        }
    }

    void RollBack(NetworkBackup backup)
    {
        network.Rewind(backup.FinalFrame);
        cluster.RollBack(backup.TakenAt, backup.TakenAt);
    }

    void Remove(IReadOnlyList<SimNode> nodes)
    {
        cluster.RecordFault($"stop {string.Join(',', nodes)} for good");
        foreach (var node in nodes)
            _world.Remove(node);
    }

    sealed record NetworkBackup(TimeSpan TakenAt, ulong FinalFrame, (SimNode Node, DiskBackup Disk)[] Disks);
}
