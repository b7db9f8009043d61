using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Sequences of faults that the network must survive. They depend on the state of the run, so they are not
/// scheduled in advance: the next one starts when all members are active and none is a learner.</summary>
sealed class Incidents(Cluster cluster)
{
    public const string Crashed = "node-crashed", Partitioned = "network-partitioned", Wiped = "disk-wiped",
        Restored = "disk-restored", StaleQuorum = "stale-nodes-started-first", Damaged = "block-damaged",
        ClockAhead = "clock-ahead", ClockBehind = "clock-behind", Joined = "member-joined", Paused = "member-paused",
        Left = "member-left", PowerLost = "power-lost", Forwarded = "read-forwarded",
        LeaseRaised = "write-lease-raised", LeaderMoved = "leader-moved",
        BlocksFellBack = "blocks-fell-back";

    /// <summary>A network with fewer members gets a new one before the next incident.</summary>
    const int MembersMin = 3;

    /// <summary>More than the syncs of an upload at all members.</summary>
    const int SyncsMax = 8;

    readonly World _world = cluster.World;
    readonly SimRandom _random = cluster.World.Stream("incidents");
    readonly IncidentSchedule<Incidents> _schedule = new(cluster, cluster.World.Stream("incidents"));
    readonly Dictionary<SimNode, DiskBackup> _backups = [];
    readonly Dictionary<SimNode, TimeSpan> _diskLostAt = [];
    readonly HashSet<SimNode> _wiped = [];
    readonly SortedDictionary<Bytes32, SimNode> _damaged = [];

    /// <summary>What the operator does before a new node can join.</summary>
    public Func<SimNode, Task> Admit { get; set; } = static _ => Task.CompletedTask;

    public bool WasWiped(SimNode node) => _wiped.Contains(node);

    public TimeSpan DiskLostAt(SimNode node) => _diskLostAt.GetValueOrDefault(node);

    public void Add(WorkloadSettings settings, Func<Incidents, Task> run)
    {
        if (_schedule.IsEmpty)
            cluster.Spawn(RunAsync);
        _schedule.Add(settings, run);
    }

    public async Task CrashAsync()
    {
        var count = _random.Chance(0.5) ? 1 : 1 + _random.Below(cluster.Nodes.Count);
        var nodes = _random.Shuffle(cluster.Nodes)[..count];
        await DuringWriteAsync(nodes[0]);
        Kill(nodes);
        foreach (var node in _random.Shuffle(nodes))
        {
            await WaitAsync(0, 8);
            Start(node);
        }
    }

    /// <summary>Cuts the power of all members, or of some, during or just after one of the syncs of a write.</summary>
    public async Task LosePowerAsync()
    {
        var nodes = _random.Shuffle(cluster.Nodes);
        var (reached, left) = (new TaskCompletionSource(), _random.Below(SyncsMax));
        cluster.OnWrite = _ => Array.ForEach(nodes, node => node.Disk.OnSync = latency =>
        {
            if (left-- == 0)
                _world.After(latency * _random.Pick([0.5, 1.01]), reached.SetResult);
        });
        await Task.WhenAny(reached.Task, cluster.SleepAsync(10));
        cluster.OnWrite = null;
        Array.ForEach(nodes, static node => node.Disk.OnSync = null);
        var victims = _random.Chance(0.5) ? nodes : nodes[..(1 + _random.Below(nodes.Length))];
        Record(PowerLost, $"cut the power of {Names(victims)}");
        Array.ForEach(victims, static node => node.Crash(CrashMode.LoseUnsynced));
        foreach (var node in victims)
        {
            await WaitAsync(0, 3);
            Start(node);
        }
    }

    public async Task PartitionAsync()
    {
        var nodes = _random.Shuffle(cluster.Nodes);
        await DuringWriteAsync(nodes[0]);
        var heal = _random.Below(5) switch
        {
            0 => Cut(nodes[..1], nodes[1..2]),
            1 => Cut(nodes[..1], nodes[1..], oneWay: true),
            2 => Freeze(nodes[0]),
            _ => Cut(nodes[..(nodes.Length / 2)], nodes[(nodes.Length / 2)..]),
        };
        await WaitAsync(4, 25);
        heal();
    }

    /// <summary>A member misses writes and catches up slowly, sometimes while another fault occurs.</summary>
    public async Task LagAsync()
    {
        var node = _random.Pick(cluster.Nodes);
        _world.On<ReadForwarded>((_, _) => _world.Hit(Forwarded));
        Kill(node);
        await WaitAsync(8, 15);
        SlowDown(node);
        Start(node);
        await WaitAsync(10, 20);
        if (_random.Chance(0.5))
            await PartitionAsync();
        node.Blobs.WriteDelay = TimeSpan.Zero;
    }

    /// <summary>The members are 50 ms apart, and the table's leader is 300 or 450 ms away, sometimes until after
    /// another fault.</summary>
    public async Task SpreadAsync()
    {
        var leader = _random.Pick(cluster.Nodes);
        _world.On<ToReplica>((node, sent) => leader = sent.Message is TableMessage.AppendEntries ? node : leader);
        await cluster.SleepAsync(2);
        var (far, farMs) = (leader, _random.Pick([300, 450]));
        _world.On<RaiseWriteLease>((_, _) => _world.Hit(LeaseRaised));
        _world.On<FromReplica>((_, heard) =>
        {
            if (heard.Message is TableMessage.TimeoutNow)
                _world.Hit(LeaderMoved);
        });
        cluster.RecordFault($"{far} is {farMs} ms away");
        var links = cluster.Nodes.SelectMany(from => cluster.Nodes.Except([from]).Select(to => (from, to))).ToList();
        foreach (var (from, to) in links)
        {
            var oneWay = TimeSpan.FromMilliseconds(from == far || to == far ? farMs : 50) / 2;
            _world.Net.Set(from, to, new Link { Latency = Latency.Exp(oneWay, oneWay * 1.1) });
        }
        await WaitAsync(35, 50);
        if (_random.Chance(0.5))
            await (_random.Chance(0.5) ? CrashAsync() : PartitionAsync());
        cluster.RecordFault("the links are short again");
        links.ForEach(link => _world.Net.Set(link.from, link.to, _world.Net.Default));
    }

    /// <summary>Records on block links are altered, repeated, cut short or lost, while the peer connections work.
    /// </summary>
    public async Task BreakBlockLinksAsync()
    {
        var (silent, intact) = (_random.Chance(0.3) ? _random.Pick(cluster.Nodes) : null, _world.Net.OnBlockRecord);
        _world.On<BlockLinkEnded>((_, ended) =>
        {
            if (ended.Link is { HasOpened: true, Fault: BlockLinkReader.Forged or BlockLink.Silent })
                _world.Hit(BlocksFellBack);
        });
        cluster.RecordFault(silent is null ? "block links damage records" : $"the block links of {silent} are silent");
        _world.Net.OnBlockRecord = (node, record) => node == silent ? []
            : record.Length > BlockHeader.SealedBytes && _random.Chance(0.3) ? Damage(record) : record;
        await WaitAsync(10, 20);
        if (_random.Chance(0.3))
            await CrashAsync();
        cluster.RecordFault("the block links work again");
        _world.Net.OnBlockRecord = intact;

        byte[] Damage(byte[] record)
        {
            var at = _random.Below(record.Length);
            return _random.Below(3) switch
            {
                0 => [.. record[..at], (byte)~record[at], .. record[(at + 1)..]],
                1 => [.. record, .. record],
                _ => record[..at],
            };
        }
    }

    public Task WipeAsync() => LoseDiskAsync(_random.Pick(cluster.Nodes), null);

    public async Task RestoreAsync()
    {
        var node = _random.Pick(cluster.Nodes);
        if (!_backups.ContainsKey(node) || _random.Chance(0.6))
        {
            if (_random.Chance(0.5))
                Kill(node);
            Backup(node);
            Start(node);
            await WaitAsync(2, 12);
        }
        await LoseDiskAsync(node, _backups[node]);
    }

    /// <summary>Each block is damaged on one node only, and only if every member has a good copy.</summary>
    public Task DamageAsync()
    {
        var node = _random.Pick(cluster.Nodes);
        var blocks = node.Blobs.Hashes.Where(hash => !_damaged.ContainsKey(hash) && _random.Chance(0.5)
            && cluster.Nodes.All(member => member.Blobs.IsIntact(hash))).ToList();
        foreach (var hash in blocks)
        {
            node.Blobs.Damage(hash, _random);
            _damaged[hash] = node;
        }
        if (blocks.Count > 0)
            Record(Damaged, $"damage {blocks.Count} blocks of {node}");
        return Task.CompletedTask;
    }

    /// <summary>A node restarts with some or all of its index files unreadable. No other incident makes it discard
    /// one: a backup has the indexes that match its journal, and a wiped disk has none.</summary>
    public async Task DamageIndexesAsync()
    {
        var node = _random.Pick(cluster.Nodes);
        await DuringWriteAsync(node);
        Kill(node);
        var files = _random.Shuffle(node.Indexes.List());
        foreach (var name in files.Where((_, at) => at == 0 || _random.Chance(0.5)))
        {
            cluster.RecordFault($"damage the index {name.Owner} {name.Number} of {node}");
            node.Indexes.Damage(name);
        }
        await WaitAsync(0, 5);
        Start(node);
    }

    public async Task WrongClockAsync()
    {
        var (node, days) = (_random.Pick(cluster.Nodes), _random.Pick([-400, -40, -2, 2, 40, 40, 400]));
        SetClock(node, days);
        _world.Hit(days > 0 ? ClockAhead : ClockBehind);
        await WaitAsync(5, 15);
        if (_random.Chance(0.5))
            await (_random.Chance(0.5) ? CrashAsync() : PartitionAsync());
        await WaitAsync(5, 15);
        SetClock(node, -days);
    }

    /// <summary>In half of the changes, a member that stays has missed writes and catches up slowly.</summary>
    public async Task ChangeMembersAsync()
    {
        var nodes = _random.Shuffle(cluster.Nodes);
        if (_random.Chance(0.5))
        {
            Kill(nodes[0]);
            await WaitAsync(15, 25);
            SlowDown(nodes[0]);
            Start(nodes[0]);
        }
        switch (_random.Below(4))
        {
            case 0:
                await JoinAsync();
                if (_random.Chance(0.5))
                    await LeaveAsync(nodes[1]);
                break;
            case 1:
                await PauseAsync(nodes[1..(2 + _random.Below(2))]);
                break;
            default:
                await LeaveAsync(nodes[1..(2 + _random.Below(2))]);
                break;
        }
    }

    async Task RunAsync()
    {
        while (!cluster.IsSetUp)
            await cluster.SleepAsync(1);
        await WaitAsync(3, 8);
        foreach (var node in cluster.Nodes)
            _backups[node] = node.Backup();
        while ((cluster.Incident = await _schedule.NextAsync()) is not null)
        {
            await (cluster.Nodes.Count < MembersMin ? JoinAsync() : _schedule.RunDueAsync(this));
            while ((cluster.Incident = await Convergence.HealthAsync(cluster)) is not null)
                await cluster.SleepAsync(1);
        }
    }

    async Task LoseDiskAsync(SimNode victim, DiskBackup? backup)
    {
        var others = _random.Shuffle(cluster.Nodes.Where(node => node != victim));
        var (stale, current) = (others[..(others.Length / 2)], others[(others.Length / 2)..]);
        var variant = _random.Below(4);
        if (variant == 0)
        {
            await DuringWriteAsync(victim);
            ReplaceDisk(victim, backup);
            await WaitAsync(0, 5);
            Start(victim);
            if (_random.Chance(0.5))
                await CrashAsync();
        }
        else
        {
            // A minority misses writes, and then meets only the node that has forgotten them.
            var rejoin = variant == 1 ? Cut(stale, [victim, .. current]) : TakeDown(stale);
            await WaitAsync(8, 15);
            ReplaceDisk(victim, backup);
            var heal = variant == 1 ? Cut(current, [victim, .. stale]) : TakeDown(current);
            rejoin();
            Start(victim);
            _world.Hit(StaleQuorum);
            await WaitAsync(8, 20);
            heal();
        }
        await WaitAsync(10, 15);
    }

    public async Task JoinAsync()
    {
        var node = _world.AddNode(_world.Nodes[0].Build);
        if (_random.Chance(0.3))
            SlowDown(node);
        await Admit(node);
        await ReachAsync(node, DesiredMembership.Member, MemberState.Active);
        Record(Joined, $"{node} has joined");
    }

    async Task PauseAsync(SimNode[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => ReachAsync(node, DesiredMembership.Away, MemberState.Paused)));
        Record(Paused, $"{Names(nodes)} paused");
        var end = _random.Chance(0.5) ? TakeDown(nodes) : Cut(nodes, [.. cluster.Nodes.Except(nodes)]);
        await WaitAsync(8, 20);
        end();
        await Task.WhenAll(nodes.Select(node => ReachAsync(node, DesiredMembership.Member, MemberState.Active)));
    }

    async Task LeaveAsync(params SimNode[] nodes)
    {
        // Damage that nobody has noticed must not leave the last good copy on a departing node. A read repairs it.
        foreach (var (hash, holder) in _damaged.Where(pair => !pair.Value.IsRemoved))
        {
            while (!holder.Blobs.IsIntact(hash) && cluster.Nodes.Any(node => node.Blobs.IsIntact(hash)))
            {
                cluster.Incident = $"{holder} repairs block {hash.ToShortString()}";
                await cluster.AskAsync(holder, actors => actors.Shards, new ReadBlob(hash));
                await cluster.SleepAsync(holder.Blobs.IsIntact(hash) ? 0 : 1);
            }
        }
        await Task.WhenAll(nodes.Select(async node =>
        {
            await ReachAsync(node, DesiredMembership.Out, MemberState.Left);
            Record(Left, $"{node} has left and is stopped for good");
            _world.Remove(node);
        }));
    }

    async Task ReachAsync(SimNode node, DesiredMembership aim, MemberState state)
    {
        cluster.RecordFault($"{node} asks to become {state}");
        while (await cluster.AskAsync(
            node, actors => actors.Consensus, new SetDesiredMembership(aim)) as MembershipStatus
            is var standing && (standing?.State != state || standing.WaitsFor is not null))
        {
            cluster.Incident = $"{node} is {standing?.State} at frame {standing?.Head}, asks to become {state}, "
                + $"and waits for: {standing?.WaitsFor}";
            await cluster.SleepAsync(1);
        }
    }

    /// <summary>Half of the time, waits up to five seconds for the node to start a write, and then a moment more.
    /// </summary>
    async Task DuringWriteAsync(SimNode node)
    {
        if (_random.Chance(0.5))
            return;
        var started = new TaskCompletionSource();
        cluster.OnWrite = writer =>
        {
            if (writer == node)
                started.TrySetResult();
        };
        await Task.WhenAny(started.Task, cluster.SleepAsync(5));
        await WaitAsync(0, 0.03);
    }

    Task WaitAsync(double minSeconds, double maxSeconds) => cluster.SleepAsync(
        _random.Uniform(TimeSpan.FromSeconds(minSeconds), TimeSpan.FromSeconds(maxSeconds)).TotalSeconds);

    void Kill(params SimNode[] nodes)
    {
        Record(Crashed, $"kill {Names(nodes)}");
        foreach (var node in nodes)
            node.Crash(_random.Chance(0.5) ? CrashMode.LoseUnsynced : CrashMode.KeepJournal);
    }

    void Start(SimNode node)
    {
        if (node.IsUp)
            return;
        cluster.RecordFault($"start {node}");
        node.Start();
    }

    public Action TakeDown(SimNode[] nodes)
    {
        Kill(nodes);
        return () => Array.ForEach(nodes, Start);
    }

    public Action Cut(SimNode[] from, SimNode[] to, bool oneWay = false)
    {
        var link = $"{Names(from)} {(oneWay ? ">" : "|")} {Names(to)}";
        Record(Partitioned, $"partition {link}");
        return _world.Net.Partition(from, to, oneWay) + (() => cluster.RecordFault($"heal {link}"));
    }

    Action Freeze(SimNode node)
    {
        cluster.RecordFault($"freeze {node}");
        node.Pause();
        return () =>
        {
            cluster.RecordFault($"thaw {node}");
            node.Resume();
        };
    }

    /// <summary>Makes copying a few blocks take as long as copying a large store.</summary>
    void SlowDown(SimNode node)
    {
        cluster.RecordFault($"{node} takes 4 s to store a block, for a minute");
        node.Blobs.WriteDelay = TimeSpan.FromSeconds(4);
        _world.After(TimeSpan.FromMinutes(1), () => node.Blobs.WriteDelay = TimeSpan.Zero);
    }

    void Backup(SimNode node)
    {
        cluster.RecordFault($"back up {node}, which is {node.State}");
        _backups[node] = node.Backup();
    }

    void ReplaceDisk(SimNode node, DiskBackup? backup)
    {
        if (backup is null)
        {
            Record(Wiped, $"kill {node} and wipe its disk");
            _wiped.Add(node);
        }
        else
        {
            Record(Restored, $"kill {node} and restore its backup of {backup.TakenAt}");
        }
        _diskLostAt[node] = _world.Now;
        node.ReplaceDisk(backup);
    }

    void SetClock(SimNode node, int days)
    {
        if (_random.Chance(0.4))
            Kill(node);
        cluster.RecordFault($"move the clock of {node} by {days} days");
        node.ClockState.Jump(days * TimeSpan.TicksPerDay);
        Start(node);
    }

    void Record(string hit, string description)
    {
        _world.Hit(hit);
        cluster.RecordFault(description);
    }

    static string Names(IEnumerable<SimNode> nodes) => string.Join(',', nodes);
}
