namespace QuilActors.Protocols.Hypergraph;

/// <summary>What a shard has applied since the state that a stored index describes.</summary>
/// <param name="From">The ends of the logs in that state.</param>
/// <param name="Before">Its atoms, with any tombstones whose purge a restart has undone.</param>
/// <param name="Keys">The atoms that have received ops since, ascending.</param>
sealed record ShardDelta(IReadOnlyList<LogEnd> From, AtomMap Before, AtomMap After, IReadOnlyList<AtomKey> Keys)
{
    public IEnumerable<AtomHistory> Changed => Keys.Select(After.Find).OfType<AtomHistory>();
}
