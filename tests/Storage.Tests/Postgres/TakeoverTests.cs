using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
[Trait("speed", "slow")]
public sealed class TakeoverTests(PostgresDatabase database)
{
    [PostgresFact]
    public async Task A_frozen_machine_that_was_replaced_wakes_up_and_cannot_write()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        await using var placement = await PostgresPlacement.Open(store, "other");
        using var child = ChildProcess.Start(NodeProcess.Verb, address);
        await child.ReadToAsync("stored 10 under 1");
        await child.FreezeAsync();
        var seen = await TakeOver(store, placement);
        await child.WakeAsync();
        await child.ReadToAsync("lease lost");
        child.Tell("write");
        Assert.Contains("another machine took over", await child.ReadToAsync("write Failed"), StringComparison.Ordinal);
        Assert.Equal(seen, await store.Journal.Highest(NodeProcess.Id));
        Assert.Equal([WriteResult.Stored], await store.Journal.Write([Rows.Write(NodeProcess.Id, Rows.Row(seen + 1))]));
    }

    [PostgresFact]
    public async Task A_killed_machine_is_replaced_before_its_lease_runs_out()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        await using var placement = await PostgresPlacement.Open(store, "other");
        using var child = ChildProcess.Start(NodeProcess.Verb, address);
        await child.ReadToAsync("stored 10 under 1");
        child.Kill();
        await child.EndAsync();
        // Only the end of its session can tell that it is gone.
        await PostgresDatabase.Execute(address, "UPDATE shard_lease SET expires = 9000000000000000");
        var seen = await TakeOver(store, placement);
        Assert.InRange(seen, 10, long.MaxValue);
        Assert.Equal(seen, (await Rows.All(store.Journal, NodeProcess.Id)).Count);
        Assert.Equal([WriteResult.Stored], await store.Journal.Write([Rows.Write(NodeProcess.Id, Rows.Row(seen + 1))]));
    }

    [PostgresFact]
    public async Task A_shard_beside_its_node_is_written_only_by_the_machine_that_has_its_lease()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        await using var one = await PostgresPlacement.Open(store, "one", standsBy: false);
        store.WriteFor(one);
        Assert.False(await IsWritten(store, 7, 1));
        var lease = await one.Acquire(new ShardId(7), default);
        Assert.True(await IsWritten(store, 7, 1));
        Assert.False(await IsWritten(store, 8, 1));

        await one.Release(lease);
        await using var next = await PostgresStore.Open(address);
        await using var other = await PostgresPlacement.Open(next, "other", standsBy: false);
        next.WriteFor(other);
        await other.Acquire(new ShardId(7), default);
        Assert.False(await IsWritten(store, 7, 2));
        Assert.True(await IsWritten(next, 7, 2));

        static async Task<bool> IsWritten(PostgresStore store, int shard, long number)
            => (await store.Journal.Write([Rows.Write($"hg/00ff/{shard}", Rows.Row(number))]))[0]
                == WriteResult.Stored;
    }

    /// <returns>The last event of the old machine.</returns>
    static async Task<long> TakeOver(PostgresStore store, PostgresPlacement placement)
    {
        var lease = await placement.Acquire(ShardId.Node, default);
        Assert.Equal(2, lease.Epoch);
        store.Database.WriteUnder(lease.Epoch);
        return await store.Journal.Highest(NodeProcess.Id);
    }
}
