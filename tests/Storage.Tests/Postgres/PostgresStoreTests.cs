using Akka.Actor;
using Npgsql;
using QuilActors.Protocols.Consensus;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresStoreTests(PostgresDatabase database)
{
    [PostgresFact]
    public async Task A_program_below_the_recorded_level_gets_no_lease()
    {
        await using var store = await PostgresStore.Open(await database.Fresh());
        await using var leases = await PostgresPlacement.Open(store, "m1");
        await store.Database.RequireLevel(ChainLevel.Highest);
        await store.Database.RequireLevel(ChainLevel.Highest);
        await leases.Acquire(new ShardId(1), default);
        await store.Database.RequireLevel(ChainLevel.Max);
        Assert.False(await leases.Renew());
        var refused = await Assert.ThrowsAsync<JournalFaultException>(
            () => leases.Acquire(new ShardId(2), default).AsTask());
        Assert.Contains("runs at level 255", refused.Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task Overlapping_deletions_of_one_stream_all_succeed()
    {
        await using var store = await PostgresStore.Open(await database.Fresh());
        using var system = Counter.System(store.Database);
        var actor = Counter.Start(system, "a").Actor;
        long[] numbers = [.. Enumerable.Range(1, 64).Select(static number => (long)number)];
        await actor.Ask<long>(numbers, Counter.Patience);

        foreach (var some in numbers.Chunk(4))
            Assert.Equal(some, await Task.WhenAll(some.Select(number => actor.Ask<long>(number, Counter.Patience))));

        Assert.Empty(await store.Journal.Replay("a", 1, long.MaxValue, 1).ToListAsync());
    }

    [PostgresFact]
    public async Task A_takeover_waits_for_the_open_transaction_of_the_old_owner()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        await using var next = await PostgresPlacement.Open(store, "new");
        await using (var holder = await PostgresPlacement.Open(store, "old"))
        {
            await holder.Acquire(new ShardId(7), default);
            Assert.Equal(2, (await holder.Acquire(new ShardId(7), default)).Epoch);
        }
        // The lease has ended and nobody renews it, but a transaction under it is open.
        await using var source = NpgsqlDataSource.Create(address);
        await using var old = await source.OpenConnectionAsync();
        await using var open = await old.BeginTransactionAsync();
        await using (var fence = new NpgsqlCommand("SELECT 1 FROM shard_lease WHERE shard_id = 7 FOR SHARE", old))
            Assert.Equal(1, await fence.ExecuteScalarAsync());
        await using (var insert = new NpgsqlCommand("""
            INSERT INTO journal(deleted, persistence_id, sequence_number, created, message) VALUES(false, 'a', 1, 1, '')
            """, old))
            await insert.ExecuteNonQueryAsync();
        var takeover = next.Acquire(new ShardId(7), default).AsTask();
        const string missed = """
            SELECT count(*) FROM pg_stat_activity WHERE state = 'idle' AND query LIKE 'INSERT INTO shard_lease%'
            """;
        while ((long)(await PostgresDatabase.Execute(address, missed))! == 0)
            Assert.False(takeover.IsCompleted, "the takeover did not wait");
        Assert.False(takeover.IsCompleted, "the takeover did not wait");
        await open.CommitAsync();
        Assert.Equal(3, (await takeover).Epoch);
        Assert.Equal(1, await store.Journal.Highest("a"));
        var late = await store.Journal.Write([Rows.Write("a", Rows.Row(2)) with { Shard = 7, Epoch = 2 }]);
        Assert.Equal(WriteOutcome.Fenced, late[0].Outcome);
    }

    [PostgresFact]
    public async Task A_number_that_another_process_took_is_fenced_and_its_neighbours_commit()
    {
        var address = await database.Fresh();
        await using var one = await PostgresStore.Open(address);
        await using var other = await PostgresStore.Open(address);
        await one.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        await other.Journal.Write([Rows.Write("a", Rows.Row(2))]);
        var results = await one.Journal.Write(
            [Rows.Write("b", Rows.Row(1)), Rows.Write("a", Rows.Row(2)), Rows.Write("c", Rows.Row(1))]);
        Assert.Equal([WriteOutcome.Stored, WriteOutcome.Fenced, WriteOutcome.Stored], results.Select(r => r.Outcome));
        Assert.Equal([WriteResult.Stored], await one.Journal.Write([Rows.Write("a", Rows.Row(3))]));
    }

    [PostgresFact]
    public async Task A_session_ended_by_the_server_fails_its_call_and_the_next_one_opens_another()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        await PostgresDatabase.Execute(address, """
            SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
            WHERE application_name = 'quil' AND pid <> pg_backend_pid()
            """);
        var failed = await store.Journal.Write([Rows.Write("a", Rows.Row(2))]);
        Assert.Equal(WriteOutcome.Failed, failed[0].Outcome);
        Assert.StartsWith("postgres ", failed[0].Error, StringComparison.Ordinal);
        Assert.Equal([WriteResult.Stored], await store.Journal.Write([Rows.Write("a", Rows.Row(2))]));
    }

    [PostgresFact]
    public async Task A_session_that_ended_is_not_taken_for_a_snapshot_that_cannot_be_read()
    {
        var address = await database.Fresh();
        await using var store = await PostgresStore.Open(address);
        var system = Counter.System(store.Database);
        var actor = Counter.Start(system, "sum").Actor;
        foreach (var message in (object[])[new long[] { 1, 2 }, "save", new long[] { 3 }, 2L])
            await actor.Ask(message, Counter.Patience);
        await actor.GracefulStop(Counter.Patience);
        await PostgresDatabase.Execute(address, """
            SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity
            WHERE application_name = 'quil' AND pid <> pg_backend_pid()
            """);
        var failure = await Counter.Start(system, "sum").Failure.WaitAsync(Counter.Patience);
        Assert.DoesNotContain("are deleted", failure, StringComparison.Ordinal);
        Assert.Equal(6L, await Counter.Start(system, "sum").Actor.Ask("sum", Counter.Patience));
        await system.Terminate();
    }

    [PostgresFact]
    public async Task The_store_tells_of_itself_what_the_one_in_memory_does()
    {
        await using var store = await database.Open();
        await CatalogTests.ExpectStreams(store.Journal);
        await CatalogTests.ExpectSnapshots(store.Snapshots);
    }

    [PostgresFact]
    public async Task The_columns_are_those_other_readers_expect()
    {
        var address = await database.Fresh();
        await using (var store = await PostgresStore.Open(address))
            await store.Journal.Write([Rows.Write("a", Rows.Row(7, [1, 2, 3], "t"))]);
        Assert.Equal("false|a|7|638000000000000007|010203|1001|M|w", await PostgresDatabase.Execute(address, """
            SELECT concat_ws('|', deleted::text, persistence_id, sequence_number, created, encode(message, 'hex'),
              identifier, manifest, writer_uuid) FROM journal
            """));
        Assert.Equal("1|t|a|7", await PostgresDatabase.Execute(
            address, "SELECT concat_ws('|', ordering_id, tag, persistence_id, sequence_nr) FROM tags"));
    }

    [PostgresFact]
    public async Task A_closed_store_answers_with_failures()
    {
        var store = await database.Open();
        await store.DisposeAsync();
        var results = await store.Journal.Write([Rows.Write("a", Rows.Row(1))]);
        Assert.Equal(WriteOutcome.Failed, results[0].Outcome);
        await Assert.ThrowsAsync<JournalFaultException>(async () => await store.Journal.Highest("a"));
    }

    [Fact]
    public async Task A_server_that_is_not_there_is_a_typed_fault()
    {
        var refused = await Assert.ThrowsAsync<JournalFaultException>(
            () => PostgresStore.Open("Host=/nonexistent;Username=nobody;Database=none"));
        Assert.StartsWith("postgres /nonexistent", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<JournalFaultException>(() => PostgresStore.Open("no connection string"));
    }
}
