using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class GraphDatabaseTests : IDisposable
{
    const string All = "SELECT ?o { { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } } } ORDER BY ?o";

    readonly TemporaryFolder _folder = new();
    readonly MemoryShards _shards = new();
    readonly List<string> _warnings = [];
    bool _isDiskFull;

    string IndexFolder => Path.Combine(_folder.Path, "index");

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

    [Fact]
    public async Task A_full_disk_refuses_a_whole_update_that_inserts_but_allows_deletes()
    {
        await using var graphs = Open();
        await UpdateAsync(graphs, "INSERT DATA { :a :p 1, 2 }");
        _isDiskFull = true;
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => UpdateAsync(graphs, "DELETE DATA { :a :p 1 }; INSERT DATA { :a :p 3 }"));
        await UpdateAsync(graphs, "DELETE DATA { :a :p 2 }");
        Assert.Equal((GraphFault.DiskFull, "1"), (refused.Fault, await AskAsync(graphs)));
    }

    [Fact]
    public async Task An_update_that_must_be_atomic_is_refused_without_transactions()
    {
        await using var graphs = Open();
        using var turn = await graphs.EnterAsync(default);
        var update = new Update("INSERT DATA { <urn:a> <urn:p> 1 }", turn.Request());
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => turn.ChangeAsync(update.Run, update.Reads, Atomicity.Required));
        Assert.Equal(GraphFault.Unavailable, refused.Fault);
        Assert.Equal(0, _shards.View.AtomCount);
    }

    [Theory]
    [InlineData("header"), InlineData("cut"), InlineData("page"), InlineData("version")]
    [InlineData("literal"), InlineData("term"), InlineData("order")]
    public async Task A_damaged_index_is_built_anew(string damage)
    {
        await using (var first = Open())
        {
            await UpdateAsync(first, "INSERT DATA { :a :p 'needle' }");
            await AskAsync(first);
        }
        var file = Directory.GetFiles(IndexFolder, "*.db")
            .Single(static one => File.ReadAllBytes(one).AsSpan().IndexOf("needle"u8) > 0);
        var bytes = await File.ReadAllBytesAsync(file);
        bytes[damage switch
        {
            "page" => 2 * 4096,
            "term" => bytes.AsSpan().IndexOf("needle"u8),
            "literal" => bytes.AsSpan().LastIndexOf("needle"u8),
            "order" => 4 * 4096 - 1,
            "version" => 62,
            _ => 0
        }]
            ^= (byte)(damage == "cut" ? 0 : 4);
        await File.WriteAllBytesAsync(file, damage == "cut" ? bytes[..10_000] : bytes);
        await using var graphs = Open();
        Assert.Equal("\"needle\"", await AskAsync(graphs));
        Assert.Single(_warnings);
    }

    [Fact]
    public async Task Damage_that_a_query_meets_has_all_files_built_anew_and_the_query_run_again()
    {
        await using var graphs = Open();
        await UpdateAsync(graphs, "INSERT DATA { :a :p 1, 2, 3, 4, 5 }");
        await AskAsync(graphs);
        foreach (var file in Directory.GetFiles(IndexFolder, "*.db"))
        {
            await using var connection = new SqliteConnection($"Data Source={file};Pooling=False");
            await connection.OpenAsync();
            await using var damage = new SqliteCommand("DELETE FROM terms", connection);
            await damage.ExecuteNonQueryAsync();
        }
        Assert.Equal("1|2|3|4|5", await AskAsync(graphs));
        Assert.Single(_warnings);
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

    GraphDatabase Open(int atOnce = 4) => new(IndexFolder, _shards,
        new GraphSettings(new QueryLimits(), atOnce), TimeProvider.System, _warnings.Add)
    {
        IsDiskFull = () => _isDiskFull,
    };
}
