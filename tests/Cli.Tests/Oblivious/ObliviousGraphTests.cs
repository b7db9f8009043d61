using QuilActors.Client;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Cli.Tests.Oblivious;

public sealed class ObliviousGraphTests
{
    [Fact]
    public async Task It_reads_what_a_plain_read_does()
    {
        using var graph = Graph.InMemory();
        var (store, reader) = (graph.KeyValues("my store"), graph.Oblivious());
        foreach (var value in new[] { "", "größe\n😀", new string('x', 60_000) })
        {
            await store.PutAsync(" k", value);
            Assert.Equal(value, await reader.GetAsync("my store", " k"));
        }
        Assert.Null(await reader.GetAsync("other", " k"));
        Assert.Null(await graph.Named("urn:other").Oblivious().GetAsync("my store", " k"));
        await graph.UpdateAsync("""
            INSERT DATA {
              <urn:c> a data:kv ; data:_key 'k' ; data:_version 9 ; data:_value 'older' .
              <urn:b> a data:kv ; data:_key 'k' ; data:_version 10 ; data:_value 'chosen' .
              <urn:a> a data:kv ; data:_key 'k' ; data:_version 10 ; data:_value 'concurrent' .
              <urn:d> a data:kv ; data:_key 'k' ; data:_version 11 .
            }
            """);
        Assert.Equal("chosen", await graph.KeyValues("kv").GetAsync("k"));
        Assert.Equal("chosen", await reader.GetAsync("kv", "k"));
        Assert.Equal(7, (await reader.DescribeAsync(["urn:a", "urn:none", "urn:d", "urn:a"])).Count);
    }

    [Fact]
    public async Task A_lookup_starts_again_after_an_eviction_but_not_for_ever()
    {
        using var memory = new MemoryEndpoint(new QueryLimits());
        await memory.UpdateAsync("INSERT DATA { <urn:a> <urn:p> 1 }", CancellationToken.None);
        Assert.Single(await ReadAsync(2));
        Assert.Equal(GraphFault.Unavailable, (await Assert.ThrowsAsync<GraphException>(() => ReadAsync(3))).Fault);

        Task<List<Quad>> ReadAsync(int evictions)
            => new ObliviousGraph(new Evicting(memory, evictions), Term.DefaultGraph).DescribeAsync("urn:a");
    }

    sealed class Evicting(ILookupEndpoint inner, int evictions) : ILookupEndpoint
    {
        public Task<byte[]> ExchangeAsync(LookupScope scope, byte[] request, CancellationToken cancel)
            => !PageRequest.Parse(request).Table.IsZero && evictions-- > 0
                ? Task.FromResult(PageRequest.Stale())
                : inner.ExchangeAsync(scope, request, cancel);
    }
}
