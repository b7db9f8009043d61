using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>SPARQL on replicated shards. All nodes take turns with one index, which must not matter.</summary>
public sealed class StatementTests : IDisposable
{
    const string Values = "SELECT ?o { <urn:a> ?p ?o } ORDER BY ?o";

    const string Blocks = """
        SELECT ?size ?n { ?f a os:File; os:FileName "k"; os:FileSize ?size .
            ?e osx:file ?f; osx:block ?b . ?b os:BlockNumber ?n; os:BlockHash ?h } ORDER BY ?n
        """;

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-index-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_node_that_was_away_answers_with_all_that_was_acknowledged_and_can_take_it_back()
    {
        await using var cluster = new TestCluster(3);
        await UpdateAsync(cluster[0], "INSERT DATA { <urn:a> <urn:p> 1, 2 }");
        await cluster[2].StopAsync();
        await UpdateAsync(cluster[1], "DELETE DATA { <urn:a> <urn:p> 1 }; INSERT DATA { <urn:a> <urn:p> 2, 3 }");
        await cluster[1].StopAsync();
        cluster[2].Start();
        Assert.Equal("2 3", await AskAsync(cluster[2], Values));
        await UpdateAsync(cluster[2], "INSERT DATA { <urn:a> <urn:p> 1 }; DELETE DATA { <urn:a> <urn:p> 2 }");
        Assert.Equal("1 3", await AskAsync(cluster[0], Values));
    }

    [Fact]
    public async Task Without_a_majority_nothing_is_acknowledged()
    {
        await using var cluster = new TestCluster(2, TimeSpan.FromMilliseconds(200));
        await cluster[1].StopAsync();
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => UpdateAsync(cluster[0], "INSERT DATA { <urn:a> <urn:p> 1 }"));
        Assert.Equal(GraphFault.Unavailable, refused.Fault);
    }

    [Fact]
    public async Task A_file_is_found_through_another_node_while_its_name_means_it()
    {
        await using var cluster = new TestCluster(3);
        await using var other = Open(cluster[2]);
        await cluster[0].AskAsync(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "k", new byte[5]);
        Assert.Equal("5 0", await AskAsync(other, Blocks));
        Assert.Equal("FileName FileOctet FileSize created etag inBucket type", await AskAsync(other,
            "SELECT ?name { ?f a os:File; ?p ?o BIND(STRAFTER(STR(?p), '#') AS ?name) } ORDER BY ?name"));
        await cluster[1].UploadAsync("docs", "k", new byte[1_100_000]);
        Assert.Equal("1100000 0 1100000 1", await AskAsync(other, Blocks));
        await cluster[0].AskAsync(new DeleteObject("docs", "k"));
        Assert.Equal("", await AskAsync(other, Blocks));
    }

    [Fact]
    public async Task Shards_on_other_machines_are_asked_too_and_no_update_deletes_a_file()
    {
        TestMachines? machines = null;
        await using var cluster = new TestCluster(1, spread: node => machines ??= new TestMachines(node));
        await using var _ = machines;
        await cluster[0].AskAsync(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "k", new byte[5]);
        await UpdateAsync(cluster[0], "INSERT DATA { <urn:a> <urn:p> 1, 2, 3, 4, 5, 6, 7, 8 }");
        Assert.Equal("1 2 3 4 5 6 7 8", await AskAsync(cluster[0], Values));
        await UpdateAsync(cluster[0], "DELETE WHERE { ?s ?p ?o }; DROP ALL");
        Assert.Equal("", await AskAsync(cluster[0], Values));
        Assert.Equal("5 0", await AskAsync(cluster[0], Blocks));
    }

    static async Task<string> AskAsync(GraphDatabase graphs, string text)
    {
        using var turn = await graphs.EnterAsync(default);
        var query = new ParsedQuery(text, turn.Request());
        return await turn.ReadAsync(
            source => string.Join(' ', query.Select(source).SelectMany(row => row).Select(term => term!.Text)));
    }

    async Task<string> AskAsync(TestNode node, string text)
    {
        await using var graphs = Open(node);
        return await AskAsync(graphs, text);
    }

    async Task UpdateAsync(TestNode node, string text)
    {
        await using var graphs = Open(node);
        using var turn = await graphs.EnterAsync(default);
        var update = new Update(text, turn.Request());
        await turn.ChangeAsync(update.Run, update.Reads);
    }

    GraphDatabase Open(TestNode node) => new(_folder.FullName,
        new RegionAtoms(node.Shards, new ShardPlacement(Vocabulary.App, 2)), new GraphSettings(new QueryLimits()),
        TimeProvider.System, Assert.Fail);
}
