using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Puts the app of a <see cref="DatabaseWorkload"/> on a pool of three hosts, and strikes them. One fault of
/// hosts follows another, but they overlap with the members' incidents.</summary>
sealed class HostFaults
{
    public const string Crashed = "host-crashed", Frozen = "host-frozen", Partitioned = "host-partitioned",
        Dropped = "host-connections-dropped", Wiped = "host-wiped", Stopped = "host-stopped",
        Replaced = "host-replaced", Moved = "app-changed-pool";

    const int Count = 3;

    readonly Cluster _cluster;
    readonly SimHosts _hosts;
    readonly DatabaseWorkload _workload;
    readonly SimRandom _random;
    readonly IncidentSchedule<HostFaults> _schedule;
    bool _isStriking;

    public HostFaults(Cluster cluster, SimHosts hosts, DatabaseWorkload workload)
    {
        (_cluster, _hosts, _workload, _random) = (cluster, hosts, workload, cluster.World.Stream("host-faults"));
        _schedule = new(cluster, _random);
        workload.Pool = SimHosts.Pool;
        cluster.SetUp("hosts", async _ => (await hosts.AddAsync(Count)).Length == Count);
        cluster.Audits.Insert(0, () => Task.FromResult(Unsettled()));
        cluster.Spawn(RunAsync);
    }

    public static IReadOnlyList<(string Kind, Func<HostFaults, Task> Fault)> Kinds { get; } =
    [
        ("host-crashes", static faults => faults.CrashAsync()),
        ("host-freezes", static faults => faults.FreezeAsync()),
        ("host-partitions", static faults => faults.PartitionAsync()),
        ("host-drops", static faults => faults.DropAsync()),
        ("host-wipes", static faults => faults.WipeAsync()),
        ("host-stops", static faults => faults.StopAsync()),
        ("host-replacements", static faults => faults.ReplaceAsync()),
        ("pool-moves", static faults => faults.MoveAsync()),
    ];

    public static IReadOnlyList<string> Hits { get; }
        = [Crashed, Frozen, Partitioned, Dropped, Wiped, Stopped, Replaced, Moved];

    World World => _cluster.World;

    /// <summary>Mostly the primary.</summary>
    SimHost Victim => _random.Chance(0.75) && _hosts.PrimaryOf(_workload.PrimaryCommand) is { } primary ? primary
        : _random.Pick(_hosts.All);

    public void Add(WorkloadSettings settings, Func<HostFaults, Task> fault) => _schedule.Add(settings, fault);

    async Task RunAsync()
    {
        while (!_cluster.IsSetUp)
            await _cluster.SleepAsync(1);
        while (await _schedule.NextAsync() is not null)
        {
            _isStriking = true;
            await _schedule.RunDueAsync(this);
            _isStriking = false;
        }
    }

    /// <summary>Every host must end up connected to exactly the members that are left.</summary>
    string? Unsettled() => _isStriking ? "a fault of the hosts has not ended" : (
        from host in _hosts.All
        let status = host.Runtime?.Status
        where status is not { Problem: null } || status.Members.Count(one => one.IsConnected) != _cluster.Nodes.Count
        select $"{host} has {status?.Problem ?? string.Join(", ", status?.Members ?? [])}").FirstOrDefault();

    /// <summary>Shorter and longer than the silence after which a host is lost, and than the minute of a pause.
    /// </summary>
    Task OutlastAsync() => _cluster.SleepAsync(_random.Pick([2, 7, 12, 20, 20, 70]));

    async Task CrashAsync()
    {
        SimHost[] victims = _random.Chance(0.8) ? [Victim] : [.. _hosts.All];
        Record(Crashed, $"kill {string.Join<SimHost>(',', victims)}");
        Array.ForEach(victims, static host => host.Node.Crash(CrashMode.LoseUnsynced));
        await _cluster.SleepAsync(_random.Pick([1, 7, 20]));
        Array.ForEach(victims, Start);
    }

    async Task FreezeAsync()
    {
        var host = Victim;
        Record(Frozen, $"freeze {host}");
        host.Node.Pause();
        await OutlastAsync();
        _cluster.Note($"thaw {host}");
        host.Node.Resume();
    }

    /// <summary>From some or all members, and sometimes in one direction.</summary>
    async Task PartitionAsync()
    {
        var (host, isOneWay) = (Victim, _random.Chance(0.25));
        var members = _random.Shuffle(_cluster.Nodes);
        members = _random.Chance(0.6) ? members : members[..(1 + _random.Below(members.Length))];
        Record(Partitioned, $"cut {host} off from {string.Join<SimNode>(',', members)}{(isOneWay ? ", one way" : "")}");
        var heal = _random.Chance(0.5) ? World.Net.Partition([host.Node], members, isOneWay)
            : World.Net.Partition(members, [host.Node], isOneWay);
        await OutlastAsync();
        _cluster.Note($"heal {host}");
        heal();
    }

    Task DropAsync()
    {
        var host = Victim;
        Record(Dropped, $"drop the connections of {host} silently");
        host.DropConnections();
        return _cluster.SleepAsync(10);
    }

    async Task WipeAsync()
    {
        var host = Victim;
        Record(Wiped, $"kill {host} and wipe its disk");
        host.Node.ReplaceDisk(null);
        await _cluster.SleepAsync(_random.Pick([1, 15]));
        Start(host);
    }

    async Task StopAsync()
    {
        var host = Victim;
        Record(Stopped, $"stop {host}");
        await host.StopAsync();
        await _cluster.SleepAsync(_random.Below(10));
        Start(host);
    }

    /// <summary>The host is removed while it runs, and is destroyed only after its successor has joined.</summary>
    async Task ReplaceAsync()
    {
        var host = Victim;
        Record(Replaced, $"remove {host}, and add another");
        await _hosts.RemoveAsync(host);
        await _hosts.AddAsync(1);
        await _cluster.SleepAsync(5);
        World.Remove(host.Node);
    }

    /// <summary>To the members, and back.</summary>
    async Task MoveAsync()
    {
        foreach (var pool in (string[])[PoolNames.Members, SimHosts.Pool])
        {
            _cluster.Note($"move {DatabaseWorkload.App} to {pool}");
            var move = ProcessCalls.Move(DatabaseWorkload.App, _workload.Pool = pool);
            if (await ProcessWorkload.RollOutAsync(_cluster, _cluster.Pick(_random), move) is { Error: null })
                World.Hit(Moved);
            await _cluster.SleepAsync(3);
        }
    }

    void Start(SimHost host)
    {
        _cluster.Note($"start {host}");
        host.Node.Start();
    }

    void Record(string hit, string description)
    {
        World.Hit(hit);
        _cluster.Note(description);
    }
}
