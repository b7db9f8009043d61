using QuilActors.Protocols.Hypergraph.Models;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Protocols.Hypergraph.Stores;

/// <summary>The SPARQL of a key-value store. Each put creates a new entry and deletes those that it observed. Without
/// transactions a key can get several entries; the one with the highest version and IRI counts.</summary>
/// <param name="store">Its name.</param>
/// <param name="fromClause">The FROM clause of a named graph.</param>
/// <param name="withClause">The WITH clause of a named graph.</param>
sealed class KeyValueSparql(string store, string fromClause = "", string withClause = "")
{
    public const string DefaultStore = "kv";

    public static readonly Term Key = DataNames.Word("_key"), Version = DataNames.Word("_version");
    public static readonly Term Value = DataNames.Word("_value");

    const string Newest = "ORDER BY DESC(?version) DESC(?e) LIMIT 1";

    readonly (string Name, Term Class) _store = (store, ClassOf(store));

    /// <summary>The class of a store's or a log's entries.</summary>
    /// <exception cref="GraphException">The name is empty or too long.</exception>
    public static Term ClassOf(string name) => !string.IsNullOrWhiteSpace(name) && name.Length <= 255
        ? DataNames.Word(FieldValues.Text(name).Text)
        : throw new GraphException(GraphFault.Syntax, "a store or log name must have 1 to 255 characters");

    public string Get(string key) => $"SELECT ?value {fromClause}WHERE {{ {Entries(key)} }} {Newest}";

    public string Keys(string prefix) => $"SELECT ?key {fromClause}WHERE {{ {Entries(null)} "
        + $"FILTER(STRSTARTS(?key, {FieldValues.Text(prefix)})) }}";

    /// <summary>Sets a key, or removes it if the value is null. The id of the entry must be unique.</summary>
    public string Set(string key, string? value, string entryId) => Update(key, value, entryId, "");

    /// <summary>Like <see cref="Set"/>, but changes nothing unless the key has the expected value, or is missing if
    /// that is null.</summary>
    public string CompareAndSet(string key, string? expected, string? value, string entryId)
        => Update(key, value, entryId, expected is null
            ? $"{{ SELECT (COUNT(*) AS ?count) {{ {Entries(key)} }} }} FILTER(?count = 0)"
            : $"{{ SELECT (STR(?value) AS ?current) {{ {Entries(key)} }} {Newest} }} "
                + $"FILTER(?current = {FieldValues.Text(expected)})");

    string Update(string key, string? value, string entryId, string condition)
    {
        if (value is null)
            return $"{withClause}DELETE {{ ?e ?p ?o }} WHERE {{ {condition} {Entries(key)} ?e ?p ?o }}";
        var entry = DataNames.Record(_store.Name, "entry", entryId);
        Quad[] quads =
        [
            new(entry, RdfNames.Type, _store.Class), new(entry, Key, FieldValues.Text(key)),
            new(entry, Value, FieldValues.Text(value)),
        ];
        Array.ForEach(quads, Statements.RequireStorable);
        var text = string.Join('\n', quads);
        return $$"""
            {{withClause}}DELETE { ?e ?p ?o } INSERT { {{text}} {{entry}} {{Version}} ?next } WHERE {
              {{condition}}
              { SELECT (MAX(?version) AS ?last) { {{Entries(key)}} } }
              BIND(COALESCE(?last + 1, 1) AS ?next)
              OPTIONAL { {{Entries(key)}} ?e ?p ?o }
            }
            """;
    }

    /// <summary>A pattern that matches the entries whose statements have all arrived.</summary>
    string Entries(string? key) => $"?e {Key} {(key is null ? "?key" : FieldValues.Text(key))} ; a {_store.Class} ; "
        + $"{Version} ?version ; {Value} ?value .";
}
