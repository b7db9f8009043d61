using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>Runs each shard on its home, the machine that Cluster Sharding allocates (<see cref="ShardAllocation"/>). A
/// failed machine's shards are reallocated only after it is removed, and run on the leader until then. Wherever a shard
/// runs, its database lease fences its writes.</summary>
sealed class SpreadPlacement : IShardPlacement, IAsyncDisposable
{
    /// <summary>Long enough for a machine to acquire a lease whose previous holder froze.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A shard that no other machine has taken by then runs here, and moves later.</summary>
    static readonly TimeSpan OthersAskedFor = TimeSpan.FromSeconds(3);

    static readonly TimeSpan HomeSoughtFor = TimeSpan.FromSeconds(2);

    /// <summary>Used when the last home has failed: the coordinator then answers immediately or after many
    /// seconds.</summary>
    static readonly TimeSpan NewHomeSoughtFor = TimeSpan.FromMilliseconds(200);

    static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    readonly Lock _gate = new();
    readonly IShardPlacement _own;
    readonly ClusterView _view;
    readonly Func<ShardAllocation> _homes;
    readonly long _epoch;
    readonly ShardPlacement _first;
    readonly Dictionary<int, Place> _places = [];
    readonly AvoidedMachines _avoided = new();
    readonly BackgroundWork _work = new();

    /// <param name="own">The leases that this machine takes itself.</param>
    /// <param name="view">The cluster state.</param>
    /// <param name="shards">The genesis placement.</param>
    /// <param name="epoch">The epoch of the node's lease.</param>
    /// <param name="homes">Returns the current instance, which changes when this machine rejoins.</param>
    public SpreadPlacement(
        IShardPlacement own, ClusterView view, ShardPlacement shards, long epoch, Func<ShardAllocation> homes)
    {
        (_own, _view, _epoch, _homes, _first) = (own, view, epoch, homes, shards);
        // A machine that still reports an epoch was killed, or does not know yet that it no longer leads.
        var now = view.Now;
        foreach (var one in now.Machines.Where(one => one.Machine.Epoch > 0 && one.Machine.Address != now.Self))
            Avoid(one.Machine);
        _work.Run(KeepAsync);
    }

    static TimeSpan Now => TimeSpan.FromMilliseconds(Environment.TickCount64);

    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        var begun = Environment.TickCount64;
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            // Requests are waiting, so do not try one slow machine after another.
            var isLate = Environment.TickCount64 - begun > OthersAskedFor.TotalMilliseconds;
            var machine = isLate ? null : await FarHomeAsync((uint)shard.Number).WaitAsync(cancel);
            var place = new Place(machine?.Address ?? _view.Now.Self, new CancellationTokenSource());
            lock (_gate)
            {
                cancel.ThrowIfCancellationRequested();
                _places[shard.Number] = place;
            }
            if (machine is null)
            {
                try
                {
                    var lease = await _own.Acquire(shard, cancel);
                    lease.Lost.Register(() => Leave(shard.Number, place));
                    return lease with { Moving = place.Moving.Token };
                }
                catch
                {
                    Leave(shard.Number, place);
                    throw;
                }
            }
            if (await AskAsync(machine, shard, place, cancel) is { } far)
                return far;
        }
    }

    public ValueTask<bool> Renew() => _own.Renew();

    public async ValueTask Release(Lease lease)
    {
        if (lease is FarLease far)
        {
            lock (_gate)
                _places.Remove(lease.Shard.Number);
            far.Line.Tell(new CloseLine());
        }
        else
            await _own.Release(lease);
    }

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    async Task<FarLease?> AskAsync(Machine machine, ShardId shard, Place place, CancellationToken cancel)
    {
        var begun = new TaskCompletionSource<IActorRef>();
        var taken = new TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var lost = new CancellationTokenSource();
        _homes().Open(machine, new ShardWanted((uint)shard.Number, _epoch, RemoteShardSupervisor.Words), new LineEvents
        {
            Begun = begun.SetResult,
            Taken = epoch => taken.TrySetResult(epoch),
            Moves = place.Moving.Cancel,
            Ended = () =>
            {
                // If the shard was not released, the machine disconnected.
                if (Leave(shard.Number, place))
                    Avoid(machine);
                taken.TrySetResult(null);
                lost.Cancel();
            },
        });
        await Task.WhenAny(taken.Task, Task.Delay(Patience, cancel));
        taken.TrySetResult(null);
        if (await taken.Task is { } epoch)
        {
            lock (_gate)
                _avoided.OnTaken(machine);
            return new FarLease(shard, epoch, machine.Name, lost.Token)
            { Line = await begun.Task, Moving = place.Moving.Token };
        }
        _work.Run(() => CloseAsync(begun.Task));
        if (Leave(shard.Number, place) && !cancel.IsCancellationRequested)
            Avoid(machine);
        return null;

        // Also closes a channel that has not started yet; otherwise the other machine would keep the lease.
        static async Task CloseAsync(Task<IActorRef> line) => (await line).Tell(new CloseLine());
    }

    /// <returns>Null if the shard should run here, because this is its home or its home is unavailable.</returns>
    async Task<Machine?> FarHomeAsync(uint shard)
    {
        var (state, homes) = (_view.Now, _homes());
        if (!state.Workers.Any())
            return null;
        var isLost = homes.Last(shard) is { } last && last != state.Self && Usable(last) is null;
        return Usable(await homes.FindAsync(shard, isLost ? NewHomeSoughtFor : HomeSoughtFor));
    }

    /// <summary>The worker at this address, unless it is unreachable or in backoff.</summary>
    Machine? Usable(string? address)
    {
        var machine = _view.Now.Workers.FirstOrDefault(one => one.Address == address);
        lock (_gate)
            return machine is null || _avoided.Has(machine, Now) ? null : machine;
    }

    void Avoid(Machine machine)
    {
        lock (_gate)
            _avoided.OnFailed(machine, Now);
    }

    /// <returns>False if the placement was already removed.</returns>
    bool Leave(int shard, Place place)
    {
        lock (_gate)
            return ReferenceEquals(_places.GetValueOrDefault(shard), place) && _places.Remove(shard);
    }

    /// <summary>Moves displaced shards to their homes, a few at a time.</summary>
    async Task KeepAsync()
    {
        while (!_work.IsStopped)
        {
            await Task.WhenAny(Task.Delay(LookEvery, _work.Stopping));
            var places = Running();
            var finding = _homes().FindAllAsync(places.Keys, HomeSoughtFor);
            await ((Task)finding.WaitAsync(_work.Stopping)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_work.IsStopped)
                return;
            var homes = await finding;
            foreach (var (_, place) in places.Where(one => IsAway(one.Value, homes[ShardSpread.GroupOf(one.Key)]))
                .Take(ShardSpread.MovesAtOnce(places.Count)))
                await place.Moving.CancelAsync();
        }
    }

    bool IsAway(Place place, string? home)
        => home != place.Machine && (home == _view.Now.Self || Usable(home) is not null);

    /// <summary>The shards that may move: none during another move or during resharding.</summary>
    Dictionary<uint, Place> Running()
    {
        var isMember = _view.Now.IsMember;
        lock (_gate)
        {
            if (!isMember || _places.Count == 0 || _places.Values.Any(static one => one.Moving.IsCancellationRequested))
                return [];
            var shards = _first.Around((uint)_places.Keys.First());
            return _places.Count == shards.ShardCount && _places.Keys.All(one => shards.Has((uint)one))
                ? _places.ToDictionary(static one => (uint)one.Key, static one => one.Value)
                : [];
        }
    }

    /// <param name="Machine">Its address.</param>
    /// <param name="Moving">Cancelled when the shard shall move.</param>
    sealed record Place(string Machine, CancellationTokenSource Moving);
}
