using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>A key-value store of strings. Each put creates a new entry and deletes the entries it observed. With one
/// statement per key, concurrent puts through different nodes could delete each other's values.</summary>
public sealed class KeyValues
{
    static readonly Term Key = DataNames.Word("_key"), Version = DataNames.Word("_version");

    readonly Graph _graph;
    readonly string _name;
    readonly Term _class;

    internal KeyValues(Graph graph, string name) => (_graph, _name, _class) = (graph, name, ModelTerms.ClassOf(name));

    /// <summary>Returns null for a missing key. After concurrent puts, all readers pick the same value.</summary>
    public async Task<string?> GetAsync(string key, CancellationToken cancel = default)
    {
        var query = $"SELECT ?value {_graph.From}WHERE {{ {Entries(key)} }} ORDER BY DESC(?version) DESC(?e) LIMIT 1";
        // Shards catch up one by one, so a query concurrent with a put may see its deletes before its inserts.
        return ((await _graph.SelectAsync(query, cancel)).FirstOrDefault()
            ?? (await _graph.SelectAsync(query, cancel)).FirstOrDefault())?[0]!.Text;
    }

    public async Task PutAsync(string key, string value, CancellationToken cancel = default)
    {
        var entry = DataNames.Record(_name, "entry", ModelTerms.Unique());
        var text = Graph.TextOf(new Quad(entry, RdfNames.Type, _class), new Quad(entry, Key, FieldValues.Text(key)),
            new Quad(entry, ModelTerms.Value, FieldValues.Text(value)));
        await _graph.UpdateAsync($$"""
            {{_graph.With}}DELETE { ?e ?p ?o } INSERT { {{text}} {{entry}} {{Version}} ?next } WHERE {
              { SELECT (MAX(?version) AS ?last) { {{Entries(key)}} } }
              BIND(COALESCE(?last + 1, 1) AS ?next)
              OPTIONAL { {{Entries(key)}} ?e ?p ?o }
            }
            """, cancel);
    }

    /// <returns>Whether it had a value.</returns>
    public async Task<bool> RemoveAsync(string key, CancellationToken cancel = default)
        => (await _graph.UpdateAsync(
            $"{_graph.With}DELETE {{ ?e ?p ?o }} WHERE {{ {Entries(key)} ?e ?p ?o }}", cancel)).Deleted > 0;

    /// <summary>Lists the keys with this prefix in ordinal order.</summary>
    public async Task<List<string>> KeysAsync(string prefix = "", CancellationToken cancel = default)
        => [.. (await _graph.SelectAsync($"SELECT ?key {_graph.From}WHERE {{ {Entries(null)} "
                + $"FILTER(STRSTARTS(?key, {FieldValues.Text(prefix)})) }}", cancel))
            .Select(static row => row[0]!.Text).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>A pattern that matches the entries whose statements have all arrived.</summary>
    string Entries(string? key) => $"?e {Key} {(key is null ? "?key" : FieldValues.Text(key))} ; a {_class} ; "
        + $"{Version} ?version ; {ModelTerms.Value} ?value .";
}
