using System.Diagnostics.CodeAnalysis;
using System.Text;
using QuilActors.Client.Endpoints;
using QuilActors.Client.Linq;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client;

/// <summary>The client for one RDF graph, on a node or in memory: records, key-value stores and event logs. Every
/// operation runs as SPARQL and reports errors as a <see cref="GraphException"/>. Thread-safe.</summary>
public sealed class Graph : IDisposable
{
    /// <summary>The target size of the statements in one update; well below the request size limit.</summary>
    internal const int PartBytesMax = 128 << 10;

    readonly ISparqlEndpoint _endpoint;
    readonly Term? _name;

    /// <summary>The default graph.</summary>
    public Graph(ISparqlEndpoint endpoint) => _endpoint = endpoint;

    Graph(ISparqlEndpoint endpoint, Term name) => (_endpoint, _name) = (endpoint, name);

    /// <summary>The hyperedges of this graph.</summary>
    public Hyperedges Edges => new(this);

    /// <summary>Whether the endpoint has atomic updates of its own. The interface's default may forward to a store
    /// without transactions.</summary>
    internal bool OffersTransactions => _endpoint is MemoryEndpoint
        || !_endpoint.GetType().GetInterfaceMap(typeof(ISparqlEndpoint)).TargetMethods.Any(static method
            => method is { Name: nameof(ISparqlEndpoint.UpdateAtomicallyAsync), DeclaringType.IsInterface: true });

    /// <summary>The FROM clause, placed between SELECT and WHERE.</summary>
    internal string From => _name is null ? "" : $"FROM {_name} ";

    /// <summary>The WITH clause, placed before each update operation.</summary>
    internal string With => _name is null ? "" : $"WITH {_name} ";

    /// <summary>Creates an empty in-memory graph.</summary>
    public static Graph InMemory(QueryLimits? limits = null) => new(new MemoryEndpoint(limits ?? new QueryLimits()));

    /// <param name="node">Its admin port, like <c>http://127.0.0.1:8601</c>. Use HTTPS across a network, because each
    /// request has the token.</param>
    /// <param name="token">The content of its file <c>admin.token</c>.</param>
    public static Graph Connect(Uri node, string token) => new(new HttpEndpoint(node, token));

    /// <summary>Connects as the user of an access key, whose own graph is then the default graph.</summary>
    /// <param name="node">Its admin port. Use HTTPS across a network, because each request has the secret.</param>
    /// <param name="keyId">The id of the access key.</param>
    /// <param name="secret">Its secret.</param>
    public static Graph Connect(Uri node, string keyId, string secret) => new(new HttpEndpoint(node, keyId, secret));

    /// <summary>Creates a reader that hides from the node what it looks up in this graph.</summary>
    /// <exception cref="NotSupportedException">The graph has a custom endpoint.</exception>
    [Experimental(Experiments.Diagnostic)]
    public ObliviousGraph Oblivious() => _endpoint is ILookupEndpoint lookups
        ? new ObliviousGraph(lookups, _name ?? Term.DefaultGraph)
        : throw new NotSupportedException("oblivious lookups need a graph from Graph.Connect or Graph.InMemory");

    /// <summary>A named graph on the same endpoint, usable until the default graph is disposed.</summary>
    public Graph Named(string iri) => new(_endpoint, Iris.Named(iri));

    /// <summary>The records of that class that have all required fields.</summary>
    public Match<T> Match<T>() where T : class, IRecord => new(this, new QueryModel(RecordShape.Of(typeof(T))));

    public Task<T?> FindAsync<T>(string iri, CancellationToken cancel = default) where T : class, IRecord
    {
        var sought = Iris.Named(iri).Text;
        return Match<T>().Where(record => record.Iri == sought).FirstOrDefaultAsync(cancel);
    }

    public Task StoreAsync(IRecord record, CancellationToken cancel = default) => StoreAsync([record], cancel);

    /// <summary>Upserts records: replaces the fields that each record's type declares and keeps all other statements
    /// about it. All records are validated before the first is stored.</summary>
    public async Task StoreAsync(IEnumerable<IRecord> records, CancellationToken cancel = default)
    {
        var byClass = records.Reverse().DistinctBy(static record => (record.GetType(), record.Iri))
            .ToLookup(static record => RecordShape.Of(record.GetType()), static record => (
                Subject: RecordShape.IriOf(record.Iri), Text: TextOf(RecordShape.Of(record.GetType()).Quads(record))));
        foreach (var ofClass in byClass)
        {
            var fields = string.Join(", ", ofClass.Key.Fields.Select(static field => field.Iri));
            var isReplaced = string.Join(" || ", ofClass.Key.Fields.Where(static field => field.Declared.IsRole)
                .Select(static role => EdgeSparql.IsPositionIn(role.Iri)).Prepend($"?p IN ({fields})"));
            foreach (var part in Parts(ofClass, static one => one.Text))
            {
                await UpdateAsync(Deletion(part.Select(static one => one.Subject), $"FILTER({isReplaced})")
                    + $";\n{With}INSERT {{\n{string.Concat(part.Select(static one => one.Text))}}} WHERE {{}}", cancel);
            }
        }
    }

    public Task RemoveAsync(IRecord record, CancellationToken cancel = default) => RemoveAsync([record.Iri], cancel);

    /// <summary>Deletes all statements about these records. References to them remain.</summary>
    public async Task RemoveAsync(IEnumerable<string> iris, CancellationToken cancel = default)
    {
        foreach (var part in Parts(iris.Select(RecordShape.IriOf).ToList(), static iri => iri.Text))
            await UpdateAsync(Deletion(part, ""), cancel);
    }

    public KeyValues KeyValues(string store) => new(this, store);

    /// <param name="time">The clock used to wait for other writers.</param>
    public EventLog EventLog(string name, TimeProvider? time = null) => new(this, name, time ?? TimeProvider.System);

    /// <summary>Runs SPARQL unchanged; the text must name its own graphs.</summary>
    public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel = default)
        => _endpoint.SelectAsync(query, cancel);

    /// <inheritdoc cref="SelectAsync"/>
    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel = default)
        => _endpoint.UpdateAsync(update, cancel);

    /// <summary>Like <see cref="UpdateAsync"/>, but fails on a network that has no transactions yet.</summary>
    public Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel = default)
        => _endpoint.UpdateAtomicallyAsync(update, cancel);

    public void Dispose()
    {
        if (_name is null)
            _endpoint.Dispose();
    }

    /// <summary>Formats statements for an update template.</summary>
    /// <exception cref="GraphException">A node would refuse one of them.</exception>
    internal static string TextOf(params IEnumerable<Quad> quads) => string.Concat(quads.Select(static quad =>
    {
        Statements.RequireStorable(quad);
        return $"{quad}\n";
    }));

    /// <summary>Splits items into batches that each fit one update.</summary>
    internal static IEnumerable<List<T>> Parts<T>(IEnumerable<T> items, Func<T, string> text, int most = 10_000)
    {
        var (part, bytes) = (new List<T>(), 0);
        foreach (var item in items)
        {
            part.Add(item);
            if ((bytes += Encoding.UTF8.GetByteCount(text(item))) < PartBytesMax && part.Count < most)
                continue;
            yield return part;
            (part, bytes) = ([], 0);
        }
        if (part.Count > 0)
            yield return part;
    }

    string Deletion(IEnumerable<Term> subjects, string filter)
        => $"{With}DELETE {{ ?s ?p ?o }} WHERE {{ VALUES ?s {{ {string.Join(' ', subjects)} }} ?s ?p ?o {filter} }}";
}
