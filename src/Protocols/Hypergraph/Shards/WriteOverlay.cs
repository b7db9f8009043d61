using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The net effect of consecutive transactions. It takes precedence over shards that may hold any subset of
/// their writes. Immutable.</summary>
sealed class WriteOverlay
{
    readonly Dictionary<Bytes32, ReadOnlyMemory<byte>> _bodies = [];

    /// <param name="parts">The parts of their write sets, in commit order.</param>
    public WriteOverlay(IEnumerable<byte[]> parts)
    {
        foreach (var write in parts.SelectMany(WriteSet.Read))
            _bodies[write.Address] = write.Body;
    }

    public static WriteOverlay Empty { get; } = new([]);

    public bool IsEmpty => _bodies.Count == 0;

    public IEnumerable<AtomKey> Keys(Bytes32 app) => _bodies.Keys.Select(address => AtomKey.Vertex(app, address));

    public bool Covers(AtomKey key) => key.Kind == AtomKind.Vertex && _bodies.ContainsKey(key.Id.Data);

    /// <summary>The atom of a covered key, without timestamps and authors; null if it is deleted.</summary>
    public AtomHistory? Find(AtomKey key) => _bodies[key.Id.Data] is { IsEmpty: false } body
        ? new AtomHistory(
            [.. new StatementWrite(key.Id.Data, body).Ops(key.Id.App).Select(static op => Op.Cover(op, 0, default))])
        : null;

    /// <summary>The stored atoms of all shards, as they are after the transactions.</summary>
    public IEnumerable<AtomHistory> Over(IEnumerable<AtomHistory> stored, Bytes32 app)
        => stored.Where(atom => !Covers(atom.Key)).Concat(Keys(app).Select(Find).OfType<AtomHistory>());
}
