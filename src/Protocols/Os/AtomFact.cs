using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os;

/// <summary>An atom as its shard has it now: what the catalogue is built from.</summary>
/// <param name="Shard">Number of the shard.</param>
/// <param name="Content">Current record.</param>
/// <param name="Alive">Whether its newest incarnation stands.</param>
/// <param name="Register">Value of the type's own register: a bucket's creation time, a name's File.</param>
public sealed record AtomFact(uint Shard, AtomContent Content, bool Alive, Value? Register)
{
    /// <summary>The node that wrote the record.</summary>
    public Bytes32 Author { get; init; }

    /// <summary>Texts of <see cref="OsSchema.SettingsOf"/> that are there.</summary>
    public IReadOnlyDictionary<Bytes32, string> Settings { get; init; } = NoSettings;

    public static IReadOnlyDictionary<Bytes32, string> NoSettings { get; } = new Dictionary<Bytes32, string>();

    /// <summary>What a shard says of an atom; null when there is no record of it.</summary>
    public static AtomFact? Of(uint shard, AtomHistory? atom, ISchemaRules rules)
        => atom is { Record: { } record, Content: { } content }
            ? new AtomFact(shard, content, atom.IsAlive,
                rules.RegisterOf(content.TypeIri) is { } property ? atom.Get(property) : null)
            {
                Author = record.Author,
                Settings = SettingsIn(atom, content.TypeIri),
            }
            : null;

    static IReadOnlyDictionary<Bytes32, string> SettingsIn(AtomHistory atom, string typeIri)
    {
        // Nearly all files are their record and nothing else.
        if (atom.Ops.Count == 1)
            return NoSettings;
        Dictionary<Bytes32, string>? found = null;
        foreach (var property in OsSchema.SettingsOf(typeIri))
        {
            if (atom.Get(property) is { Tag: ValueTag.Text } value)
                (found ??= []).Add(property, value.AsText());
        }
        return found ?? NoSettings;
    }
}

/// <summary>The atoms of all shards as they were told last. The memory is the shards' own.</summary>
public sealed class KnownAtoms(ShardPlacement placement)
{
    static readonly OsSchema Rules = new();

    readonly AtomMap?[] _shards = new AtomMap?[placement.ShardCount];
    readonly HashSet<uint> _telling = [];

    public ShardPlacement Placement => placement;

    /// <summary>Each shard has told all that it holds, once.</summary>
    public bool AreHeard => !_shards.Contains(null);

    /// <summary>What each has told, by number.</summary>
    public IEnumerable<AtomMap> Shards => _shards.OfType<AtomMap>();

    /// <summary>No shard is in the middle of telling facts.</summary>
    public bool AreWhole => _telling.Count == 0;

    /// <summary>Facts were heard.</summary>
    /// <param name="shard">Who told them.</param>
    /// <param name="atoms">What it holds, with the last of them.</param>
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

    /// <summary>Null until that shard was heard.</summary>
    public AtomMap? ShardOf(Bytes32 address) => _shards[placement.IndexOf(placement.ShardOf(address))];

    public AtomFact? Find(AtomKey key)
        => placement.ShardOf(key.Id.Data) is var shard && _shards[placement.IndexOf(shard)] is { } atoms
            ? AtomFact.Of(shard, atoms.Find(key), Rules)
            : null;
}
