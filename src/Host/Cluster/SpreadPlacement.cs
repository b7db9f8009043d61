using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>Has the shards of a node run on all its machines. Who runs one is said by its lease in the database; this
/// one, at the machine that leads, only chooses whom to ask for it. See <see cref="ShardSpread"/>.</summary>
sealed class SpreadPlacement : IShardPlacement, IAsyncDisposable
{
    /// <summary>A machine has the lease by then, also one whose old holder froze.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A shard that no other machine has taken by then runs here, and moves later.</summary>
    static readonly TimeSpan OthersAskedFor = TimeSpan.FromSeconds(3);

    static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(5);

    /// <summary>A machine that refused or broke off is not asked for so long.</summary>
    static readonly TimeSpan AvoidedFor = TimeSpan.FromSeconds(30);

    /// <summary>Of so many shards one moves at a time: others wait for it.</summary>
    const int ShardsPerMove = 16;

    readonly Lock _gate = new();
    readonly IShardPlacement _own;
    readonly ClusterView _view;
    readonly Action<Machine, ShardWanted, LineEvents> _open;
    readonly long _epoch;
    readonly ShardPlacement _first;
    readonly Dictionary<int, Place> _places = [];
    readonly Dictionary<string, long> _avoided = [];
    readonly CancellationTokenSource _end = new();
    readonly Task _keeping;
    IReadOnlyList<string> _settled = [];

    /// <param name="own">The leases that this machine takes itself.</param>
    /// <param name="view">Who is there.</param>
    /// <param name="shards">Those of the genesis.</param>
    /// <param name="epoch">Of the node's lease.</param>
    /// <param name="open">Asks another machine.</param>
    public SpreadPlacement(
        IShardPlacement own, ClusterView view, ShardPlacement shards, long epoch,
        Action<Machine, ShardWanted, LineEvents> open)
    {
        (_own, _view, _epoch, _open, _first) = (own, view, epoch, open, shards);
        // Who led before and did not say that it ends was killed, or does not know yet that it leads no more.
        var now = view.Now;
        foreach (var one in now.Machines.Where(one => one.Machine.Epoch > 0 && one.Machine.Address != now.Self))
            Avoid(one.Machine.Address);
        _keeping = KeepAsync();
    }

    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        var begun = Environment.TickCount64;
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            // Requests wait meanwhile: slow machines are not waited for one after the other.
            var isLate = Environment.TickCount64 - begun > OthersAskedFor.TotalMilliseconds;
            var (machine, place) = Choose(shard.Number, isLate);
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

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _keeping;
        _end.Dispose();
    }

    async Task<FarLease?> AskAsync(Machine machine, ShardId shard, Place place, CancellationToken cancel)
    {
        var begun = new TaskCompletionSource<IActorRef>();
        var taken = new TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var lost = new CancellationTokenSource();
        _open(machine, new ShardWanted((uint)shard.Number, _epoch, ShardHall.Words), new LineEvents
        {
            Begun = begun.SetResult,
            Taken = epoch => taken.TrySetResult(epoch),
            Moves = () =>
            {
                Avoid(machine.Address);
                place.Moving.Cancel();
            },
            Ended = () =>
            {
                taken.TrySetResult(null);
                // It was not given back: the machine broke off.
                if (Leave(shard.Number, place))
                    Avoid(machine.Address);
                lost.Cancel();
            },
        });
        await Task.WhenAny(taken.Task, Task.Delay(Patience, cancel));
        taken.TrySetResult(null);
        if (await taken.Task is { } epoch)
        {
            return new FarLease(shard, epoch, machine.Name, lost.Token)
            { Line = await begun.Task, Moving = place.Moving.Token };
        }
        if (begun.Task.IsCompleted)
            (await begun.Task).Tell(new CloseLine());
        Avoid(machine.Address);
        Leave(shard.Number, place);
        return null;
    }

    /// <returns>Null for this machine.</returns>
    (Machine? Machine, Place Place) Choose(int shard, bool isLate)
    {
        var state = _view.Now;
        lock (_gate)
        {
            _places.Remove(shard);
            var shards = _first.Around((uint)shard);
            var chosen = isLate ? state.Self : ShardSpread.Plan(
                [.. PlacesOf(shards).Select(static one => one?.Machine)],
                Candidates(state))[shards.IndexOf((uint)shard)];
            var place = _places[shard] = new Place(chosen, new CancellationTokenSource());
            return (state.Machines.FirstOrDefault(one => one.Machine.Address == chosen && chosen != state.Self)
                ?.Machine, place);
        }
    }

    /// <summary>This one last: it has the rest of the node too.</summary>
    IReadOnlyList<string> Candidates(ClusterState state)
    {
        var now = Environment.TickCount64;
        return [.. state.Machines.Where(one => one.IsReachable && one.Machine.Roles.HasFlag(MachineRoles.Worker))
            .Select(static one => one.Machine.Address)
            .Where(address => address != state.Self && _avoided.GetValueOrDefault(address) <= now), state.Self];
    }

    Place?[] PlacesOf(ShardPlacement shards) => [.. shards.Numbers.Select(one => _places.GetValueOrDefault((int)one))];

    void Avoid(string machine)
    {
        lock (_gate)
            _avoided[machine] = Environment.TickCount64 + (long)AvoidedFor.TotalMilliseconds;
    }

    /// <returns>False when it was left before.</returns>
    bool Leave(int shard, Place place)
    {
        lock (_gate)
            return ReferenceEquals(_places.GetValueOrDefault(shard), place) && _places.Remove(shard);
    }

    /// <summary>Moves shards when machines came, a few at a time.</summary>
    async Task KeepAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            await Task.WhenAny(Task.Delay(LookEvery, _end.Token));
            foreach (var place in Misplaced())
                await place.Moving.CancelAsync();
        }
    }

    IReadOnlyList<Place> Misplaced()
    {
        var state = _view.Now;
        lock (_gate)
        {
            var machines = Candidates(state);
            var isSettled = machines.SequenceEqual(_settled);
            _settled = machines;
            if (!isSettled || !state.IsMember || _places.Count == 0)
                return [];
            // Nor while they are split or merged, when there are two generations.
            var shards = _first.Around((uint)_places.Keys.First());
            Place[] places = [.. PlacesOf(shards).OfType<Place>()];
            if (places.Length != _places.Count || places.Length != shards.ShardCount)
                return [];
            return [.. ShardSpread.Plan([.. places.Select(static place => place.Machine)], machines).Zip(places)
                .Where(static one => one.First != one.Second.Machine).Select(static one => one.Second)
                .Take(1 + places.Length / ShardsPerMove)];
        }
    }

    /// <param name="Machine">Its address.</param>
    /// <param name="Moving">Cancelled when the shard shall move.</param>
    sealed record Place(string Machine, CancellationTokenSource Moving);
}
