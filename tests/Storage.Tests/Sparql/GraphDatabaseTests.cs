using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Sparql;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class GraphDatabaseTests : IDisposable
{
    const string All = "SELECT ?o { { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } } } ORDER BY ?o";

    readonly TemporaryFolder _folder = new();
    readonly MemoryShards _shards = new();
    readonly List<string> _warnings = [];

    string IndexFile => Path.Combine(_folder.Path, "index", "graphs.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Nothing_is_on_the_disk_before_something_is_read()
    {
        await using var graphs = Open();
        await UpdateAsync(graphs, "INSERT DATA { :a :p 1 }");
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
        Assert.Equal("1", await AskAsync(graphs));
        Directory.Delete(graphs.Folder, recursive: true);
        await UpdateAsync(
            graphs, "INSERT { :a :p ?m } WHERE { SELECT ?m { :a :p ?n FILTER(?n = 1) BIND(?n + 1 AS ?m) } };");
        Assert.Equal("1|2", await AskAsync(graphs));
    }

    [Theory]
    [InlineData("header"), InlineData("cut"), InlineData("page"), InlineData("letter"), InlineData("version")]
    public async Task A_damaged_index_is_built_anew(string damage)
    {
        await using (var first = Open())
        {
            await UpdateAsync(first, "INSERT DATA { :a :p 'needle' }");
            await AskAsync(first);
        }
        var bytes = await File.ReadAllBytesAsync(IndexFile);
        bytes[damage switch
        {
            "page" => 2 * 4096,
            "letter" => bytes.AsSpan().IndexOf("needle"u8),
            "version" => 63,
            _ => 0
        }]
            ^= (byte)(damage == "cut" ? 0 : 4);
        await File.WriteAllBytesAsync(IndexFile, damage == "cut" ? bytes[..10_000] : bytes);
        await using var graphs = Open();
        Assert.Equal("\"needle\"", await AskAsync(graphs));
        Assert.Single(_warnings);
    }

    [Fact]
    public void The_index_shows_any_view_after_any_other_and_a_snapshot_stays()
    {
        var (random, model) = (new Random(3), new QuadSet());
        var views = new List<(GraphView View, Quad[] Quads)>();
        for (var round = 0; round < 8; round++)
        {
            for (var i = 0; i < 200; i++)
                Change(new Quad(Any(9), Any(3), Any(9), Graph()), isInsert: random.Next(8) >= round);
            views.Add((_shards.View, [.. model.Quads]));
        }
        foreach (var visit in random.GetItems(views.ToArray(), 18).Chunk(3))
        {
            using var index = new GraphIndex(IndexFile);
            foreach (var (view, quads) in visit)
            {
                index.Follow(view);
                Assert.Equal(0, index.Follow(view));
                using var snapshot = index.Snapshot();
                index.Follow(views[random.Next(views.Count)].View);
                Assert.Equal(quads.Lines(), snapshot.All().Lines());
                for (var given = 0; given < 8; given++)
                {
                    var (s, p, o, graph) = (If(given & 1), If(given & 2), If(given & 4), Graph());
                    var found = quads.Where(
                        quad => quad == new Quad(s ?? quad.Subject, p ?? quad.Predicate, o ?? quad.Object, quad.Graph))
                        .ToLookup(quad => quad.Graph);
                    Assert.Equal(found[graph].Lines(), snapshot.Match(s, p, o, graph).Lines());
                    Assert.Equal(found.Count(one => !one.Key.IsDefaultGraph), snapshot.Graphs(s, p, o).Count());
                }
            }
        }

        Term Any(int count) => Term.Iri($"urn:t:{random.Next(count)}");
        Term Graph() => random.Next(2) == 0 ? Term.DefaultGraph : Any(2);
        Term? If(int isGiven) => isGiven == 0 ? null : Any(3);

        void Change(Quad quad, bool isInsert)
        {
            _shards.Apply(isInsert ? _shards.View.Insert(quad) : _shards.View.Delete(quad));
            if (isInsert) model.Add(quad);
            else model.Remove(quad);
            if (!isInsert && random.Next(2) == 0)
                _shards.Forget(Statements.ContentOf(Vocabulary.App, quad).Key);
        }
    }

    [Fact]
    public void An_index_that_is_opened_again_does_no_work_twice_and_one_that_is_emptied_gives_its_room_back()
    {
        _shards.Apply(Enumerable.Range(0, 5000)
            .SelectMany(i => _shards.View.Insert(new(RdfNames.Nil, RdfNames.Type, Term.Of(i)))));
        foreach (var (view, changed) in ((GraphView, long)[])[(_shards.View, 5000), (_shards.View, 0),
            (new MemoryShards().View, 5000)])
        {
            using var index = new GraphIndex(IndexFile);
            Assert.Equal(changed, index.Follow(view));
        }
        Assert.InRange(new FileInfo(IndexFile).Length, 1, 100_000);
    }

    [Fact]
    public async Task Updates_of_one_node_follow_each_other()
    {
        await using var graphs = Open();
        await UpdateAsync(graphs, "INSERT DATA { :a :n 0 }");
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_
            => UpdateAsync(graphs, "DELETE { :a :n ?n } INSERT { :a :n ?m } WHERE { :a :n ?n BIND(?n + 1 AS ?m) }")));
        Assert.Equal("20", await AskAsync(graphs));
    }

    [Fact]
    public async Task An_update_that_breaks_off_has_lost_nothing()
    {
        await using var graphs = Open();
        await UpdateAsync(graphs, "INSERT DATA { :a :p 1 }");
        _shards.WritesLeft = 1;
        await Assert.ThrowsAsync<GraphException>(() => UpdateAsync(graphs, "MOVE DEFAULT TO :g"));
        Assert.Equal("1|1", await AskAsync(graphs));
    }

    [Theory]
    [InlineData("INSERT DATA { :a a os:File }", GraphFault.Denied)]
    [InlineData(
        "INSERT { GRAPH :g { :a ?p 1 } } WHERE { BIND(IRI(CONCAT(STR(os:), 'FileSize')) AS ?p) }", GraphFault.Denied)]
    [InlineData("DELETE WHERE { ?f os:FileName ?name }", GraphFault.Denied)]
    [InlineData("LOAD <urn:t:far>", GraphFault.Denied)]
    [InlineData("COPY :none TO DEFAULT", GraphFault.NoGraph)]
    [InlineData("INSERT DATA { :a :p 'LONG' }", GraphFault.TooLarge)]
    [InlineData("INSERT DATA { ?a :p 2 }", GraphFault.Syntax)]
    public async Task A_refused_operation_takes_those_before_it_along(string operation, GraphFault fault)
    {
        await using var graphs = Open();
        var refused = await Assert.ThrowsAsync<GraphException>(() => UpdateAsync(graphs,
            "INSERT DATA { :a :p 1 }; "
                + operation.Replace("LONG", new string('€', 22_000), StringComparison.Ordinal)));
        Assert.Equal(fault, refused.Fault);
        Assert.Equal("", await AskAsync(graphs));
    }

    [Fact]
    public async Task Requests_beyond_the_queue_are_refused()
    {
        await using var graphs = Open(atOnce: 1);
        using var gone = new CancellationTokenSource();
        using (await graphs.EnterAsync(default))
        {
            var waiting = Enumerable.Range(0, GraphDatabase.WaitingMax).Select(_ => graphs.EnterAsync(gone.Token))
                .ToList();
            await Assert.ThrowsAsync<GraphException>(() => graphs.EnterAsync(default));
            await gone.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));
        }
        Assert.Equal("", await AskAsync(graphs));
    }

    [Fact]
    public void A_statement_has_one_record_and_replicas_take_no_other()
    {
        var (rules, node) = (new OsSchema(), Term.Iri("a:b"));
        var content = Statements.ContentOf(Vocabulary.App, new Quad(node, node, Term.Of(1)));
        Assert.Equal("\u0001\0\0\0\u0004<a:b\0\0\0\u0004<a:b\0\0\0\n#integer 1\0\0\0\u0001<"u8, content.Body.Span);
        Assert.True(rules.IsWellFormed(content));
        Assert.DoesNotContain((AtomContent[])
        [
            content with { Salt = 1 }, content with { Body = content.Body[..^1] },
            Statements.ContentOf(Vocabulary.App, new Quad(node, RdfNames.Type, Term.Iri(Vocabulary.File))),
            Statements.ContentOf(Vocabulary.App, new Quad(node, node, Term.Iri("a:b> <c:d"))),
            Statements.ContentOf(Vocabulary.App, new Quad(node, node, Term.Blank("b\"/>"))),
        ], rules.IsWellFormed);
    }

    static async Task<string> AskAsync(GraphDatabase graphs)
    {
        using var turn = await graphs.EnterAsync(default).WaitAsync(TimeSpan.FromMinutes(2));
        return await turn.ReadAsync(source => source.Rows(All));
    }

    static async Task UpdateAsync(GraphDatabase graphs, string text)
    {
        using var turn = await graphs.EnterAsync(default).WaitAsync(TimeSpan.FromMinutes(2));
        var update = new Update(Asked.Prefix + text, turn.Request());
        await turn.ChangeAsync(update.Run, update.Reads);
    }

    GraphDatabase Open(int atOnce = 4) => new(Path.GetDirectoryName(IndexFile)!, _shards,
        new GraphSettings(new QueryLimits(), atOnce), TimeProvider.System, _warnings.Add);
}
