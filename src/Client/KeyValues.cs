using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>Texts by their keys. Each put is an entry of its own, and deletes the entries that it saw. With one
/// statement for a key, two puts through different nodes could each delete the value of the other.</summary>
public sealed class KeyValues
{
    static readonly Term Key = DataNames.Word("_key"), Version = DataNames.Word("_version");

    readonly Graph _graph;
    readonly string _name;
    readonly Term _class;

    internal KeyValues(Graph graph, string name) => (_graph, _name, _class) = (graph, name, ModelWords.ClassOf(name));

    /// <summary>Null where it has none. Of puts that did not see each other all readers take the same.</summary>
    public async Task<string?> GetAsync(string key, CancellationToken cancel = default)
    {
        var query = $"SELECT ?value {_graph.From}WHERE {{ {Entries(key)} }} ORDER BY DESC(?version) DESC(?e) LIMIT 1";
        // Shards catch up one by one, so a query beside a put may see its deletes and not yet its inserts.
        return ((await _graph.SelectAsync(query, cancel)).FirstOrDefault()
            ?? (await _graph.SelectAsync(query, cancel)).FirstOrDefault())?[0]!.Text;
    }

    public async Task PutAsync(string key, string value, CancellationToken cancel = default)
    {
        var entry = DataNames.Record(_name, "entry", ModelWords.Unique());
        var text = Graph.TextOf(new Quad(entry, RdfNames.Type, _class), new Quad(entry, Key, FieldValues.Text(key)),
            new Quad(entry, ModelWords.Value, FieldValues.Text(value)));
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

    /// <summary>In ordinal order.</summary>
    public async Task<List<string>> KeysAsync(string prefix = "", CancellationToken cancel = default)
        => [.. (await _graph.SelectAsync($"SELECT ?key {_graph.From}WHERE {{ {Entries(null)} "
                + $"FILTER(STRSTARTS(?key, {FieldValues.Text(prefix)})) }}", cancel))
            .Select(static row => row[0]!.Text).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Those of which all statements have arrived.</summary>
    string Entries(string? key) => $"?e {Key} {(key is null ? "?key" : FieldValues.Text(key))} ; a {_class} ; "
        + $"{Version} ?version ; {ModelWords.Value} ?value .";
}
