using System.Net;
using System.Text;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Hypergraph;

[Collection(nameof(RunningNetwork))]
public sealed class SparqlTests(RunningNetwork network)
{
    const string AsQuery = "application/sparql-query", AsForm = "application/x-www-form-urlencoded";

    string Token => File.ReadAllText(Path.Combine(network.Home, "n1", "admin.token")).Trim();

    [Fact]
    [Trait("speed", "slow")]
    public async Task What_is_loaded_twice_is_there_once_also_for_a_node_that_was_killed_and_lost_its_index()
    {
        const string Count = "SELECT (COUNT(*) AS ?n) FROM <urn:loaded> { ?s <urn:p>/<urn:q> ?o }";
        var file = Save("some people.TTL",
            string.Concat(Enumerable.Range(0, 300).Select(i => $"<urn:s> <urn:p> [ <urn:q> {i} ] .\r\n")));
        Assert.Equal("?n\n0\n", await network.MustAsync("hg", "query", Count, "--node", "n2"));
        await network.WithoutAsync(1, async () =>
        {
            Assert.Equal("inserted  301\n",
                await network.MustAsync("hg", "load", file, "--graph", "urn:loaded", "--skip", "299"));
            await network.MustAsync("hg", "load", file, "--graph", "urn:loaded");
            File.Delete(Assert.Single(
                Directory.GetFiles(Path.Combine(network.Home, "n2"), "shard-1.db", SearchOption.AllDirectories)));
        });
        Assert.Equal("n\r\n300\r\n", await network.MustAsync("hg", "query", Count, "--node", "n2", "--format", "CSV"));
        Assert.Equal(600, (await network.MustAsync("hg", "dump", "--graph", "urn:loaded")).Count(c => c == '\n'));
        Assert.Contains(
            "rows 300]", await network.MustAsync("hg", "explain", "--analyze", Count), StringComparison.Ordinal);
        Assert.Equal("{\"inserted\":0,\"deleted\":600}\n",
            await network.MustAsync("hg", "update", "DROP GRAPH <urn:loaded>", "-o", "jsonl"));
    }

    [Fact]
    public async Task Rows_and_documents_that_are_loaded_again_take_the_place_of_those_with_their_keys()
    {
        const string Joined = "SELECT ?title ?name ?part FROM <urn:shelf> { ?b data:title ?title ; "
            + "data:author/data:name ?name ; data:parts/data:name ?part } ORDER BY ?part";
        string[] load = ["hg", "load", "--graph", "urn:shelf", "--ref", "author=people"];
        await network.MustAsync([.. load, Save("people.csv", "id;name;note\r\n1;Ada;first\r\n2;Charles;\r\n"), Save(
            "books.json", """{"id":7,"title":"Notes","author":1,"parts":[{"name":"A"},{"name":"G"}]}""")]);
        Assert.Equal("title,name,part\r\nNotes,Ada,A\r\nNotes,Ada,G\r\n",
            await network.MustAsync("hg", "query", Joined, "--format", "csv"));
        await network.MustAsync([.. load, "--node", "n2", Save("people.csv", "id,name\n1,Ada Lovelace\n"),
            Save("books.jsonl", """{"id":7,"title":"Sketch","author":1,"parts":[{"name":"B"}]}""")]);
        Assert.Equal("title,name,part\r\nSketch,Ada Lovelace,B\r\n",
            await network.MustAsync("hg", "query", Joined, "--format", "csv", "--node", "n3"));
        var left = await network.MustAsync("hg", "dump", "--graph", "urn:shelf");
        Assert.Contains("Charles", left, StringComparison.Ordinal);
        Assert.DoesNotContain("first", left, StringComparison.Ordinal);
        Assert.DoesNotContain("parts/2", left, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_with_a_fault_stores_nothing()
    {
        var (exit, _, error) = await network.RunAsync(
            "", "hg", "load", Save("wrong.ttl", "<urn:wrong> <urn:p> 1 .\n<urn:a> no:p 2 ."));
        Assert.Equal(ExitCode.Failed, exit);
        Assert.Contains("wrong.ttl: line 2, column 9", error, StringComparison.Ordinal);
        Assert.Equal("false\n", await network.MustAsync("hg", "query", "ASK { <urn:wrong> ?p ?o }"));
    }

    [Fact]
    public async Task Files_are_asked_and_changed_without_a_node()
    {
        var data = Save("local.ttl", "<a> <urn:p> '\\u001B[2J' .");
        string[] alone = ["--base", "urn:x/", "--node", "none"];
        Assert.Equal("<urn:x/a> <urn:p> \"\\u001B[2J\" .\n", await network.MustAsync(["hg", "parse", data, .. alone]));
        Assert.Equal("?g       ?o\n<urn:g>  \\u001b[2J\n", await network.MustAsync(
            ["hg", "query", Save("a query.rq", "SELECT ?g ?o { GRAPH ?g { <a> ?p ?o } }"), "--graph", $"urn:g={data}",
                .. alone]));
        Assert.EndsWith("<urn:h> .\n", await network.MustAsync(
            ["hg", "update", "MOVE DEFAULT TO <urn:h>", "--data", data, .. alone]), StringComparison.Ordinal);
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "hg", "query", "no such.rq")).Exit);
    }

    [Fact]
    public async Task A_graph_is_put_added_to_replaced_and_deleted()
    {
        const string Graph = "graphs?graph=urn:store", Turtle = "text/turtle";
        Assert.Equal(404, (await SendAsync("HEAD", Graph)).Status);
        Assert.Equal(201, (await SendAsync("PUT", Graph, Turtle, "<urn:a> <urn:p> 'one' .")).Status);
        Assert.Equal(
            200, (await SendAsync("POST", Graph, "application/ld+json", """{"@id":"urn:a","urn:p":"two"}""")).Status);
        Assert.Equal(400, (await SendAsync("PUT", Graph, Turtle, "<urn:a> <urn:p> 'three', .")).Status);
        Assert.Equal(
            (200, "o\r\none\r\ntwo\r\n"), await SendAsync("POST", "sparql?default-graph-uri=urn:store", AsQuery,
            "SELECT ?o { ?s ?p ?o } ORDER BY ?o", ("Accept", "application/json;q=0.5, text/csv, */*;q=0.1")));
        Assert.Equal(200, (await SendAsync("PUT", Graph, Turtle, "<urn:a> <urn:p> 'two' .")).Status);
        Assert.Equal((200, "<urn:a> <urn:p> \"two\" .\n"), await SendAsync("GET", Graph));
        Assert.Equal(200, (await SendAsync("DELETE", Graph)).Status);
        Assert.Equal(404, (await SendAsync("DELETE", Graph)).Status);
    }

    [Theory]
    [InlineData(200, "GET", "sparql")]
    [InlineData(200, "GET", "sparql?query=ASK+{}")]
    [InlineData(200, "POST", "sparql", AsForm, "update=CLEAR+GRAPH+%3Curn:none%3E")]
    [InlineData(400, "GET", "sparql?update=CLEAR+GRAPH+%3Curn:none%3E")]
    [InlineData(400, "GET", "sparql?query=ASK{}&query=ASK{}")]
    [InlineData(400, "POST", "sparql", AsForm, "query=ASK{?s+?p+'%FF'}")]
    [InlineData(400, "DELETE", "graphs")]
    [InlineData(403, "POST", "graphs?default", "text/turtle", "<urn:f> a <urn:quilactors:os#File> .")]
    [InlineData(406, "GET", "sparql?query=ASK{}&format=ttl")]
    [InlineData(415, "POST", "sparql", "text/plain", "ASK {}")]
    public async Task A_request_has_this_status(
        int status, string method, string path, string? type = null, string body = "")
        => Assert.Equal(status, (await SendAsync(method, path, type, body)).Status);

    [Fact]
    public async Task A_get_may_list_hundreds_of_iris()
    {
        var iris = string.Concat(Enumerable.Range(0, 800).Select(i => $"<http://example.org/people/{i}> "));
        var query = Uri.EscapeDataString($"ASK {{ VALUES ?s {{ {iris} }} }}");
        Assert.Equal(200, (await SendAsync("GET", "sparql?query=" + query)).Status);
    }

    [Fact]
    public async Task A_long_answer_comes_whole_and_a_runaway_as_a_status()
    {
        Assert.Equal(
            10_001, (await SendAsync("POST", "sparql?format=tsv", AsQuery, Product(4))).Body.Count(c => c == '\n'));
        Assert.Equal(504, (await SendAsync("POST", "sparql?timeout=0.05", AsQuery, Product(10))).Status);
        Assert.Equal(413, (await SendAsync("POST", "sparql", AsQuery, new string(' ', 10_000_000))).Status);
        Assert.Equal(507, (await SendAsync("POST", "sparql", AsQuery, "ASK " + new string('{', 10_000))).Status);

        static string Product(int factors) => "SELECT * {"
            + string.Concat(Enumerable.Range(0, factors).Select(i => $"VALUES ?v{i} {{ 0 1 2 3 4 5 6 7 8 9 }}")) + "}";
    }

    [Fact]
    public async Task A_password_is_asked_for_and_taken_only_from_programs_and_only_for_graphs()
    {
        using var asking = new HttpClient(new HttpClientHandler { Credentials = new NetworkCredential("any", Token) });
        Assert.Contains("SPARQL11Query", await asking.GetStringAsync(UrlOf("sparql")), StringComparison.Ordinal);
        Assert.Equal(401, (await SendAsync("GET", "sparql", headers: Basic("wrong"))).Status);
        Assert.Equal(401, (await SendAsync("GET", "config", headers: Basic(Token))).Status);
        Assert.Equal(401, (await SendAsync("GET", "sparql", headers: [Basic(Token), ("Origin", "null")])).Status);

        static (string, string) Basic(string password)
            => ("Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes("any:" + password)));
    }

    Uri UrlOf(string path)
        => new($"http://127.0.0.1:{DevnetFile.Read(network.Home)!.Nodes[0].AdminPort}/api/v1/{path}");

    string Save(string name, string text)
    {
        var path = Path.Combine(network.Home, name);
        File.WriteAllText(path, text, Encoding.Unicode);
        return path;
    }

    async Task<(int Status, string Body)> SendAsync(
        string method, string path, string? type = null, string body = "", params (string Name, string Value)[] headers)
    {
        using var client = new HttpClient { Timeout = RunningNetwork.Patience };
        using var request = new HttpRequestMessage(new HttpMethod(method), UrlOf(path));
        request.Content = type is null ? null : new StringContent(body, null, type);
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        request.Headers.Authorization ??= new("Bearer", Token);
        using var answer = await client.SendAsync(request);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
