using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Machines;

namespace QuilActors.Actors.Machines;

/// <summary>Shard allocation through Cluster Sharding: a region on a machine with the <see cref="Role"/>, otherwise a
/// proxy. A shard's home is the machine that it is allocated to. Starts on first use. Thread-safe.</summary>
/// <param name="system">See <see cref="MachineSystem"/>.</param>
sealed class ShardAllocation(ActorSystem system)
{
    /// <summary>The cluster role of machines that run shards: workers with access to the node's database.</summary>
    public const string Role = "shards";

    readonly Lock _gate = new();
    readonly Dictionary<uint, string> _last = [];
    Task<IActorRef>? _region;
    volatile bool _isLeaving;

    /// <summary>The last start error, so that it is logged only once.</summary>
    string? _fault;

    /// <summary>Starts the region unless it is running. Call this periodically, because a start may fail.</summary>
    public void Begin() => Background.OfNode(system).Run(
        async () => await ((Task)RegionAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing));

    /// <summary>The last result of <see cref="FindAsync"/>.</summary>
    public string? Last(uint shard)
    {
        lock (_gate)
            return _last.GetValueOrDefault(ShardSpread.GroupOf(shard));
    }

    /// <returns>The machine's address, or null on timeout: the shard is being handed off, or its home or the
    /// coordinator is on a failed machine that has not been removed yet.</returns>
    public async Task<string?> FindAsync(uint shard, TimeSpan patience)
    {
        // A region does not stop while it has buffered messages.
        if (_isLeaving)
            return null;
        var asking = AskAsync(shard, patience);
        await ((Task)asking.WaitAsync(patience)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? await asking : null;
    }

    /// <summary>Finds the homes of many shards. The local region caches them and then needs no coordinator for
    /// them.</summary>
    /// <returns>By <see cref="ShardSpread.GroupOf"/>.</returns>
    public async Task<IReadOnlyDictionary<uint, string?>> FindAllAsync(IEnumerable<uint> shards, TimeSpan patience)
        => (await Task.WhenAll(shards.DistinctBy(ShardSpread.GroupOf)
            .Select(async shard => (ShardSpread.GroupOf(shard), await FindAsync(shard, patience))))).ToDictionary();

    /// <summary>Asks the home of a shard, which was found at <paramref name="machine"/>, to run it.</summary>
    public void Open(Machine machine, ShardWanted wanted, LineEvents events)
        => system.ActorSelection($"/user/{ShardChannelListener.Name}")
            .Tell(new OpenLine(MachineSystem.AddressOf(system, machine), wanted, events));

    /// <summary>Hands this machine's shards off to others, waiting up to the timeout.</summary>
    public async Task LeaveAsync(TimeSpan patience)
    {
        if (Leave() is { } region)
        {
            await ((Task)(await region).GracefulStop(patience, GracefulShutdown.Instance))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Stops the region if <see cref="LeaveAsync"/> did not, so that the cluster does not wait for
    /// it.</summary>
    public async Task EndAsync()
    {
        if (Leave() is { } region)
            (await region).Tell(PoisonPill.Instance);
    }

    /// <returns>The region, if there is one.</returns>
    Task<IActorRef>? Leave()
    {
        _isLeaving = true;
        lock (_gate)
            return _region is { IsCompletedSuccessfully: true } && !system.WhenTerminated.IsCompleted ? _region : null;
    }

    async Task<string> AskAsync(uint shard, TimeSpan patience)
    {
        // Akka.NET's own Ask: the answer comes from another machine, which needs a path for it.
        var found = await Futures.Ask<HomeFound>(await RegionAsync(), new FindAllocation(shard), patience);
        lock (_gate)
            return _last[ShardSpread.GroupOf(shard)] = found.Address;
    }

    Task<IActorRef> RegionAsync()
    {
        lock (_gate)
            return _region is null or { IsFaulted: true } or { IsCanceled: true } ? _region = StartAsync() : _region;
    }

    async Task<IActorRef> StartAsync()
    {
        var cluster = Cluster.Get(system);
        var self = Machine.AddressOf(cluster.SelfAddress.Host ?? "", cluster.SelfAddress.Port ?? 0);
        try
        {
            return await ClusterSharding.Get(system).StartAsync("hypergraph",
                entity => HomeAt(self, uint.Parse(entity, CultureInfo.InvariantCulture)),
                ClusterShardingSettings.Create(system), new ShardEntity.ShardIdExtractor(),
                new EvenAllocationStrategy(cluster),
                new ShardEntity.HandOff());
        }
        catch (Exception fault) when (!_isLeaving && !system.WhenTerminated.IsCompleted && fault.Message != _fault)
        {
            system.Log.Warning("cannot start Cluster Sharding; this machine gets no shards until a retry succeeds: {0}",
                _fault = fault.Message);
            throw;
        }

        static Props HomeAt(string machine, uint shard) => NodeProps.Of(() => new ShardEntity(machine, shard));
    }
}
