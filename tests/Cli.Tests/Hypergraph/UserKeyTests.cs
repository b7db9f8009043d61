using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Hypergraph;

/// <summary>Graphs of real nodes, used with access keys by the command line and by the clients of others.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class UserKeyTests(RunningNetwork network)
{
    /// <summary>Installs the package beside the tests, once.</summary>
    const string Fetch = "node -e 'fetch' && { [ -d sparql-fetch/node_modules/fetch-sparql-endpoint ] || npm install "
        + "--prefix sparql-fetch --no-audit --no-fund --ignore-scripts --prefer-offline fetch-sparql-endpoint@7.2.0; }";

    static readonly string[] WritesOwn = ["--allow", "graph:Write", "--on", "arn:aws:graph:::own"];

    DevnetLayout Layout => DevnetFile.Read(network.Home)!;

    string Port => $"http://127.0.0.1:{Layout.Nodes[0].AdminPort}";

    [ClientFact("curl --fail-with-body --version")]
    [Trait("speed", "slow")]
    public Task Curl_asks_and_changes() => RunAsync("bash", "sparql-curl.sh");

    [ClientFact("/usr/bin/python3 -c 'import SPARQLWrapper'")]
    [Trait("speed", "slow")]
    public Task So_does_sparqlwrapper() => RunAsync("/usr/bin/python3", "sparql-wrapper.py");

    [ClientFact(Fetch)]
    [Trait("speed", "slow")]
    public Task So_does_fetch_sparql_endpoint() => RunAsync("node", "sparql-fetch.mjs", "sparql-fetch");

    [Fact]
    public async Task A_key_has_its_graph_what_policies_allow_and_the_files_that_it_may_list()
    {
        var ann = await KeyAsync("graph-ann", WritesOwn);
        var graph = (await AsAsync(ann, "graph")).Output.Trim();
        Assert.Equal(graph + "\n", await network.MustAsync("hg", "graph", "graph-ann"));
        var bob = await KeyAsync("graph-bob", "--allow", "graph:Read,s3:ListBucket",
            "--on", "arn:aws:graph:::" + graph, "--on", "arn:aws:s3:::graph-open");
        var file = Path.Combine(network.Home, "ann.nt");
        await File.WriteAllTextAsync(file, "<urn:ann> <urn:p> \"1\" .\n");
        foreach (var bucket in (string[])["graph-open", "graph-shut"])
        {
            await network.MustAsync("fs", "mb", bucket);
            await network.MustAsync("fs", "cp", file, $"fs://{bucket}/k");
        }
        Assert.Equal(ExitCode.Ok, (await AsAsync(ann, "load", file, "--node", "n2")).Exit);
        Assert.Equal("<urn:ann> <urn:p> \"1\" .\n", (await AsAsync(ann, "dump", "--endpoint", Port)).Output);
        Assert.Equal($"<urn:ann> <urn:p> \"1\" <{graph}> .\n", (await AsAsync(bob, "dump")).Output);
        Assert.Equal("?b\ngraph-open\n", (await AsAsync(bob, "query", "SELECT ?b { ?f osx:inBucket ?b }")).Output);
        Assert.Equal(ExitCode.Denied, (await AsAsync(bob, "update", $"DROP GRAPH <{graph}>")).Exit);
        Assert.Equal(ExitCode.Denied, (await AsAsync(bob, "load", file)).Exit);
        Assert.Equal(ExitCode.Denied, (await AsAsync(ann + "x", "query", "ASK {}")).Exit);
        var root = AccessKey.Read(Layout.AccessKeyFile);
        Assert.Equal("true\n", (await AsAsync($"{root.AccessKeyId}:{root.SecretAccessKey}", "query",
            $"ASK {{ ?f osx:inBucket 'graph-shut' GRAPH <{graph}> {{ ?s ?p ?o }} }}", "--endpoint", Port)).Output);
        // This node has not met the key, so it has no word of it to keep for 3 s.
        await network.MustAsync("access", "revoke", ann.Split(':')[0]);
        Assert.Equal(ExitCode.Denied, (await AsAsync(ann, "query", "ASK {}", "--node", "n3")).Exit);
    }

    [Fact]
    public async Task Hyperedges_obey_the_rights_of_their_graph()
    {
        var owner = await KeyAsync("edge-owner", WritesOwn);
        var graph = (await AsAsync(owner, "graph")).Output.Trim();
        var reader = await KeyAsync("edge-reader", "--allow", "graph:Read", "--on", "arn:aws:graph:::" + graph);
        var other = await KeyAsync("edge-other", WritesOwn);
        Assert.Equal(ExitCode.Ok, (await AsAsync(owner, "edge", "put", "e", "a=x", "a=y")).Exit);
        foreach (var change in (string[])["edge put e a=z", "edge change e --add a=z", "edge rm e"])
            Assert.Equal(ExitCode.Denied, (await AsAsync(reader, [.. change.Split(' '), "--graph", graph])).Exit);
        foreach (var read in (string[])["ls --edges", "edge get e", "member e 1"])
        {
            string[] arguments = [.. read.Split(' '), "--graph", graph, "--endpoint", Port];
            Assert.Contains("data:y", (await AsAsync(reader, arguments)).Output, StringComparison.Ordinal);
            Assert.DoesNotContain("data:y", (await AsAsync(other, arguments)).Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_key_reads_obliviously_what_was_just_written_through_another_node()
    {
        var writer = await KeyAsync("oblivious-writer", WritesOwn);
        var graph = (await AsAsync(writer, "graph")).Output.Trim();
        var reader = await KeyAsync("oblivious-reader", "--allow", "graph:Read", "--on", "arn:aws:graph:::" + graph);
        string[] options = ["--graph", graph, "--endpoint", Port, "--quiet"];
        foreach (var value in (string[])["blue", "green"])
        {
            await AsAsync(writer, "kv", "put", "colour", value, "--node", "n2");
            Assert.Equal(value, (await AsAsync(reader, ["kv", "get", "--oblivious", "colour", .. options])).Output);
        }
        await AsAsync(writer, "kv", "rm", "colour", "--node", "n3");
        Assert.Equal(
            ExitCode.NotFound, (await AsAsync(reader, ["kv", "get", "--oblivious", "colour", .. options])).Exit);
        await AsAsync(writer, "update", "INSERT DATA { data:people:1 data:name 'Ada'@en }");
        var plain = await AsAsync(reader, ["get", "data:people:1", .. options]);
        Assert.Equal("<urn:data:people:1> <urn:data:name> \"Ada\"@en .\n", plain.Output);
        Assert.Equal(plain, await AsAsync(reader, ["get", "--oblivious", "urn:data:people:1", .. options]));
        Assert.Equal(ExitCode.NotFound, (await AsAsync(reader, ["get", "--oblivious", "urn:none", .. options])).Exit);
    }

    [Fact]
    public async Task A_key_that_may_do_all_opens_no_other_route()
    {
        using var client = new HttpClient { BaseAddress = new($"{Port}/api/v1/"), Timeout = RunningNetwork.Patience };
        client.DefaultRequestHeaders.Authorization
            = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(await KeyAsync("graph-all", "--allow", "*"))));
        Assert.Equal(200, (int)(await client.GetAsync("sparql")).StatusCode);
        foreach (var path in (string[])["status", "hypergraph/atoms", "palettes", "sparql/more"])
            Assert.Equal(401, (int)(await client.GetAsync(path)).StatusCode);
        foreach (var path in (string[])["session/token", "os/iam/ListUsers"])
            Assert.Equal(401, (int)(await client.PostAsync(path, null)).StatusCode);
    }

    [Theory]
    [InlineData(false, "id:secret", 403), InlineData(true, "any:" + AdminServer.Token, 403)]
    [InlineData(true, "id:secret", 401), InlineData(true, null, 401)]
    public async Task Under_another_host_name_only_a_key_is_looked_at_and_only_on_an_open_port(
        bool isOpen, string? pair, int status)
    {
        await using var server = await AdminServer.StartAsync(isOpenToOthers: isOpen);
        using var client = new HttpClient { BaseAddress = server.Url, DefaultRequestHeaders = { Host = "node.test" } };
        client.DefaultRequestHeaders.Authorization
            = pair is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)));
        Assert.Equal(status, (int)(await client.GetAsync("/api/v1/sparql")).StatusCode);
    }

    async Task<string> KeyAsync(string user, params string[] rights)
    {
        var key = JsonNode.Parse(await network.MustAsync(["access", "create", user, "-o", "json", .. rights]))!;
        return $"{key["accessKeyId"]}:{key["secretAccessKey"]}";
    }

    async Task<(int Exit, string Output)> AsAsync(string key, params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var exit = await CommandTree.RunAsync(
            new CliContext(output, error, name => name == CliContext.KeyVariable ? key : null),
            ["hg", .. arguments, "--home", network.Home, "--timeout", $"{RunningNetwork.Patience.TotalSeconds}"]);
        return (exit, output.ToString() + error);
    }

    async Task RunAsync(string program, string script, params string[] more)
    {
        var key = (await KeyAsync(script, WritesOwn)).Split(':');
        using var client = Process.Start(new ProcessStartInfo(
            program, [Path.GetFullPath($"../../../../Clients/{script}", AppContext.BaseDirectory), Port, .. more])
        {
            RedirectStandardError = true,
            Environment = { ["SPARQL_USERNAME"] = key[0], ["SPARQL_PASSWORD"] = key[1], ["no_proxy"] = "127.0.0.1" },
        })!;
        using var limit = new CancellationTokenSource(RunningNetwork.Patience);
        await using var late = limit.Token.Register(() => client.Kill(entireProcessTree: true));
        var errors = await client.StandardError.ReadToEndAsync();
        await client.WaitForExitAsync();
        Assert.True(client.ExitCode == 0, errors);
    }
}
