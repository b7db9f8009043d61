using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class GraphIndexTests : IDisposable
{
    readonly TemporaryFolder _folder = new();
    readonly List<string> _warnings = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_encrypted_index_is_reused_with_its_key_and_rebuilt_after_damage_or_without_it()
    {
        var (shards, key) = (With(new MemoryShards(0), 0, 500), new StorageKey(new byte[32]));
        Assert.Equal((500, false), Follow(key, 500));
        With(shards, 500, 10);
        Assert.Equal((10, false), Follow(key, 510));
        Assert.Empty(_warnings);
        var bytes = File.ReadAllBytes(Files()[0]);
        bytes[^5_000] ^= 1;
        File.WriteAllBytes(Files()[0], bytes);
        Assert.Equal((510, false), Follow(key, 510));
        Assert.Equal((510, true), Follow(null, 510));
        Assert.Equal((510, false), Follow(key, 510));

        (long Written, bool IsPlain) Follow(StorageKey? with, int count)
        {
            using var index = new GraphIndex(_folder.Path) { Warn = _warnings.Add, Key = with };
            var written = index.Follow(shards.View);
            using (var snapshot = index.Snapshot())
                AssertHas(snapshot, count);
            return (written, Directory.GetFiles(_folder.Path)
                .Any(static file => File.ReadAllBytes(file).AsSpan().IndexOf("<urn:"u8) >= 0));
        }
    }

    [Theory]
    [InlineData(0), InlineData(2), InlineData(5)]
    public void The_index_shows_any_view_after_any_other_and_a_snapshot_stays(int shardBits)
    {
        var (random, model, shards) = (new Random(3), new QuadSet(), new MemoryShards(shardBits));
        var views = new List<(GraphView View, Quad[] Quads)>();
        for (var round = 0; round < 8; round++)
        {
            for (var i = 0; i < 200; i++)
                Change(new Quad(Any(9), Any(3), Value(), Graph()), isInsert: random.Next(8) >= round);
            views.Add((shards.View, [.. model.Quads]));
        }
        foreach (var visit in random.GetItems(views.ToArray(), 18).Chunk(3))
        {
            using var index = Open();
            foreach (var (view, quads) in visit)
            {
                index.Follow(view);
                Assert.Equal(0, index.Follow(view));
                using var snapshot = index.Snapshot();
                index.Follow(views[random.Next(views.Count)].View);
                Assert.Equal(quads.Lines(), snapshot.All().Lines());
                for (var given = 0; given < 8; given++)
                    Compare(snapshot, quads, If(given & 1), If(given & 2), If(given & 4), Graph());
            }
        }
        Assert.Empty(_warnings);
        AssertSound();

        Term Any(int count) => Term.Iri($"urn:t:{random.Next(count)}");
        Term Value() => random.Next(3) == 0 ? Term.Literal(new string('x', 53 + random.Next(5))) : Any(6);
        Term Graph() => random.Next(2) == 0 ? Term.DefaultGraph : Any(2);
        Term? If(int isGiven) => isGiven == 0 ? null : Any(3);

        void Change(Quad quad, bool isInsert)
        {
            shards.Apply(isInsert ? shards.View.Insert(quad) : shards.View.Delete(quad));
            if (isInsert) model.Add(quad);
            else model.Remove(quad);
            if (!isInsert && random.Next(2) == 0)
                shards.Forget(Statements.ContentOf(Vocabulary.App, quad).Key);
        }
    }

    [Fact]
    public void An_index_that_is_opened_again_writes_what_changed_and_one_that_is_emptied_gives_its_room_back()
    {
        var shards = With(new MemoryShards(), 0, 8000);
        Assert.Equal(8000, Reopen(shards.View));
        Assert.Equal(0, Reopen(shards.View));
        Assert.Equal(10, Reopen(With(shards, 8000, 10).View));
        Assert.Equal(8010, Reopen(new MemoryShards().View));
        Assert.InRange(Files().Sum(static file => new FileInfo(file).Length), 1, 120_000);
    }

    [Fact]
    public async Task Files_that_are_deleted_just_before_they_are_read_are_built_again_for_that_request()
    {
        var view = With(new MemoryShards(), 0, 10).View;
        // The keeper sets its timer between following the shards and opening the readers.
        var time = new AtFirstTimer(() => GraphIndex.Delete(_folder.Path));
        await using var keeper = new IndexManager(_folder.Path, time, _warnings.Add, null);

        Assert.Equal(
            10, await keeper.UseAsync(view, static (quads, _) => Task.FromResult(quads.All().Count()), default));
        Assert.Equal(2, time.Timers);
        Assert.Empty(_warnings);
    }

    [Fact]
    public void A_file_that_grows_row_by_row_has_them_all()
    {
        using var index = Open();
        var shards = new MemoryShards();
        for (var from = 0; from < 12_000; from += 3000)
            Assert.Equal(3000, index.Follow(With(shards, from, 3000).View));
        using var snapshot = index.Snapshot();
        AssertHas(snapshot, 12_000);
        AssertSound();
    }

    [Fact]
    public void The_logs_of_many_files_share_one_limit()
    {
        using var index = Open();
        var shards = new MemoryShards(shardBits: 8);
        var ofOne = Enumerable.Range(0, 20_000).Select(Numbered).Select(shards.View.Insert)
            .Where(ops => shards.View.Placement.ShardOf(ops[0].Key.Id.Data) == 0).Take(40);
        foreach (var ops in ofOne)
        {
            shards.Apply(ops);
            index.Follow(shards.View);
        }
        Assert.InRange(new FileInfo(Path.Combine(_folder.Path, "shard-0.db-wal")).Length, 1, 128 << 10);
        using var snapshot = index.Snapshot();
        Assert.Equal(40, snapshot.All().Count());
    }

    [Fact]
    public void A_build_that_breaks_off_leaves_no_file()
    {
        var view = With(new MemoryShards(), 0, 400).View;
        using (var builder = new IndexBuilder(_folder.Path, 4, new TermNumbers(new byte[16]), default))
            builder.Add(Path.Combine(_folder.Path, "shard-0.db"), view.All(0));
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public void The_file_of_one_shard_is_built_anew_alone_when_it_is_damaged_or_gone()
    {
        var view = With(new MemoryShards(), 0, 400).View;
        Reopen(view);
        File.WriteAllText(Files()[1], "not a database");
        using var index = Open();
        Assert.Equal(view.All(1).Count(), index.Follow(view));
        Assert.Contains("shard-1.db", Assert.Single(_warnings), StringComparison.Ordinal);
        using var before = index.Snapshot();
        File.Delete(Files()[2]);
        Assert.Equal(view.All(2).Count(), index.Follow(view));
        using var after = index.Snapshot();
        AssertHas(before, 400);
        AssertHas(after, 400);
    }

    [Fact]
    public void Damage_in_the_value_index_is_detected()
    {
        var view = With(new MemoryShards(shardBits: 0), 0, 1).View;
        Reopen(view);
        // The value index has the last page, which ends with its only row.
        var bytes = File.ReadAllBytes(Files()[0]);
        bytes[^17] ^= 1;
        File.WriteAllBytes(Files()[0], bytes);
        Assert.Equal(1, Reopen(view));
        Assert.Single(_warnings);
    }

    [Fact]
    public void A_file_with_another_salt_is_not_joined_with_the_others()
    {
        var view = With(new MemoryShards(), 0, 400).View;
        using (var other = new GraphIndex(_folder.Path) { Salt = [.. Enumerable.Repeat((byte)7, 16)] })
            other.Follow(view);
        var foreign = File.ReadAllBytes(Files()[3]);
        GraphIndex.Delete(_folder.Path);
        Reopen(view);
        File.WriteAllBytes(Files()[3], foreign);
        using var index = Open();
        Assert.Equal(view.All(3).Count(), index.Follow(view));
        using var snapshot = index.Snapshot();
        AssertHas(snapshot, 400);
    }

    [Fact]
    public void Files_of_shards_that_serve_no_more_go_and_so_does_the_one_file_of_earlier_versions()
    {
        foreach (var name in (string[])["graphs.db", "graphs.db-wal", "shard-terms", "answer"])
            File.WriteAllText(Path.Combine(_folder.Path, name), "left");
        using (var index = Open())
        {
            index.Follow(With(new MemoryShards(), 0, 400).View);
            using var before = index.Snapshot();
            index.Follow(With(new MemoryShards(shardBits: 1, generation: 1), 0, 500).View);
            using var after = index.Snapshot();
            AssertHas(before, 400);
            AssertHas(after, 500);
        }
        Assert.Equal(["answer", "shard-11000.db", "shard-11001.db"],
            Directory.GetFiles(_folder.Path).Select(Path.GetFileName).Order());
    }

    [Fact]
    public void A_filter_lets_every_row_of_its_own_pass_and_few_others()
    {
        var (numbers, filter) = (new TermNumbers(new byte[TermNumbers.SaltBytes]), new TermFilter(10_000, 1 << 20));
        for (var i = 0; i < 10_000; i++)
            filter.Add(new IndexRow(Number(i), Number(-1), Number(10_000 + i), IndexSchema.DefaultGraph));
        Assert.Equal((10_000, 10_000), (Passing(0, null), Passing(0, Number(-1))));
        Assert.InRange(Passing(0, Number(-2)), 0, 1000);
        Assert.InRange(Passing(10_000, null), 0, 1000);
        Assert.InRange(Passing(20_000, Number(-1)), 0, 50);

        long Number(int term) => numbers.Of(Term.Of(term));

        int Passing(int from, long? predicate) => Enumerable.Range(from, 10_000)
            .Count(i => filter.MayHave(TermFilter.Probe.For(Number(i), TermFilter.Place.Subject, predicate)));
    }

    static Quad Numbered(int i) => new(Term.Iri($"urn:t:{i}"), RdfNames.Type, Term.Of(i));

    static MemoryShards With(MemoryShards shards, int from, int count)
    {
        shards.Apply(Enumerable.Range(from, count).Select(Numbered).SelectMany(shards.View.Insert));
        return shards;
    }

    static void AssertHas(IndexSnapshot snapshot, int count)
    {
        Assert.Equal(count, snapshot.Estimate(null, RdfNames.Type, null, null, int.MaxValue));
        Assert.All(Enumerable.Range(0, count).Select(Numbered), quad =>
        {
            Assert.Equal(quad, Assert.Single(snapshot.Match(quad.Subject, quad.Predicate, null, quad.Graph)));
            Assert.Equal(quad, Assert.Single(snapshot.Match(null, null, quad.Object, quad.Graph)));
        });
    }

    static void Compare(IndexSnapshot snapshot, Quad[] quads, Term? s, Term? p, Term? o, Term graph)
    {
        var found = quads
            .Where(quad => quad == new Quad(s ?? quad.Subject, p ?? quad.Predicate, o ?? quad.Object, quad.Graph))
            .ToLookup(quad => quad.Graph);
        Assert.Equal(found[graph].Lines(), snapshot.Match(s, p, o, graph).Lines());
        Assert.Equal(found.Count(one => !one.Key.IsDefaultGraph), snapshot.Graphs(s, p, o).Count());
        Assert.Equal(Math.Min(20, found.Sum(one => one.Count())), snapshot.Estimate(s, p, o, null, enough: 20));
    }

    /// <summary>By SQLite's own full check.</summary>
    void AssertSound() => Assert.All(Files(), static file =>
    {
        using var connection = new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False");
        connection.Open();
        using var check = new SqliteCommand("PRAGMA integrity_check", connection);
        Assert.Equal("ok", check.ExecuteScalar());
    });

    string[] Files() => [.. Directory.GetFiles(_folder.Path, "*.db").Order()];

    GraphIndex Open() => new(_folder.Path) { Warn = _warnings.Add };

    long Reopen(GraphView view)
    {
        using var index = Open();
        return index.Follow(view);
    }

    sealed class AtFirstTimer(Action action) : TimeProvider
    {
        public int Timers { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (++Timers == 1)
                action();
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
