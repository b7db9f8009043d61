using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Bench.Hypergraph;

/// <summary>The index and queries on it, in processor time and without journal or network. A vertex is a resource with
/// a name, an edge a statement between two. Four shards have 100,000 of each, or with QUIL_SOAK=1 a million. Growth is
/// from 100,000 statements to a million, or from a million to ten.</summary>
sealed class HypergraphSuite : IBenchSuite
{
    const int Lookups = 100_000;
    const int JoinRows = 1000;
    const int Rounds = 5;

    static readonly Term Named = Term.Iri("urn:b:name"), Knows = Term.Iri("urn:b:knows");
    static readonly ShardPlacement Placement = new(Vocabulary.App, 2);

    readonly int _count = Environment.GetEnvironmentVariable("QUIL_SOAK") == "1" ? 1_000_000 : 100_000;

    public string Name => "hypergraph";

    public IReadOnlyList<BenchResult> Run(Action<string> note)
    {
        note($"{_count} vertices and as many edges");
        var folder = Directory.CreateTempSubdirectory("quil-bench-");
        try
        {
            return Measure(name => Path.Combine(folder.FullName, name));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static Term Person(int number) => Term.Iri($"http://example.org/people/{number}");

    static double Seconds(Action work)
    {
        var begun = ThreadTime.Seconds;
        work();
        return ThreadTime.Seconds - begun;
    }

    /// <summary>Shards with the vertices, and the same with the edges too.</summary>
    static (GraphView Vertices, GraphView All) Shards(int count)
    {
        AtomMap[] shards = [.. Placement.Numbers.Select(static _ => AtomMap.Empty())];
        var random = new Random(1);
        return (With(number => new Quad(Person(number), Named, Term.Literal($"Person {number}"))),
            With(number => new Quad(Person(number), Knows, Person(random.Next(count)))));

        GraphView With(Func<int, Quad> statement)
        {
            foreach (var some in Enumerable.Range(0, count).Select(statement).Chunk(20_000))
            {
                some.AsParallel().Select(static quad => Statements.ContentOf(Placement.App, quad))
                    .GroupBy(static content => Placement.ShardOf(content.Key.Id.Data))
                    .ForAll(shard => shards[shard.Key] = shards[shard.Key]
                        .With(shard.SelectMany(Statements.Insert).Select(static op => Op.Cover(op, 1, default))));
            }
            // What making them left behind is not the cost of the index.
            GC.Collect();
            return new GraphView(Placement, [.. shards]);
        }
    }

    static (double Vertices, double Edges) Load(string path, (GraphView Vertices, GraphView All) shards)
    {
        using var index = new GraphIndex(path);
        return (Seconds(() => index.Follow(shards.Vertices)), Seconds(() => index.Follow(shards.All)));
    }

    /// <summary>Microseconds for each of so many statements, half of them vertices.</summary>
    static double Cost(string path, int statements)
    {
        var (vertices, edges) = Load(path, Shards(statements / 2));
        GraphIndex.Delete(path);
        return 1e6 * (vertices + edges) / statements;
    }

    static void Join(GraphIndex index)
    {
        using var source = index.Snapshot();
        var query = new ParsedQuery($"SELECT * {{ ?a {Knows} ?b . ?b {Knows} ?c . ?c {Named} ?n }} LIMIT {JoinRows}",
            new SparqlRequest(new QueryBudget(new QueryLimits(), default), default, new Random(1)));
        RequireRows(query.Select(source).Count(row => Array.TrueForAll(row, term => term!.Text.Length > 0)));
    }

    /// <summary>The join by hand has all rows in one table, where SQLite does it best.</summary>
    static SqliteConnection AsOneFile(string[] shards, string path)
    {
        File.Copy(shards[0], path);
        var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        connection.Open();
        Run("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -262144");
        foreach (var shard in shards[1..])
        {
            Run("""
                ATTACH $shard AS shard; INSERT OR IGNORE INTO terms SELECT * FROM shard.terms;
                INSERT INTO quads SELECT * FROM shard.quads; DETACH shard
                """, shard);
        }
        Run("PRAGMA cache_size = -16384");
        return connection;

        void Run(string sql, string shard = "")
        {
            using var command = new SqliteCommand(sql, connection);
            command.Parameters.AddWithValue("$shard", shard);
            command.ExecuteNonQuery();
        }
    }

    static void JoinByHand(SqliteConnection connection, long knows, long named)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"""
            SELECT a.packed, b.packed, c.packed, z.literal
            FROM quads x CROSS JOIN quads y CROSS JOIN quads z
                CROSS JOIN terms a CROSS JOIN terms b CROSS JOIN terms c
            WHERE x.p = {knows} AND y.s = x.o AND y.p = x.p AND z.s = y.o AND z.p = {named}
                AND x.g = 0 AND y.g = 0 AND z.g = 0 AND a.id = x.s AND b.id = y.s AND c.id = z.s
            LIMIT {JoinRows}
            """;
        using var reader = command.ExecuteReader();
        var rows = 0;
        for (; reader.Read(); rows++)
        {
            for (var column = 0; column < 4; column++)
                reader.GetString(column);
        }
        RequireRows(rows);
    }

    static long IdOf(SqliteConnection connection, Term term)
    {
        using var command = new SqliteCommand("SELECT id FROM terms WHERE packed = CAST($term AS BLOB)", connection);
        command.Parameters.AddWithValue("$term", term.Pack());
        return (long)command.ExecuteScalar()!;
    }

    static void RequireRows(int rows)
    {
        if (rows != JoinRows)
            throw new InvalidOperationException($"the benchmark is void: a join has {rows} rows");
    }

    BenchResult[] Measure(Func<string, string> file)
    {
        Load(file("warm"), Shards(10_000));
        return [.. Speeds(file), .. Growth(file), .. Memory()];
    }

    /// <summary>The small load runs before and after the large one, which takes minutes.</summary>
    BenchResult[] Growth(Func<string, string> file)
    {
        var (before, grown) = (Cost(file("tenth"), _count), Cost(file("grown"), 10 * _count));
        GC.Collect();
        var early = new BenchResult("load-tenth", (before + Cost(file("tenth"), _count)) / 2, "µs");
        return [early, new BenchResult("load-growth", grown, "µs").To(early).AtMost(1.3)];
    }

    BenchResult[] Speeds(Func<string, string> file)
    {
        var shards = Shards(_count);
        var loads = Enumerable.Range(0, Rounds).Select(_ =>
        {
            GraphIndex.Delete(file("all"));
            return Load(file("all"), shards);
        }).ToList();
        var large = (Vertices: Interleaved.Median([.. loads.Select(static one => one.Vertices)]),
            Edges: Interleaved.Median([.. loads.Select(static one => one.Edges)]));
        using var index = new GraphIndex(file("all"));
        var check = Seconds(() => index.Follow(shards.All));
        using var byHand = AsOneFile(Directory.GetFiles(file("all"), "*.db"), file("one.db"));
        var lookups = Interleaved.Medians(Rounds,
            () => Look(
                index, (source, person) => source.Match(person, Named, null, Term.DefaultGraph).First().Object.Bytes),
            () => Look(index, (source, person) => source.Match(null, null, person, Term.DefaultGraph).Count()));
        var (knows, named) = (IdOf(byHand, Knows), IdOf(byHand, Named));
        var joins = Interleaved.Medians(60 * Rounds, () => JoinByHand(byHand, knows, named), () => Join(index));
        var sql = new BenchResult("bgp-3-by-hand", 1000 * joins[0], "ms");
        return
        [
            new BenchResult("vertices", _count / large.Vertices, "/s").AtLeast(150_000),
            new BenchResult("edges", _count / large.Edges, "/s").AtLeast(40_000),
            new BenchResult("point-lookups", Lookups / lookups[0], "/s").AtLeast(100_000),
            new BenchResult("incident-lookups", Lookups / lookups[1], "/s").AtLeast(90_000),
            sql, new BenchResult("bgp-3", 1000 * joins[1], "ms").To(sql).AtMost(3),
            new("check-after-start", 2 * _count / check, "/s"),
            new("disk-per-statement",
                new DirectoryInfo(file("all")).GetFiles().Sum(static one => one.Length) / (2.0 * _count), "B"),
        ];
    }

    /// <summary>What a shard holds for a link: as a statement, and as a hyperedge between vertices that it has anyway.
    /// </summary>
    static BenchResult[] Memory()
    {
        const int Links = 20_000, People = Links / 10;
        var edge = Held("memory-as-hyperedge", (from, to) => [new AddAtom(AtomContent.Addressed(
            AtomKind.Hyperedge, Placement.App, Knows.Text, default, [new(0, 0, Key(from)), new(1, 0, Key(to))], 0))]);
        return [edge, Held("memory-per-statement",
            (from, to) => Statements.Insert(Statements.ContentOf(Placement.App, new Quad(from, Knows, to)))).To(edge)];

        static AtomKey Key(Term person) => AtomKey.Vertex(Placement.App, Names.TypeId(person.Text));

        static BenchResult Held(string name, Func<Term, Term, OpBody[]> link)
        {
            var (before, state, random) = (GC.GetTotalMemory(true), new ShardState { IsHeard = false }, new Random(1));
            foreach (var op in Enumerable.Range(0, Links)
                .SelectMany(i => link(Person(i % People), Person(random.Next(People)))))
                state.Apply(Op.Cover(op, 1, default));
            return new BenchResult(name, (GC.GetTotalMemory(true) - before) / (double)state.AliveCount, "B");
        }
    }

    void Look(GraphIndex index, Func<IQuadSource, Term, long> look)
    {
        using var source = index.Snapshot();
        var random = new Random(2);
        for (var i = 0; i < Lookups; i++)
            look(source, Person(random.Next(_count)));
    }
}
