using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>Tells each shard which entry of it the chain has committed.</summary>
sealed class CommittedEntries
{
    readonly SortedDictionary<Bytes32, uint> _numbers = [];
    readonly ShardGeneration _shards;

    public CommittedEntries(ShardGeneration shards)
    {
        _shards = shards;
        foreach (var shard in shards.Placement.Numbers)
            _numbers.Add(shards.Placement.ShardAddress(shard), shard);
    }

    /// <summary>False until the shards have received their entries, and again after one restarts.</summary>
    public bool AreTold { get; set; }

    /// <summary>The shard with this chain address; null if it is not in this generation.</summary>
    public ShardHost? Find(Bytes32 address) => _numbers.TryGetValue(address, out var shard) ? _shards[shard] : null;

    /// <summary>Replaces the committed entries of all shards.</summary>
    public void Replace(IEnumerable<ShardEntryCommitted> entries)
    {
        AreTold = true;
        _shards.Tell(new EntryCommitted(null, 0));
        foreach (var entry in entries)
            Add(entry);
    }

    public void Add(ShardEntryCommitted committed)
        => Find(committed.Entry.ShardId)?.Tell(new EntryCommitted(
            new EntryProposal(committed.Entry, EntryProposer.VersionsOf(committed.Cut), committed.BaseFrame),
            committed.Frame));
}
