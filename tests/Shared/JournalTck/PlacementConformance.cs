using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;

namespace QuilActors.Shared.JournalTck;

/// <summary>A fresh, empty journal and a holder of leases that stand in it.</summary>
/// <param name="Journal">What the leases guard.</param>
/// <param name="Placement">One holder.</param>
/// <param name="Close">Releases them.</param>
sealed record PlacementUnderTest(
    IJournal Journal, IShardPlacement Placement, Func<ValueTask> Close) : IAsyncDisposable
{
    /// <inheritdoc />
    public ValueTask DisposeAsync() => Close();
}

/// <summary>What every <see cref="IShardPlacement"/> must do. Inherit it in a test project.</summary>
public abstract class PlacementConformance
{
    static readonly ShardId _shard = new(7);

    /// <summary>Epochs grow from 1, and who had the shard before is told.</summary>
    [StoreFact]
    public async Task Each_taking_of_a_shard_has_the_next_epoch_and_ends_the_lease_before_it()
    {
        await using var store = await Open();
        var first = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.Equal((_shard, 1L), (first.Shard, first.Epoch));
        Assert.NotEqual("", first.Owner);
        Assert.False(first.Lost.IsCancellationRequested);
        var second = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.Equal(2, second.Epoch);
        Assert.True(first.Lost.IsCancellationRequested);
        Assert.False(second.Lost.IsCancellationRequested);
        Assert.Equal(1, (await Call(() => store.Placement.Acquire(ShardId.Node, default))).Epoch);
        Assert.False(second.Lost.IsCancellationRequested);
    }

    /// <summary>The journal knows the newest epoch as soon as the lease is there.</summary>
    [StoreFact]
    public async Task Only_the_newest_epoch_may_write()
    {
        await using var store = await Open();
        var old = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.Equal(WriteOutcome.Stored, await Write(store, old, 1));
        var next = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.Equal(WriteOutcome.Fenced, await Write(store, old, 2));
        Assert.Equal(WriteOutcome.Stored, await Write(store, next, 2));
    }

    /// <summary>A lease that was given back counts as lost; the epoch is not given again.</summary>
    [StoreFact]
    public async Task A_shard_that_was_given_back_is_free_under_the_next_epoch()
    {
        await using var store = await Open();
        var lease = await Call(() => store.Placement.Acquire(_shard, default));
        await Call(() => Done(store.Placement.Release(lease)));
        Assert.True(lease.Lost.IsCancellationRequested);
        var next = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.Equal(2, next.Epoch);
        await Call(() => Done(store.Placement.Release(lease)));
        Assert.False(next.Lost.IsCancellationRequested);
    }

    /// <summary>Renewing keeps what is held, also nothing.</summary>
    [StoreFact]
    public async Task A_renewed_lease_stays()
    {
        await using var store = await Open();
        Assert.True(await Call(store.Placement.Renew));
        var lease = await Call(() => store.Placement.Acquire(_shard, default));
        Assert.True(await Call(store.Placement.Renew));
        Assert.False(lease.Lost.IsCancellationRequested);
        Assert.Equal(WriteOutcome.Stored, await Write(store, lease, 1));
    }

    /// <summary>Who asks no more gets nothing.</summary>
    [StoreFact]
    public async Task A_cancelled_request_takes_nothing()
    {
        await using var store = await Open();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Call(() => store.Placement.Acquire(_shard, new CancellationToken(canceled: true))));
        Assert.Equal(1, (await Call(() => store.Placement.Acquire(_shard, default))).Epoch);
    }

    /// <summary>A fresh journal with one holder.</summary>
    private protected abstract ValueTask<PlacementUnderTest> Open();

    /// <summary>Begins a call. Stores in virtual time begin it inside their world.</summary>
    protected virtual Task<T> Begin<T>(Func<ValueTask<T>> call) => call().AsTask();

    /// <summary>Waits for the end of a call that was begun.</summary>
    protected virtual Task<T> End<T>(Task<T> begun) => begun;

    /// <summary>Begins a call and waits for its end.</summary>
    protected Task<T> Call<T>(Func<ValueTask<T>> call) => End(Begin(call));

    /// <summary>One event under a lease.</summary>
    private protected async Task<WriteOutcome> Write(PlacementUnderTest store, Lease lease, long number)
    {
        JournalRow[] rows = [new(number, 638_000_000_000_000_000, [1], 1001, "M", lease.Owner)];
        var results = await Call(() => store.Journal.Write(
            [new StoredWrite("sharded", rows, lease.Shard.Number, lease.Epoch)]));
        return Assert.Single(results).Outcome;
    }

    static async ValueTask<bool> Done(ValueTask task)
    {
        await task;
        return true;
    }
}

/// <summary>What a placement must do whose leases several processes share.</summary>
public abstract class SharedPlacementConformance : PlacementConformance
{
    static readonly ShardId _shard = new(7);

    /// <summary>Nobody takes what another holds; who waits gets it as soon as it is given back.</summary>
    [StoreFact]
    public async Task A_held_shard_is_waited_for_until_it_is_given_back()
    {
        await using var store = await Open();
        var other = await Join(store);
        var lease = await Call(() => store.Placement.Acquire(_shard, default));
        var waiting = Begin(() => other.Acquire(_shard, default));
        Assert.True(await Call(store.Placement.Renew));
        Assert.False(lease.Lost.IsCancellationRequested);
        Assert.Equal(WriteOutcome.Stored, await Write(store, lease, 1));
        Assert.False(waiting.IsCompleted);
        await Call(async () =>
        {
            await store.Placement.Release(lease);
            return true;
        });
        var taken = await End(waiting);
        Assert.Equal(2, taken.Epoch);
        Assert.NotEqual(lease.Owner, taken.Owner);
        Assert.Equal(WriteOutcome.Fenced, await Write(store, lease, 2));
        Assert.Equal(WriteOutcome.Stored, await Write(store, taken, 2));
    }

    /// <summary>Who waits can stop waiting, and leaves the shard to its holder.</summary>
    [StoreFact]
    public async Task Waiting_for_a_held_shard_can_be_cancelled()
    {
        await using var store = await Open();
        var other = await Join(store);
        var lease = await Call(() => store.Placement.Acquire(_shard, default));
        using var end = new CancellationTokenSource();
        var waiting = Begin(() => other.Acquire(_shard, end.Token));
        Assert.True(await Call(store.Placement.Renew));
        await Call(() => new ValueTask<bool>(Cancel(end)));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => End(waiting));
        Assert.Equal(WriteOutcome.Stored, await Write(store, lease, 1));
    }

    // Not on another thread, as the asynchronous form does it: a world has only one.
    static bool Cancel(CancellationTokenSource source)
    {
        source.Cancel();
        return true;
    }

    /// <summary>A second holder over the same journal; closed with it.</summary>
    private protected abstract ValueTask<IShardPlacement> Join(PlacementUnderTest store);
}
