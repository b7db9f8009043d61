using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Hypergraph.Generated;
using QuilActors.Cli.Tests.Up;
using QuilActors.Client;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Tests.Hypergraph;

[Collection(nameof(RunningNetwork))]
public sealed class ClientTests(RunningNetwork network)
{
    [Fact]
    public async Task Records_stored_through_one_node_are_matched_through_another_and_refusals_are_the_same()
    {
        using Graph one = Connect(0), other = Connect(1), stranger = Connect(0, "wrong");
        var (things, all) = (MatchTests.Things, other.Named("urn:things").Match<Thing>());
        await one.Named("urn:things").StoreAsync(things);
        Assert.Equal(things, await all.OrderBy(t => t.Iri).ToListAsync());
        Assert.Equal(0, await other.Match<Thing>().CountAsync());
        await one.Named("urn:things").RemoveAsync(things[3]);
        Assert.Equal(["Ada"], await all.Where(t => t.Name == things[2].Name || t.Count == 10)
            .Select(t => t.Parent!.Follow().Parent!.Follow().Name).ToListAsync());

        var huge = new string('x', 2 << 20);
        Assert.Equal("text",
            (await Assert.ThrowsAsync<GraphException>(() => all.Where(t => t.Name == huge).CountAsync())).Budget);
        Assert.Equal(GraphFault.Denied,
            (await Assert.ThrowsAsync<GraphException>(() => stranger.Match<Thing>().CountAsync())).Fault);
    }

    [Fact]
    public async Task Writers_through_all_nodes_get_each_position_of_a_log_once()
    {
        var positions = await Task.WhenAll(Enumerable.Range(1, 3).Select(node => network.MustAsync(
            "hg", "log", "append", "race", $"{node}a", $"{node}b", "--node", $"n{node}", "--graph", "urn:logs")));
        using var graph = Connect(2);
        var events = await graph.Named("urn:logs").EventLog("race").ReadAsync().ToListAsync();
        Assert.Equal([1L, 2, 3, 4, 5, 6], events.Select(one => one.Position));
        Assert.Equal(positions.SelectMany(lines => lines.TrimEnd().Split('\n')),
            events.OrderBy(one => one.Value, StringComparer.Ordinal).Select(one => $"{one.Position}"));
        Assert.EndsWith($"Z  {events[4].Value}\n", await network.MustAsync(
            "hg", "log", "read", "race", "--from", "5", "--limit", "1", "--graph", "urn:logs"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_is_put_replaced_listed_and_removed_through_any_node()
    {
        await network.MustAsync("hg", "kv", "put", "a \"key\"", "one");
        await network.MustAsync("hg", "kv", "put", "a \"key\"", "two\r\n", "--node", "n2");
        Assert.Equal("two\r\n", await network.MustAsync("hg", "kv", "get", "a \"key\"", "--node", "n3"));
        Assert.Equal("a \"key\"\n", await network.MustAsync("hg", "kv", "ls", "a "));
        await network.MustAsync("hg", "kv", "rm", "a \"key\"", "--node", "n3");
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "hg", "kv", "get", "a \"key\"")).Exit);
    }

    [Fact]
    public async Task A_reference_that_names_no_column_is_refused_and_stored_rows_are_checked()
    {
        string[] load = ["hg", "load", Save("pet.csv", "id,keeper\n1,2\n"), "--graph", "urn:pets"];
        string[] check = ["hg", "schema", "--check", "--graph", "urn:pets", Save("pets.ttl", """
            PREFIX s: <http://www.w3.org/2000/01/rdf-schema#> PREFIX : <urn:data:> :pet a s:Class .
            :keeper s:domain :pet ; s:range :pet ; <https://types.quilibrium.com/qcl/order> 0 .
            """)];
        Assert.Equal(
            (ExitCode.Usage, "", "quil: --ref names no column or field: 'keper'\nhint: there are id, keeper\n"),
            await network.RunAsync("", [.. load, "--ref", "keper=pet"]));
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", check)).Exit);
        await network.MustAsync([.. load, "--ref", "Keeper=pet"]);
        Assert.StartsWith("data:pet:1 in <urn:pets>: data:keeper refers to data:pet:2",
            (await network.RunAsync("", check)).Output, StringComparison.Ordinal);
    }

    Graph Connect(int node, string? token = null) => Graph.Connect(
        new Uri($"http://127.0.0.1:{DevnetFile.Read(network.Home)!.Nodes[node].AdminPort}"),
        token ?? File.ReadAllText(Path.Combine(network.Home, $"n{node + 1}", "admin.token")));

    string Save(string name, string text)
    {
        File.WriteAllText(Path.Combine(network.Home, name), text);
        return Path.Combine(network.Home, name);
    }
}
