using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>Finds the hyperedges of a file. Their keys are in an index, and their members are read from the shards.
/// </summary>
sealed class FileEdges(OrderedIndex index, Func<AtomKey, AtomFact?> known)
{
    /// <summary>A download needs the same edge for thousands of blocks, so edges with this many members in total stay
    /// decoded.</summary>
    const int CachedMembersMax = 1 << 15;

    /// <summary>The memory of an edge without members, counted in members.</summary>
    const int EdgeWeight = 16;

    readonly Dictionary<AtomKey, AtomContent> _cached = [];
    int _cachedMembers;

    public static bool HasExtents(AtomContent edge)
        => edge.Members.Any(static member => member.Role == Vocabulary.RoleExtent);

    public void Add(Bytes32 file, AtomContent edge) => index.Put(RowKey(file, edge), []);

    /// <returns>Whether it was there.</returns>
    public bool Remove(Bytes32 file, AtomContent edge) => index.Remove(RowKey(file, edge)) is not null;

    /// <summary>The edge with the extents, if any, comes first.</summary>
    public IEnumerable<AtomKey> KeysOf(Bytes32 file)
        => index.Scan(file.ToArray()).Select(static entry => AtomKey.Read(entry.Key.AsSpan(^AtomKey.Length)));

    /// <summary>Null if the shards have no record of it. An edge's address determines its members.</summary>
    public AtomContent? Read(AtomKey key)
    {
        if (_cached.TryGetValue(key, out var edge) || (edge = known(key)?.Content) is null)
            return edge;
        if (_cachedMembers > CachedMembersMax)
        {
            _cached.Clear();
            _cachedMembers = 0;
        }
        _cachedMembers += edge.Members.Count + EdgeWeight;
        return _cached[key] = edge;
    }

    static byte[] RowKey(Bytes32 file, AtomContent edge)
        => [.. file.ToArray(), (byte)(HasExtents(edge) ? 0 : 1), .. edge.Key.ToArray()];
}
