using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests;

public sealed class SimPlacementTests : SharedPlacementConformance, IDisposable
{
    readonly World _world = World.Create(1);
    SimDatabase? _database;

    [Fact]
    public async Task A_holder_that_died_is_replaced_at_once_and_a_frozen_one_when_its_lease_ran_out()
    {
        await using var store = await Open();
        var first = await Call(() => store.Placement.Acquire(new ShardId(1), default));
        _world.At(_world.Now).Crash(_world.Nodes[0]);
        var begun = _world.Now;
        var second = await Join(store);
        Assert.Equal(2, (await Call(() => second.Acquire(new ShardId(1), default))).Epoch);
        Assert.InRange(_world.Now - begun, TimeSpan.Zero, TimeSpan.FromMilliseconds(10));
        Assert.False(first.Lost.IsCancellationRequested);

        _world.At(_world.Now).Pause(_world.Nodes[1]);
        begun = _world.Now;
        var third = await Join(store);
        Assert.Equal(3, (await Call(() => third.Acquire(new ShardId(1), default))).Epoch);
        Assert.InRange(_world.Now - begun, LeaseTimes.Length - TimeSpan.FromSeconds(0.1),
            LeaseTimes.Length + TimeSpan.FromSeconds(0.3));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "leases-come-back")]
    public void A_node_that_ends_gracefully_has_given_its_leases_back(bool givesBack, string? broken)
    {
        var node = _world.AddNode(context =>
        {
            var lease = context.Leases.Acquire(new ShardId(1), default).AsTask();
            if (givesBack)
                context.System.RegisterOnTermination(() => _ = context.Leases.Release(lease.Result).AsTask());
        });
        _world.At(_world.Now).Stop(node);
        var failure = Record.Exception(() => _world.Run(TimeSpan.FromMinutes(1)));
        Assert.Equal(broken, (failure as SimFailureException)?.Invariant);
    }

    [Fact]
    public async Task A_holder_keeps_its_shard_as_long_as_its_process_runs()
    {
        await using var store = await Open();
        var lease = await Call(() => store.Placement.Acquire(new ShardId(1), default));
        _world.Run(TimeSpan.FromMinutes(1));
        Assert.False(lease.Lost.IsCancellationRequested);
        Assert.Equal(WriteOutcome.Stored, await Write(store, lease, 1));
    }

    public void Dispose() => _world.Dispose();

    private protected override async ValueTask<PlacementUnderTest> Open()
    {
        _database = _world.AddDatabase();
        return new PlacementUnderTest(_database.Journal, await NewHolder(), () => ValueTask.CompletedTask);
    }

    private protected override ValueTask<IShardPlacement> Join(PlacementUnderTest store) => NewHolder();

    protected override Task<T> Begin<T>(Func<ValueTask<T>> call)
    {
        var result = new TaskCompletionSource<T>();
        _world.After(TimeSpan.Zero, () => _ = TakeAsync(call, result));
        return result.Task;
    }

    protected override Task<T> End<T>(Task<T> begun)
    {
        Assert.True(_world.RunUntil(() => begun.IsCompleted, TimeSpan.FromMinutes(1)));
        return begun;
    }

    ValueTask<IShardPlacement> NewHolder()
    {
        IShardPlacement? leases = null;
        _world.AddNode(context => leases = context.Leases, database: _database);
        return ValueTask.FromResult(leases!);
    }

    static async Task TakeAsync<T>(Func<ValueTask<T>> call, TaskCompletionSource<T> result)
    {
        try
        {
            result.SetResult(await call());
        }
        catch (OperationCanceledException e)
        {
            result.SetException(e);
        }
    }
}
