using Akka.Persistence;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Lsm;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Postgres;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;
using Statements = QuilActors.Protocols.Hypergraph.Rdf.Statements;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>One member writes to one shard, so no peer can supply what its journal loses.</summary>
public sealed class CompactionTests(ITestOutputHelper output) : IAsyncDisposable, IAsyncLifetime
{
    const int Few = 200;

    static readonly ShardPlacement Placement = new(Vocabulary.App, 2);
    static readonly string Stream = new ShardName(Vocabulary.App, 0).JournalId;

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-compaction-");
    readonly TestCluster _cluster = new(1, Hang.Limit, new ChainProbe());
    readonly FaultyJournal _faulty = new();
    int _lsmFolder;

    TestNode Node => _cluster[0];

    public async Task InitializeAsync()
    {
        await Node.StopAsync();
        Node.Stores = new EventStoresSetup(_faulty, new MemorySnapshots());
        Node.Tune = static settings => settings with { PastEventBytes = 16 << 10 };
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_shard_that_is_overwritten_five_times_has_at_most_three_times_its_first_journal()
    {
        await using var store = SqliteStore.Open(Path.Combine(_folder.FullName, "journal.db"));
        var atoms = Tier.Count(fast: Few, all: Few, soak: 201_000);
        if (atoms > Few)
            Node.Tune = static settings => settings with { PastEventBytes = 256 << 10, MemtableBytes = 48 << 20 };
        await OverwriteAndRebuildAsync(store.Database, atoms);
    }

    [PostgresFact]
    [Trait("speed", "slow")]
    public async Task A_journal_in_PostgreSQL_is_compacted_too()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        await using var store = await PostgresStore.Open(server.ConnectionString);
        await OverwriteAndRebuildAsync(store.Database, Few);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_crash_at_any_page_loses_nothing_and_its_pages_are_deleted_later(bool losesLsm)
    {
        await StartAsync();
        await WriteAsync(Few, times: 3);
        var crashes = 0;
        for (; await SnapshotAsync() is null; crashes++)
        {
            await WriteAsync(1);
            var before = await OpsAsync();
            _faulty.PagesUntilHang = crashes + 1;
            await GoOnAsync(async () => await SnapshotAsync() is not null);
            await StartAsync(losesLsm);
            Assert.Equal(before, await OpsAsync());
        }
        var pages = Assert.IsType<PagedSnapshot>(await SnapshotAsync()).Pages;
        Assert.Equal(pages.Count + 1, crashes);

        _faulty.PagesUntilHang = int.MaxValue;
        await WriteAsync(Few, times: 2);
        await GoOnAsync(async () => await FirstEventAsync() > pages[^1].Event);
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task Writes_between_the_pages_survive()
    {
        Node.Tune = static settings => settings with { PastEventBytes = 512 };
        await StartAsync();
        await WriteAsync(Few, times: 3);
        await GoOnAsync(async () =>
        {
            await WriteAsync(1);
            return await SnapshotAsync() is PagedSnapshot { Pages: var pages }
                && pages[^1].Event - pages[0].Event >= pages.Count && await FirstEventAsync() > 1;
        });
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task The_pages_of_an_older_snapshot_count_as_garbage()
    {
        await StartAsync();
        await WriteAsync(Few, times: 3);
        var first = await NextUpdateAsync();
        await WriteAsync(Few, times: 2);
        var second = await NextUpdateAsync(first);
        await WriteAsync(Few);

        var older = await CompactToAsync(first);
        await CompactToAsync(second);

        await GoOnAsync(async () => await FirstEventAsync() > older.Pages[^1].Event);
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task An_interrupted_deletion_continues_after_a_start()
    {
        _faulty.IgnoresDeletions = true;
        await CompactAsync();
        await RunFramesAsync(20);
        await Node.StopAsync();
        _faulty.IgnoresDeletions = false;
        await StartAsync();
        await GoOnAsync(async () => await FirstEventAsync() > 1);
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task A_failed_deletion_is_repeated_in_an_idle_shard()
    {
        _faulty.FailingDeletions = 2;
        var row = await CompactAsync();
        await GoOnAsync(async () => await FirstEventAsync() > row.SequenceNumber);
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task The_journal_tools_read_the_pages_and_name_a_missing_one()
    {
        var row = await CompactAsync();
        var replayed = await PersistentActors.Of(Node.System).Replay(Stream, row.SequenceNumber);
        Assert.Equal(0, replayed!.Events);
        Assert.Null(await StreamCheck.UnreadableAsync(Node.System.Events(), _faulty, row));

        var page = Assert.IsType<PagedSnapshot>(await SnapshotAsync()).Pages[0].Event;
        await _faulty.DeleteTo(Stream, page);
        Assert.Contains($"event {page} ", await StreamCheck.UnreadableAsync(Node.System.Events(), _faulty, row));
    }

    [Fact]
    public async Task A_snapshot_of_one_page_is_read_and_replaced_by_a_paged_one()
    {
        var paged = Node.Tune;
        Node.Tune = static settings => settings with { PastEventBytes = int.MaxValue };
        Assert.Equal("hg.past", (await CompactAsync()).Manifest);
        Assert.Equal(int.MaxValue, _faulty.PagesUntilHang);

        Node.Tune = paged;
        await AssertRebuildsAsync();
        await WriteAsync(Few, times: 2);
        await GoOnAsync(async () => await SnapshotAsync() is PagedSnapshot);
        await AssertRebuildsAsync();
    }

    [Fact]
    public async Task A_full_disk_postpones_the_pages()
    {
        var free = 1L << 20;
        Node.Tune = settings => settings with { PastEventBytes = 16 << 10, Disk = () => (free, 1L << 40) };
        await StartAsync();
        await WriteAsync(Few, times: 3);
        await RunFramesAsync(40);
        Assert.Equal(int.MaxValue, _faulty.PagesUntilHang);

        free = 1L << 30;
        await GoOnAsync(async () => await SnapshotAsync() is PagedSnapshot);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Tombstones_stay_while_the_sweeper_has_a_backlog_but_not_for_ever(bool backlogStays)
    {
        var backlog = new SweeperBacklog();
        Node.Tune = settings =>
        {
            backlog = settings.Unswept;
            return settings;
        };
        await StartAsync();
        await WriteAsync(Few);
        await RunFramesAsync(10);
        backlog.IsLarge = true;
        var shard = new RegionAtoms(Node.Shards, Placement);
        await shard.WriteAsync([.. (await shard.ViewAsync()).Shards[0].All()
            .Select(static atom => Statements.Delete(atom.Key))]);
        await RunFramesAsync(60);
        Assert.InRange((await OpsAsync()).Length, Few, int.MaxValue);
        Assert.Equal("true", await PurgesWaitingAsync(), ignoreCase: true);

        (backlog.IsLarge, backlog.PauseMax) = (backlogStays, backlogStays ? TimeSpan.Zero : backlog.PauseMax);
        await GoOnAsync(async () => await OpsAsync() is []);
        Assert.Equal("false", await PurgesWaitingAsync(), ignoreCase: true);
        var health = await Asking.Ask<BlockHealth>(Node.Shards, new GetBlockHealth(), Hang.Limit);
        Assert.Equal(backlogStays, health.SweeperLag > TimeSpan.Zero);

        async Task<string> PurgesWaitingAsync()
            => (await Inspector.Of(Node.System).Details("/user/shards/0", Hang.Limit))!
            .State.Single(static one => one.Name == "purges waiting").Value;
    }

    async Task OverwriteAndRebuildAsync(JournalDatabase database, int atoms)
    {
        Node.Stores = new EventStoresSetup(database);
        await StartAsync();
        await WriteAsync(atoms);
        var first = await BytesAsync();
        for (var round = 0; round < 5; round++)
        {
            await WriteAsync(atoms);
            await RunFramesAsync(10);
        }
        await GoOnAsync(async () => await BytesAsync() <= 3 * first);
        output.WriteLine($"{atoms} atoms: {first} bytes at first, {await BytesAsync()} at last");
        Assert.IsType<PagedSnapshot>(await SnapshotAsync());
        await AssertRebuildsAsync();
        await Node.StopAsync();

        async Task<long> BytesAsync() => ((await RowAsync())?.Snapshot.Length ?? 0)
            + (await ((IJournalCatalog)database.Journal).Streams("", 100)).Single(one => one.Id == Stream).Bytes;
    }

    async Task<SnapshotRow> CompactAsync()
    {
        await StartAsync();
        await WriteAsync(Few, times: 3);
        await GoOnAsync(async () => await RowAsync() is not null);
        return (await RowAsync())!;
    }

    /// <summary>The first proposal after the given one, which the shard may have repeated.</summary>
    async Task<ShardUpdate> NextUpdateAsync(ShardUpdate? before = null)
    {
        var next = _cluster.Chain!.NextAsync();
        await RunEmptyFramesAsync(() => Task.FromResult(next.IsCompleted));
        var update = await next;
        return before?.Cut.SequenceEqual(update.Cut) == true ? await NextUpdateAsync(before) : update;
    }

    async Task<PagedSnapshot> CompactToAsync(ShardUpdate update)
    {
        var (before, frame) = ((await RowAsync())?.SequenceNumber, ++_cluster.Frame);
        var entry = new ShardEntryCommitted(update.Entry, update.Cut, update.BaseFrame, frame);
        _cluster.Chain!.Commit(entry);
        _cluster.Publish(ChainProbe.Head(frame, entry));
        await RunEmptyFramesAsync(async () => (await RowAsync())?.SequenceNumber != before);
        return Assert.IsType<PagedSnapshot>(await SnapshotAsync());
    }

    Task RunEmptyFramesAsync(Func<Task<bool>> until) => PastTests.GoOnAsync(_cluster, new ChainProbe(), until);

    async Task AssertRebuildsAsync()
    {
        var before = await OpsAsync();
        await StartAsync();
        Assert.Equal(before, await OpsAsync());
        await StartAsync(losesLsm: true);
        Assert.Equal(before, await OpsAsync());
    }

    async Task StartAsync(bool losesLsm = false)
    {
        if (Node.IsUp)
            await Node.StopAsync();
        _lsmFolder += losesLsm ? 1 : 0;
        Node.Start(lsm: new LsmFolder(Path.Combine(_folder.FullName, $"{_lsmFolder}")));
        await Node.AskShardsAsync<ShardsSynced>(new SyncShards());
    }

    async Task WriteAsync(int atoms, int times = 1)
    {
        var statements = Enumerable.Range(0, int.MaxValue)
            .Select(static i => new Quad(Term.Iri("urn:a"), Term.Iri("urn:p"), Term.Literal($"{i}")))
            .Select(static quad => Statements.ContentOf(Vocabulary.App, quad))
            .Where(static content => Placement.ShardOf(content.Id.Data) == 0).Take(atoms);
        foreach (var some in Enumerable.Repeat(statements, times).SelectMany(static all => all.Chunk(500)))
            await new RegionAtoms(Node.Shards, Placement).WriteAsync([.. some.SelectMany(Statements.Insert)]);
    }

    async Task<Bytes32[]> OpsAsync() => [.. (await new RegionAtoms(Node.Shards, Placement).ViewAsync()).Shards[0].All()
        .SelectMany(static atom => atom.Ops).Select(static op => op.Hash).Order()];

    ValueTask<SnapshotRow?> RowAsync() => Node.Stores.Snapshots!.Load(Stream, SnapshotSelectionCriteria.Latest);

    async Task<object?> SnapshotAsync()
        => await RowAsync() is { } row ? Node.System.Events().Decode(row.Identifier, row.Manifest, row.Snapshot) : null;

    async Task<long> FirstEventAsync()
        => (await _faulty.Replay(Stream, 1, long.MaxValue, 1).FirstAsync()).SequenceNumber;

    Task RunFramesAsync(int count) => GoOnAsync(() => Task.FromResult(count-- <= 0));

    // A shard whose write hangs answers nothing, so the frames end there. None may follow the return: it would start
    // a snapshot in the restarted node.
    async Task GoOnAsync(Func<Task<bool>> until)
    {
        var hang = _faulty.NextHang;
        for (var tries = 1; ; tries++)
        {
            using var limit = new CancellationTokenSource(Hang.Limit);
            try
            {
                while (!hang.IsCompleted && !await until())
                {
                    limit.Token.ThrowIfCancellationRequested();
                    PastTests.PublishFrame(_cluster, _cluster.Chain!);
                    await await Task.WhenAny(hang, Node.AskShardsAsync<ShardList>(new GetShards()));
                }
                return;
            }
            catch (Akka.Actor.AskTimeoutException) when (tries < 20)
            {
                // On a busy machine, one frame of the large shard can outlast the region's deadline.
            }
        }
    }

    sealed class FaultyJournal : IJournal
    {
        readonly MemoryJournal _inner = new();
        TaskCompletionSource _hang = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The last of these pages is stored, but never acknowledged.</summary>
        public int PagesUntilHang { get; set; } = int.MaxValue;

        public Task NextHang => _hang.Task;

        public bool IgnoresDeletions { get; set; }

        public int FailingDeletions { get; set; }

        public async ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
        {
            var results = await _inner.Write([.. batch.Select(static write => write with { Shard = null })]);
            if (batch[0].AtomicRows[0].Manifest != SnapshotPage.Manifest || --PagesUntilHang != 0)
                return results;
            Interlocked.Exchange(ref _hang, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            return await new TaskCompletionSource<WriteResult[]>().Task;
        }

        public IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
            => _inner.Replay(id, from, to, max);

        public ValueTask<long> Highest(string id) => _inner.Highest(id);

        public ValueTask DeleteTo(string id, long n) => FailingDeletions-- > 0 ? throw new IOException("disconnected")
            : IgnoresDeletions ? default : _inner.DeleteTo(id, n);
    }
}
