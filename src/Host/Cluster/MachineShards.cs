using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Cluster;

/// <summary>Runs shards on this machine while another one leads. Its actor system starts with the first
/// shard.</summary>
/// <param name="settings">The node's settings.</param>
/// <param name="self">Reports the running shards.</param>
/// <param name="blobs">The disks of all machines.</param>
/// <param name="log">This machine's log.</param>
sealed class MachineShards(NodeSettings settings, MachineSelf self, IBlobStore blobs, NodeLog log) : IAsyncDisposable
{
    /// <summary>How long shutdown waits for other machines to take over the shards.</summary>
    static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(15);

    readonly Lock _gate = new();
    readonly Stack<Func<ValueTask>> _ends = new();
    readonly BackgroundWork _work = new() { OnFault = fault => log.Info($"cannot run a shard: {fault.Message}") };
    Task<IActorRef>? _supervisor;
    long _epoch;
    bool _isLeaving;

    /// <summary>Runs the requested shard, or refuses by closing the channel.</summary>
    public void Take(ShardWanted wanted, IActorRef line)
    {
        Task<IActorRef>? hall = null;
        lock (_gate)
        {
            if (!_isLeaving && wanted.Words == RemoteShardSupervisor.Words && wanted.Epoch >= _epoch)
            {
                Follow(wanted.Epoch);
                if (_supervisor is null or { IsFaulted: true })
                    _supervisor = StartAsync();
                hall = _supervisor;
            }
        }
        if (hall is null)
            line.Tell(new CloseLine());
        else
            _work.Run(() => RunShardAsync(hall, wanted.Shard, line));
    }

    /// <summary>Stops the previous leader's shards when the epoch increases.</summary>
    public void Tell(ClusterState state)
    {
        if (state.Leader is not { } leader)
            return;
        lock (_gate)
            Follow(leader.Epoch);
    }

    public async ValueTask DisposeAsync()
    {
        Task<IActorRef>? starting;
        lock (_gate)
            (_isLeaving, starting) = (true, _supervisor);
        if (starting is null)
            return;
        try
        {
            var hall = await starting;
            await hall.Ask<ShardsHandedOff>(new HandOffShards(), LeaveMax);
        }
        catch (Exception e) when (e is AskTimeoutException or SetupException or JournalFaultException)
        {
            // The leases end with this process.
        }
        await _work.DisposeAsync();
        await EndAsync();
    }

    /// <summary>The caller holds the lock.</summary>
    void Follow(long epoch)
    {
        if (epoch <= _epoch)
            return;
        _epoch = epoch;
        if (_supervisor is { IsCompletedSuccessfully: true } hall)
            _work.Run(() => ClearAsync(hall));
    }

    static async Task ClearAsync(Task<IActorRef> hall) => (await hall).Tell(new StopRemoteShards());

    async Task RunShardAsync(Task<IActorRef> starting, uint shard, IActorRef line)
    {
        try
        {
            var hall = await starting;
            hall.Tell(new TakeSeat(shard, line));
        }
        catch (Exception e) when (e is SetupException or JournalFaultException)
        {
            log.Info($"this machine cannot run shards: {e.Message}");
            line.Tell(new CloseLine());
        }
    }

    async Task<IActorRef> StartAsync()
    {
        await Task.Yield();
        await EndAsync();
        var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
        var genesis = GenesisSetup.Read(settings.Node.GenesisFile);
        var store = await StoreSetup.OpenToReadAsync(settings.Journal.Postgres, identity);
        _ends.Push(store.DisposeAsync);
        var leases = await PostgresPlacement.Open(store, self.Now().Name, standsBy: false);
        _ends.Push(leases.DisposeAsync);
        store.WriteFor(leases);
        await StorageEncryption.FollowAsync(store.Database, identity.Seed, settings);
        var storageKey = StorageEncryption.PrepareIndexes(store.Database, settings.Node.Data);
        var system = NodeSystem.Create("quil", new EventStoresSetup(store.Database), null, SystemSettings.Of(settings));
        _ends.Push(() => NodeTasks.StopAsync(system, log.Info));
        _ends.Push(async () => await system.Terminate());
        system.LogTo(new MachineLog(log));
        NodeSupervisor.RegisterCodecs(system);
        var shards = ShardSettings.Of(identity, genesis, blobs, new ReportedLeases(leases, self));
        return system.ActorOf(RemoteShardSupervisor.Props(shards with
        {
            Shelves = LsmFolder.In(settings.Node.Data, storageKey),
            Indexes = DataFolder.OpenIndexes(settings.Node.Data, storageKey),
        }), "shards");
    }

    async Task EndAsync()
    {
        while (_ends.TryPop(out var end))
            await end();
    }
}

/// <summary>Adds each acquired shard lease to this machine's status report.</summary>
sealed class ReportedLeases(IShardPlacement leases, MachineSelf self) : IShardPlacement
{
    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        var lease = await leases.Acquire(shard, cancel);
        self.Runs(lease);
        return lease;
    }

    public ValueTask<bool> Renew() => leases.Renew();

    public ValueTask Release(Lease lease) => leases.Release(lease);
}
