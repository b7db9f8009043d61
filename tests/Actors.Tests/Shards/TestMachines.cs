using Akka.Actor;
using Akka.Configuration;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Two machines of one node in one process: the first one leads, the second one runs its odd shards while it
/// is there. They speak over loopback as real ones do, without TLS.</summary>
sealed class TestMachines : IShardPlacement, IAsyncDisposable
{
    readonly List<CancellationTokenSource> _moving = [];
    readonly TestNode _node;
    readonly ActorSystem _first;
    readonly IActorRef _seats;
    ActorSystem _second;
    ActorSystem _hall;
    int _given;

    public TestMachines(TestNode node)
    {
        _node = node;
        _first = Machine(static (_, line) => line.Tell(new CloseLine()));
        _hall = NodeSystem.Create("hall", node.Stores);
        ShardCodecs.Register(_hall);
        _seats = _hall.ActorOf(RemoteShardSupervisor.Props(new ShardSettings
        {
            Signer = node.Signer,
            Blobs = node.Blobs,
            Shelves = node.Shelves is null ? null : new LsmFolder(node.Shelves + "-second"),
            MemtableBytes = 64 << 10,
            Leases = node.Leases,
            Net = ActorRefs.Nobody,
            Members = [node.Signer.PublicKey],
        }), "shards");
        _second = Machine((wanted, line) => _seats.Tell(new TakeSeat(wanted.Shard, line)));
    }

    /// <summary>Shards that the second machine was given so far.</summary>
    public int Given => Volatile.Read(ref _given);

    /// <summary>The chain level that the second machine knows.</summary>
    public int Level => LevelStatus.Of(_hall).Chain;

    /// <summary>Whether the second machine is asked.</summary>
    public bool IsSpread { get; set; } = true;

    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        var moving = new CancellationTokenSource();
        lock (_moving)
            _moving.Add(moving);
        if (IsSpread && shard.Number % 2 == 1 && await AskAsync(shard, moving) is { } far)
            return far;
        return await _node.Leases.Acquire(shard, cancel) with { Moving = moving.Token };
    }

    public ValueTask<bool> Renew() => new(true);

    public async ValueTask Release(Lease lease)
    {
        if (lease is FarLease far) far.Line.Tell(new CloseLine());
        else await _node.Leases.Release(lease);
    }

    /// <summary>Has all shards look for a place anew.</summary>
    public void Move()
    {
        CancellationTokenSource[] all;
        lock (_moving)
        {
            all = [.. _moving];
            _moving.Clear();
        }
        foreach (var one in all)
            one.Cancel();
    }

    /// <summary>The second machine was so slow to begin that the first one has given up. Then it ends in order.
    /// </summary>
    public async Task SeatLateAndLeaveAsync(uint shard)
    {
        var line = _second.ActorOf(Props.Empty);
        await line.GracefulStop(Deadlines.Shards);
        _seats.Tell(new TakeSeat(shard, line));
        await _seats.Ask<ShardsHandedOff>(new HandOffShards(), Deadlines.Shards);
    }

    /// <summary>The second machine is gone without a word; what it had in memory is lost.</summary>
    public async Task KillAsync()
    {
        IsSpread = false;
        await _hall.Terminate();
        await _second.Terminate();
    }

    public async ValueTask DisposeAsync()
    {
        await _first.Terminate();
        await _hall.Terminate();
        await _second.Terminate();
    }

    static ActorSystem Machine(Action<ShardWanted, IActorRef> take)
    {
        var machine = new Machine { Name = "m", Host = "127.0.0.1", Port = 0 };
        var system = ActorSystem.Create(MachineSystem.Name, ConfigurationFactory.ParseString(
            "akka.remote.dot-netty.tcp.enable-ssl = off").WithFallback(MachineSystem.SettingsOf(machine, "127.0.0.1")));
        system.ActorOf(NodeProps.Of(() => new ShardChannelListener(take)), ShardChannelListener.Name);
        return system;
    }

    async Task<FarLease?> AskAsync(ShardId shard, CancellationTokenSource moving)
    {
        var taken = new TaskCompletionSource<FarLease?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var lost = new CancellationTokenSource();
        IActorRef line = ActorRefs.Nobody;
        _first.ActorSelection($"/user/{ShardChannelListener.Name}").Tell(new OpenLine(
            ((ExtendedActorSystem)_second).Provider.DefaultAddress,
            new ShardWanted((uint)shard.Number, 1, RemoteShardSupervisor.Words), new LineEvents
            {
                Begun = one => line = one,
                Taken = epoch => taken.TrySetResult(
                    new FarLease(shard, epoch, "m2", lost.Token) { Line = line, Moving = moving.Token }),
                Ended = () =>
                {
                    taken.TrySetResult(null);
                    lost.Cancel();
                },
            }));
        var lease = await taken.Task;
        if (lease is not null)
            Interlocked.Increment(ref _given);
        return lease;
    }
}
