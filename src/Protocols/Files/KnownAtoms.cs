using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>The latest snapshot of every shard's atoms. It shares memory with the shards.</summary>
sealed class KnownAtoms(ShardPlacement placement)
{
    static readonly OsSchema Rules = new();

    readonly AtomMap?[] _shards = new AtomMap?[placement.ShardCount];
    readonly HashSet<uint> _telling = [];

    public ShardPlacement Placement => placement;

    /// <summary>Every shard has reported its full contents at least once.</summary>
    public bool AreHeard => !_shards.Contains(null);

    /// <summary>The snapshots received, in shard order.</summary>
    public IEnumerable<AtomMap> Shards => _shards.OfType<AtomMap>();

    /// <summary>No shard is part way through reporting a change.</summary>
    public bool AreWhole => _telling.Count == 0;

    /// <summary>Records a batch of facts.</summary>
    /// <param name="shard">The reporting shard.</param>
    /// <param name="atoms">Its snapshot, sent with the last batch of a change; otherwise null.</param>
    public void Take(uint shard, AtomMap? atoms)
    {
        if (atoms is null)
        {
            _telling.Add(shard);
            return;
        }
        _telling.Remove(shard);
        _shards[placement.IndexOf(shard)] = atoms;
    }

    /// <summary>Null until that shard has reported.</summary>
    public AtomMap? ShardOf(Bytes32 address) => _shards[placement.IndexOf(placement.ShardOf(address))];

    public AtomFact? Find(AtomKey key)
        => placement.ShardOf(key.Id.Data) is var shard && _shards[placement.IndexOf(shard)] is { } atoms
            ? AtomFact.Of(shard, atoms.Find(key), Rules)
            : null;
}
