using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>The lifecycle state of a simulated node.</summary>
public enum SimNodeState
{
    /// <summary>Its process runs.</summary>
    Up,

    /// <summary>Its process is frozen.</summary>
    Paused,

    /// <summary>Its process ends gracefully.</summary>
    Stopping,

    /// <summary>It has no process.</summary>
    Down,

    /// <summary>It has no process and nothing on its disk.</summary>
    Wiped,
}

/// <summary>A copy of a node's disk. It can be restored any number of times, on any node.</summary>
sealed record DiskBackup(TimeSpan TakenAt, Action<SimNode> Restore);

/// <summary>A simulated node: a disk, clock and address that persist, and a process that can crash and
/// restart.</summary>
public sealed class SimNode
{
    const int KeyBytes = 32;

    readonly World _world;
    readonly SimDatabase? _database;
    MemoryPlacement _leases;
    int _lives;

    internal SimNode(
        World world, int index, string name, Action<SimNodeContext> build, SimDatabase? database = null)
    {
        (_world, Index, Name, Build, _database) = (world, index, name, build, database);
        var own = world.Stream($"node:{index}/clock");
        var (offset, drift) = (world.Options.ClockOffsetMax.Ticks, world.Options.ClockDriftMax);
        ClockState = new NodeClock(
            (long)own.Below((ulong)(2 * offset + 1)) - offset, own.Below(2 * drift + 1) - drift);
        Disk = new SimDisk(world, this);
        Journal = new SimJournal(world, this);
        _leases = NewLeases();
        Snapshots = new SimSnapshots(Disk, Journal);
        Blobs = new SimBlobStore(Disk, _database is null ? Journal : null);
        Shelves = new SimLsmStore(world, Disk);
        Indexes = new SimIndexFolder(world, Disk);
        States = new RecoveredStates(world, this);
        Key = KeyOf(world, index);
    }

    /// <summary>Counts from 0.</summary>
    public int Index { get; }

    /// <summary>n1 has index 0.</summary>
    public string Name { get; }

    /// <summary>What it is doing.</summary>
    public SimNodeState State { get; private set; } = SimNodeState.Down;

    /// <summary>Its process runs and is not frozen.</summary>
    public bool IsUp => State == SimNodeState.Up;

    /// <summary>The actor system of its process; null while there is none.</summary>
    public ActorSystem? System => Process?.System;

    /// <summary>32 secret bytes of its own.</summary>
    public ReadOnlyMemory<byte> Key { get; }

    /// <summary>A handle that the build callback exposes to tests; cleared when the process ends.</summary>
    public object? View { get; set; }

    /// <summary>Its raw disk.</summary>
    public SimDisk Disk { get; }

    /// <summary>Its events.</summary>
    internal SimJournal Journal { get; }

    /// <summary>Its snapshots.</summary>
    internal SimSnapshots Snapshots { get; }

    /// <summary>Its blobs.</summary>
    internal SimBlobStore Blobs { get; }

    /// <summary>Whether it was removed permanently.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>How often its disk was wiped or restored from a backup.</summary>
    public int Wipes { get; private set; }

    /// <summary>How often its process was started.</summary>
    public int Starts => _lives;

    /// <summary>Starts its actors.</summary>
    internal Action<SimNodeContext> Build { get; }

    /// <summary>It does not follow the chain under test: a holder, or a node of another network.</summary>
    internal bool IsHolder { get; set; }

    /// <summary>While set, not even the end of the faults starts it.</summary>
    internal bool StaysDown { get; set; }

    /// <summary>Set for a node of another network. It sees the node's messages in place of the world's checks, which
    /// assume one chain.</summary>
    internal Action<object>? ForeignObserver { get; set; }

    internal SimLsmStore Shelves { get; }

    internal SimIndexFolder Indexes { get; }

    internal SimStateMarker StateMarker => field ??= new SimStateMarker(this);

    internal NodeClock ClockState { get; }

    internal RecoveredStates States { get; }

    internal SimProcess? Process { get; private set; }

    /// <inheritdoc />
    public override string ToString() => Name;

    /// <summary>The key of a node, which need not exist yet.</summary>
    internal static byte[] KeyOf(World world, int index)
        => new SimRandom(world.Seed, $"node:{index}/key").Bytes(KeyBytes);

    internal void Start()
    {
        if (Process is not null || IsRemoved || StaysDown)
            return;
        var process = new SimProcess(_world, this, _lives++);
        Process = process;
        State = SimNodeState.Up;
        process.System = VirtualSystems.Start(process, Name,
            new EventStoresSetup(_database?.JournalFor() ?? Journal, _database?.Snapshots ?? Snapshots)
            {
                Recovered = _world.Options.BuiltIn ? States.OnRecovered : null,
            },
            new NodeSystemSetup
            {
                Random = process.Random,
                Faults = _world.FaultPoints,
                Observer = _world.Options.Observes ? process : null,
                MeasuresTimes = false,
            }, _world.Options.TurnMessages, () => process.OnEnded?.Invoke());
        process.System.LogTo(new Sink(_world, this));
        VirtualSystems.Within(process, () => Build(new SimNodeContext(_world, this, process)));
    }

    /// <summary>Whether an event was acknowledged as durable. Not tracked, so always true, with a shared
    /// database.</summary>
    internal bool HasStored(string id, long number)
        => _database is not null || Journal.AcknowledgedNow(id) >= number;

    /// <summary>Creates the shard placement for one process.</summary>
    internal IShardPlacement LeasesFor(SimProcess process)
        => process.Leases = new WatchedLeases(_database is null ? _leases : new SimPlacement(_database, process));

    internal void Crash(CrashMode mode)
    {
        if (Process is not null)
            PowerOff(mode);
    }

    /// <summary>Takes a point-in-time copy of the disk, whether or not the node is running.</summary>
    internal DiskBackup Backup()
        => new(_world.Now,
            Journal.Backup() + Snapshots.Backup() + Blobs.Backup() + Shelves.Backup() + Indexes.Backup());

    /// <summary>How often the disk was wiped or restored.</summary>
    internal int DisksReplaced { get; private set; }

    /// <summary>Kills the process, if there is one, and replaces the disk.</summary>
    /// <param name="backup">Null for an empty disk.</param>
    internal void ReplaceDisk(DiskBackup? backup)
    {
        DisksReplaced++;
        PowerOff(CrashMode.WipeDisk);
        if (backup is null)
            return;
        backup.Restore(this);
        State = SimNodeState.Down;
    }

    void PowerOff(CrashMode mode)
    {
        End(mode == CrashMode.WipeDisk ? SimNodeState.Wiped : SimNodeState.Down);
        if (mode == CrashMode.WipeDisk)
        {
            Wipes++;
            States.Forget();
            _leases = NewLeases();
        }
        Disk.Crash(mode);
        Journal.Crash(mode);
        Blobs.Crash(mode);
        Shelves.Crash(mode);
        Indexes.Crash(mode);
    }

    internal void Remove()
    {
        Crash(CrashMode.WipeDisk);
        IsRemoved = true;
    }

    internal void Stop(Action? then)
    {
        if (Process is not { System: { } system } process || State == SimNodeState.Stopping)
            return;
        process.Resume();
        State = SimNodeState.Stopping;
        process.OnEnded = () => _world.After(TimeSpan.Zero, () =>
        {
            if (!ReferenceEquals(Process, process))
                return;
            if (_world.Options.BuiltIn && process.Leases?.Held.FirstOrDefault() is { } lease)
                _world.Break("leases-come-back", $"{Name} ended and kept shard {lease.Shard.Number}");
            End(SimNodeState.Down);
            then?.Invoke();
        });
        _ = system.Terminate();
    }

    internal void Pause()
    {
        if (State != SimNodeState.Up)
            return;
        State = SimNodeState.Paused;
        Process!.Pause();
    }

    internal void Resume()
    {
        if (State != SimNodeState.Paused)
            return;
        State = SimNodeState.Up;
        Process!.Resume();
    }

    internal void Discard()
    {
        if (Process is not null)
            End(SimNodeState.Down);
    }

    /// <summary>Leases live in the journal file, so a new journal restarts at epoch 1.</summary>
    MemoryPlacement NewLeases() => new(Journal.SetLease, Name);

    void End(SimNodeState state)
    {
        var process = Process;
        Process = null;
        View = null;
        State = state;
        process?.Die();
    }

    sealed class Sink(World world, SimNode node) : ILogSink
    {
        public void Write(LogEvent logEvent) => world.Log(node, logEvent);
    }
}
