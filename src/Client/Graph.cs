using System.Text;
using QuilActors.Client.Endpoints;
using QuilActors.Client.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Sparql;

namespace QuilActors.Client;

/// <summary>One graph of a node or in memory: its records, keys and logs. All is done in SPARQL, so each refusal is a
/// <see cref="GraphException"/>. It may be used by several tasks at once.</summary>
public sealed class Graph : IDisposable
{
    /// <summary>Of the statements in one update; well below the budget of a text.</summary>
    internal const int PartBytesMax = 128 << 10;

    readonly ISparqlEndpoint _endpoint;
    readonly Term? _name;

    /// <summary>The default graph.</summary>
    public Graph(ISparqlEndpoint endpoint) => _endpoint = endpoint;

    Graph(ISparqlEndpoint endpoint, Term name) => (_endpoint, _name) = (endpoint, name);

    /// <summary>Between SELECT and WHERE.</summary>
    internal string From => _name is null ? "" : $"FROM {_name} ";

    /// <summary>Before an operation of an update.</summary>
    internal string With => _name is null ? "" : $"WITH {_name} ";

    /// <summary>Empty at first.</summary>
    public static Graph InMemory(QueryLimits? limits = null) => new(new MemoryEndpoint(limits ?? new QueryLimits()));

    /// <param name="node">Its admin port, like <c>http://127.0.0.1:8601</c>.</param>
    /// <param name="token">The content of its file <c>admin.token</c>.</param>
    public static Graph Connect(Uri node, string token) => new(new HttpEndpoint(node, token));

    /// <summary>Another graph of the same place. It ends with this one.</summary>
    public Graph Named(string iri) => new(_endpoint, Iris.Named(iri));

    /// <summary>The records of that class that have all required fields.</summary>
    public Match<T> Match<T>() where T : class, IRecord => new(this, new Question(RecordShape.Of(typeof(T))));

    public Task<T?> FindAsync<T>(string iri, CancellationToken cancel = default) where T : class, IRecord
    {
        var sought = Iris.Named(iri).Text;
        return Match<T>().Where(record => record.Iri == sought).FirstOrDefaultAsync(cancel);
    }

    public Task StoreAsync(IRecord record, CancellationToken cancel = default) => StoreAsync([record], cancel);

    /// <summary>Each takes the place of what was said of the fields of its type; all else that is said of it stays. All
    /// are checked before the first is stored.</summary>
    public async Task StoreAsync(IEnumerable<IRecord> records, CancellationToken cancel = default)
    {
        var byClass = records.Reverse().DistinctBy(static record => (record.GetType(), record.Iri))
            .ToLookup(static record => RecordShape.Of(record.GetType()), static record => (
                Subject: RecordShape.IriOf(record.Iri), Text: TextOf(RecordShape.Of(record.GetType()).Quads(record))));
        foreach (var ofClass in byClass)
        {
            var fields = string.Join(", ", ofClass.Key.Fields.Select(static field => field.Iri));
            foreach (var part in Parts(ofClass, static one => one.Text))
            {
                await UpdateAsync(Deletion(part.Select(static one => one.Subject), $"FILTER(?p IN ({fields}))")
                    + $";\n{With}INSERT {{\n{string.Concat(part.Select(static one => one.Text))}}} WHERE {{}}", cancel);
            }
        }
    }

    public Task RemoveAsync(IRecord record, CancellationToken cancel = default) => RemoveAsync([record.Iri], cancel);

    /// <summary>Deletes all that is said of each. References to them stay.</summary>
    public async Task RemoveAsync(IEnumerable<string> iris, CancellationToken cancel = default)
    {
        foreach (var part in Parts(iris.Select(RecordShape.IriOf).ToList(), static iri => iri.Text))
            await UpdateAsync(Deletion(part, ""), cancel);
    }

    public KeyValues KeyValues(string store) => new(this, store);

    /// <param name="time">For waiting while others append.</param>
    public EventLog EventLog(string name, TimeProvider? time = null) => new(this, name, time ?? TimeProvider.System);

    /// <summary>SPARQL as it is written: it names its graphs itself.</summary>
    public Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel = default)
        => _endpoint.SelectAsync(query, cancel);

    /// <inheritdoc cref="SelectAsync"/>
    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel = default)
        => _endpoint.UpdateAsync(update, cancel);

    public void Dispose()
    {
        if (_name is null)
            _endpoint.Dispose();
    }

    /// <summary>As a template has them.</summary>
    /// <exception cref="GraphException">No node would store one.</exception>
    internal static string TextOf(params IEnumerable<Quad> quads) => string.Concat(quads.Select(static quad =>
    {
        Statements.RequireStorable(quad);
        return $"{quad}\n";
    }));

    /// <summary>As many as go into one update, each time.</summary>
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
