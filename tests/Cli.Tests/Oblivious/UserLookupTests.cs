using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Up;
using QuilActors.Client;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;

namespace QuilActors.Cli.Tests.Oblivious;

/// <summary>What passes between a real node and a user with an access key.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class UserLookupTests(RunningNetwork network)
{
    [Fact]
    public async Task The_transcripts_for_two_keys_and_a_missing_key_have_equal_sizes_and_counts()
    {
        using var node = await ConnectAsync("lookup-ann");
        using var graph = new Graph(node);
        var large = new string('x', 20_000);
        await graph.KeyValues("kv").PutAsync("a", "1");
        await graph.KeyValues("kv").PutAsync("a much longer key", large);
        var first = await ReadAsync(node, "a", "1");
        Assert.Equal(2, first.Sizes.Count);
        Assert.Equal(first.Sizes, (await ReadAsync(node, "a much longer key", large)).Sizes);
        Assert.Equal(first.Sizes, (await ReadAsync(node, "missing", null)).Sizes);
    }

    [Fact]
    public async Task Other_graphs_neither_change_a_users_replies_nor_can_be_read()
    {
        using var bob = await ConnectAsync("lookup-bob");
        using var eve = await ConnectAsync("lookup-eve");
        using var graph = new Graph(bob);
        var before = await ReadAsync(eve, "k", null);
        await graph.KeyValues("kv").PutAsync("k", "of bob");
        var (scope, fetch) = (await ReadAsync(bob, "k", "of bob")).Requests[^1];
        Assert.Equal(before.Replies, (await ReadAsync(eve, "k", null)).Replies);
        Assert.Equal(PageRequest.Stale(), await eve.ExchangeAsync(scope, fetch, CancellationToken.None));
        var bobs = Iris.Named(await network.MustAsync("hg", "graph", "lookup-bob"));
        foreach (var name in new[] { bobs, GraphRights.Common, Term.Iri("urn:no-such-graph") })
        {
            var refusal = await Assert.ThrowsAsync<GraphException>(
                () => eve.ExchangeAsync(scope with { Graph = name }, fetch, CancellationToken.None));
            Assert.Equal(GraphFault.Denied, refusal.Fault);
        }
    }

    static async Task<Transcript> ReadAsync(HttpEndpoint node, string key, string? expected)
    {
        var transcript = new Transcript(node);
        Assert.Equal(expected, await new ObliviousGraph(transcript, Term.DefaultGraph).GetAsync("kv", key));
        return transcript;
    }

    async Task<HttpEndpoint> ConnectAsync(string user)
    {
        var key = JsonNode.Parse(await network.MustAsync(
            "access", "create", user, "-o", "json", "--allow", GraphRights.Write, "--on", GraphRights.OwnArn))!;
        return new HttpEndpoint(new Uri($"http://127.0.0.1:{network.Layout.Nodes[0].AdminPort}"),
            $"{key["accessKeyId"]}", $"{key["secretAccessKey"]}");
    }

    sealed class Transcript(HttpEndpoint node) : ILookupEndpoint
    {
        public List<(LookupScope Scope, byte[] Bytes)> Requests { get; } = [];

        public List<byte[]> Replies { get; } = [];

        public List<(string, int, int)> Sizes
            => [.. Requests.Zip(Replies, static (sent, reply) => (sent.Scope.Key, sent.Bytes.Length, reply.Length))];

        public async Task<byte[]> ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel)
        {
            Requests.Add((scope, request));
            Replies.Add(await node.ExchangeAsync(scope, request, cancel));
            return Replies[^1];
        }
    }
}
