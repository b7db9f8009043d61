using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Tests.Hypergraph;

/// <summary>Users' hyperedges on real nodes.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class EdgeCommandTests(RunningNetwork network)
{
    [Fact]
    public async Task Concurrent_appends_through_two_nodes_get_distinct_positions()
    {
        await HgAsync("edge put team player=p --graph urn:edges:team");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(
            i => HgAsync($"edge change team --add player=p --graph urn:edges:team --node n{1 + i % 2}")));
        var edge = JsonNode.Parse(await HgAsync("edge get team --graph urn:edges:team --node n3 -o json"))!;
        Assert.Equal(5, edge["members"]!.AsArray().Count);
    }

    [Fact]
    public async Task A_loaded_edge_survives_an_export_in_every_format()
    {
        var file = Path.Combine(network.Home, "sale.jsonl");
        await File.WriteAllTextAsync(file, """{"id": 1, "buyer": 7, "item": [3, 1, 3], "note": "paid"}""");
        await HgAsync("load --role buyer=people --role item=goods --graph urn:edges:loaded", file);
        var loaded = await HgAsync("edge get data:sale:1 --graph urn:edges:loaded -o json");
        Assert.Equal("7313",
            string.Concat(JsonNode.Parse(loaded)!["members"]!.AsArray().Select(one => $"{one!["target"]}"[^1])));
        foreach (var format in RdfFormat.OfTriples)
        {
            file = Path.ChangeExtension(file, $"{format}");
            await File.WriteAllTextAsync(file, await HgAsync($"dump --graph urn:edges:loaded --format {format}"));
            await HgAsync($"load --graph urn:edges:{format}", file);
            Assert.Equal(loaded, await HgAsync($"edge get data:sale:1 --graph urn:edges:{format} -o json"));
        }
    }

    [Fact]
    public async Task An_edge_is_listed_among_the_atoms_and_its_address_finds_a_member()
    {
        await HgAsync("edge put trip stop=rome stop=oslo --class route --graph urn:edges:trip");
        var head = new Quad(Term.Iri("urn:data:trip"), RdfNames.Type, EdgeStatements.Class, Term.Iri("urn:edges:trip"));
        var address = Statements.ContentOf(default, head).Id.Data.ToString()[..16];
        Assert.Contains("data:oslo", await HgAsync("member trip 1 --graph urn:edges:trip"), StringComparison.Ordinal);
        Assert.Matches(@"hyperedge +urn:data:route .* 2\s*$", await HgAsync($"ls --prefix {address} -o wide"));
        Assert.Contains("data:rome", await HgAsync($"member {address} 0"), StringComparison.Ordinal);
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "hg", "member", address, "2")).Exit);
    }

    Task<string> HgAsync(string line, params string[] more) => network.MustAsync(["hg", .. line.Split(' '), .. more]);
}
