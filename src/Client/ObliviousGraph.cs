using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client;

/// <summary>Reads from a graph without the node learning the key or subject, or whether it exists. Keep the instance:
/// it caches what all lookups in a store share. A response that fails verification throws a
/// <see cref="CryptographicException"/>; do not repeat that lookup on the same node. Thread-safe.</summary>
[Experimental(Experiments.Diagnostic)]
public sealed class ObliviousGraph
{
    const int AttemptsMax = 3;

    readonly ConcurrentDictionary<LookupScope, PageDownload> _downloads = new();
    readonly ILookupEndpoint _endpoint;
    readonly Term _graph;

    internal ObliviousGraph(ILookupEndpoint endpoint, Term graph) => (_endpoint, _graph) = (endpoint, graph);

    /// <summary>The value of a key in a key-value store, or null. The node learns the store's name.</summary>
    public async Task<string?> GetAsync(string store, string key, CancellationToken cancel = default)
    {
        var found = await FindAsync(ModelTerms.ClassOf(store), [FieldValues.Text(key)], cancel);
        return found[0] is { } value ? Encoding.UTF8.GetString(value) : null;
    }

    /// <summary>The triples that have this subject; none if it does not exist.</summary>
    public Task<List<Quad>> DescribeAsync(string iri, CancellationToken cancel = default)
        => DescribeAsync([iri], cancel);

    /// <summary>The triples that have these subjects, all from one state of the graph. The node learns at most the
    /// number of subjects, rounded up to a power of two.</summary>
    public async Task<List<Quad>> DescribeAsync(IEnumerable<string> iris, CancellationToken cancel = default)
    {
        Term[] subjects = [.. iris.Select(Iris.Named)];
        var records = await FindAsync(null, subjects, cancel);
        return [.. subjects.Zip(records).DistinctBy(static pair => pair.First).SelectMany(static pair
            => GraphRecords.StatementsOf(pair.First, pair.Second ?? []) ?? throw FailedCheck())];
    }

    static CryptographicException FailedCheck() => new("the node's answer to an oblivious lookup fails its checks");

    static byte[]? ValueOf(LookupResult result)
        => result.Status == ObliviousStatus.Ok ? result.Record : throw FailedCheck();

    async Task<byte[]?[]> FindAsync(Term? store, Term[] sought, CancellationToken cancel)
    {
        Bytes32[] names = [.. sought.Select(static term => PageRecord.NameOf(term.Text))];
        var scope = new LookupScope(_graph, store);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var cached = _downloads.TryGetValue(scope, out var kept) ? kept : null;
            var client = new PageClient(names, cached, RandomNumberGenerator.GetBytes);
            if (await TryExchangeAsync(scope, client, cancel))
                return [.. Enumerable.Range(0, names.Length).Select(client.Open).Select(ValueOf)];
        }
        throw new GraphException(GraphFault.Unavailable,
            $"the node evicted its table {AttemptsMax} times during the lookup", "try again, or ask another node");
    }

    /// <summary>False if the node no longer has the table. Nothing here depends on the names or the results.</summary>
    async Task<bool> TryExchangeAsync(LookupScope scope, PageClient client, CancellationToken cancel)
    {
        var status = ObliviousStatus.Ok;
        while (status == ObliviousStatus.Ok && client.Request is { } request)
            status = client.Take(await _endpoint.ExchangeAsync(scope, request, cancel));
        if (client.Download is { } download)
            _downloads[scope] = download;
        return status switch
        {
            ObliviousStatus.Ok => true,
            ObliviousStatus.Stale => false,
            _ => throw FailedCheck(),
        };
    }
}
