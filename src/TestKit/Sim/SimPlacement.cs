using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;

namespace QuilActors.TestKit.Sim;

/// <summary>Leases in a <see cref="SimDatabase"/>, with the same rules as in PostgreSQL. A dead holder is replaced at
/// once; a frozen one is replaced after expiry and wakes up unaware.</summary>
sealed class SimPlacement : IShardPlacement
{
    readonly SimDatabase _database;
    readonly SimProcess _process;
    readonly HeldLeases _held = new();
    SimAlarm? _silence;

    public SimPlacement(SimDatabase database, SimProcess process)
    {
        (_database, _process) = (database, process);
        After(LeaseTimes.RenewEvery, OnTurn);
    }

    TimeSpan Clock => new(_process.MonoTicks);

    public async ValueTask<Lease> Acquire(ShardId shard, CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var begun = Clock;
            await _database.NetworkHop();
            var epoch = _database.TryTake(shard, _process, LeaseTimes.Length);
            await Back();
            if (epoch is { } taken)
            {
                var lease = _held.Add(shard, taken, _process.Node.Name, begun);
                WatchSilence();
                return lease;
            }
            await Wait(cancel);
        }
    }

    public async ValueTask<bool> Renew()
    {
        var begun = Clock;
        _held.Expire(begun);
        var held = _held.All;
        if (held.Count == 0)
            return true;
        await _database.NetworkHop();
        var prolonged = held.Where(lease => _database.TryProlong(lease, LeaseTimes.Length))
            .Select(lease => lease.Shard).ToHashSet();
        await Back();
        _held.Renewed(held, prolonged, begun);
        WatchSilence();
        return prolonged.Count == held.Count;
    }

    public async ValueTask Release(Lease lease)
    {
        if (!_held.Lose(lease))
            return;
        await _database.NetworkHop();
        _database.GiveBack(lease);
        await Back();
    }

    void OnTurn()
    {
        _ = Renew().AsTask();
        After(LeaseTimes.RenewEvery, OnTurn);
    }

    void OnSilence()
    {
        _silence = null;
        _held.Expire(Clock);
        WatchSilence();
    }

    void WatchSilence()
    {
        _silence?.Cancel();
        _silence = _held.LostAt is { } at ? After(at - Clock, OnSilence) : null;
    }

    SimAlarm After(TimeSpan span, Action ring) => _process.Arm((Clock + span).Ticks, ring);

    /// <summary>Waits for a reply. A frozen process gets it on waking; a dead one never does.</summary>
    async Task Back()
    {
        await _database.NetworkHop();
        await Awake();
    }

    Task Awake()
    {
        var awake = new TaskCompletionSource();
        if (!_process.IsDead)
            _process.WhenAwake(awake.SetResult);
        return awake.Task;
    }

    async Task Wait(CancellationToken cancel)
    {
        var heard = new TaskCompletionSource();
        _database.OnGivenBack(() => heard.TrySetResult());
        _database.World.After(LeaseTimes.RetryEvery, () => heard.TrySetResult());
        await using (cancel.Register(() => heard.TrySetResult()))
            await heard.Task;
        await Awake();
    }
}
