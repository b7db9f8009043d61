using QuilActors.Protocols.Hypergraph.Stores;

namespace QuilActors.Client;

/// <summary>A key-value store of strings.</summary>
public sealed class KeyValues
{
    readonly Graph _graph;
    readonly KeyValueSparql _sparql;

    internal KeyValues(Graph graph, string name)
        => (_graph, _sparql) = (graph, new KeyValueSparql(name, graph.From, graph.With));

    /// <summary>Returns null for a missing key. After concurrent puts, all readers pick the same value.</summary>
    public async Task<string?> GetAsync(string key, CancellationToken cancel = default)
    {
        var query = _sparql.Get(key);
        // In a store without transactions, a query concurrent with a put may see its deletes before its inserts.
        return ((await _graph.SelectAsync(query, cancel)).FirstOrDefault()
            ?? (await _graph.SelectAsync(query, cancel)).FirstOrDefault())?[0]!.Text;
    }

    public async Task PutAsync(string key, string value, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        await _graph.UpdateAsync(_sparql.Set(key, value, ModelTerms.Unique()), cancel);
    }

    /// <summary>Atomically changes a key if it has the expected value. Null stands for a missing key, so a null
    /// <paramref name="expected"/> creates the key, and a null <paramref name="value"/> removes it.</summary>
    /// <returns>Whether the key had the expected value.</returns>
    public async Task<bool> CompareAndSetAsync(
        string key, string? expected, string? value, CancellationToken cancel = default)
    {
        if (expected is null && value is null)
            return await GetAsync(key, cancel) is null;
        var (inserted, deleted) = await _graph.UpdateAtomicallyAsync(
            _sparql.CompareAndSet(key, expected, value, ModelTerms.Unique()), cancel);
        return inserted + deleted > 0;
    }

    /// <returns>Whether it had a value.</returns>
    public async Task<bool> RemoveAsync(string key, CancellationToken cancel = default)
        => (await _graph.UpdateAsync(_sparql.Set(key, null, ""), cancel)).Deleted > 0;

    /// <summary>Lists the keys with this prefix in ordinal order.</summary>
    public async Task<List<string>> KeysAsync(string prefix = "", CancellationToken cancel = default)
        => [.. (await _graph.SelectAsync(_sparql.Keys(prefix), cancel))
            .Select(static row => row[0]!.Text).Distinct().Order(StringComparer.Ordinal)];
}
