using Akka.Actor;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Tests.Journal;

public sealed class DeferredRowsTests : IAsyncLifetime, IDisposable
{
    readonly TemporaryFolder _folder = new();
    readonly SqliteStore _store;

    public DeferredRowsTests() => _store = SqliteStore.Open(_folder.File, pagesMax: 256);

    SqliteAppender Appender => _store.Database.Appender!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _store.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_commit_takes_the_rows_that_it_may_depend_on_and_lets_the_others_lag()
    {
        Defer("pulse", 1, mayLag: false);
        Defer("ledger", 1, mayLag: true);
        Assert.Equal("", Durable());
        await Append("frame", 1);
        Assert.Equal("pulse1,frame1", Durable());
        Defer("frame", 2, mayLag: false);
        await Append("ledger", 2);
        Assert.Equal("pulse1,frame1,ledger1,frame2,ledger2", Durable());
    }

    [Fact]
    public async Task A_stream_has_no_gap_if_only_some_of_its_rows_may_lag()
    {
        Defer("a", 1, mayLag: true);
        Defer("a", 2, mayLag: false);
        await Append("b", 1);
        Assert.Equal("a1,a2,b1", Durable());
    }

    [Fact]
    public async Task Reading_and_closing_store_all()
    {
        Defer("a", 1, mayLag: true);
        Assert.Equal(1, await _store.Journal.Highest("a"));
        Defer("a", 2, mayLag: true);
        Appender.Dispose();
        Assert.Equal("a1,a2", Durable());
    }

    [Fact]
    public async Task Rows_outlast_a_failed_commit()
    {
        Defer("a", 1, mayLag: false);
        await Assert.ThrowsAsync<SqliteException>(() => Appender.AppendAsync([("b", Rows.Row(1, new byte[1 << 20]))]));
        await Append("a", 2);
        Assert.Equal("a1,a2", Durable());
    }

    [Fact]
    public async Task On_a_full_disk_only_the_stream_with_waiting_rows_cannot_recover()
    {
        Assert.True(Appender.Deferred.TryAdd([("a", Rows.Row(1, new byte[1 << 20]))], mayLag: true));
        using var system = Counter.System(_store.Database);
        Assert.Contains("the disk is full", await Counter.Start(system, "a").Failure.WaitAsync(Counter.Patience));
        Assert.Equal(0, await Counter.Start(system, "b").Actor.Ask<long>("sum", Counter.Patience));
        await system.Terminate();
    }

    [Fact]
    public async Task An_actors_events_wait_until_a_snapshot_or_the_limit()
    {
        using var system = Counter.System(_store.Database);
        var actor = Counter.Start(system, "a").Actor;
        await actor.Ask<long>(new Counter.Derived(1), Counter.Patience);
        Assert.Equal("", Durable());
        await actor.Ask<long>("save", Counter.Patience);
        for (var i = 0; i < DeferredRows.RowsMax; i++)
            await actor.Ask<long>(new Counter.Derived(1), Counter.Patience);
        Assert.Equal("a1", Durable());
        await actor.Ask<long>(new Counter.Derived(1), Counter.Patience);
        Assert.Equal(DeferredRows.RowsMax + 2, Durable().Split(',').Length);
        await system.Terminate();
    }

    void Defer(string id, long number, bool mayLag)
        => Assert.True(Appender.Deferred.TryAdd([(id, Rows.Row(number))], mayLag));

    Task Append(string id, long number) => Appender.AppendAsync([(id, Rows.Row(number))]);

    /// <summary>What a crash would leave.</summary>
    string Durable()
    {
        using var other = new SqliteConnection($"Data Source={_folder.File};Pooling=False");
        other.Open();
        return SqliteSchema.Scalar(other,
            "SELECT group_concat(persistence_id || sequence_number ORDER BY ordering) FROM journal") as string ?? "";
    }
}
