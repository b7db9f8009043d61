using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The current state of an atom, as reported by its shard. The catalogue is built from these.</summary>
/// <param name="Shard">Number of the shard.</param>
/// <param name="Content">Current record.</param>
/// <param name="Alive">Whether its newest incarnation has not been removed.</param>
/// <param name="Register">Value of the type's own register: a bucket's creation time, a name's File.</param>
sealed record AtomFact(uint Shard, AtomContent Content, bool Alive, Value? Register)
{
    /// <summary>The node that wrote the record.</summary>
    public Bytes32 Author { get; init; }

    /// <summary>The registers of <see cref="AtomRegisters.SettingsOf"/> that are set.</summary>
    public IReadOnlyDictionary<Bytes32, string> Settings { get; init; } = NoSettings;

    public static IReadOnlyDictionary<Bytes32, string> NoSettings { get; } = new Dictionary<Bytes32, string>();

    /// <summary>All ops of the atom; null in the last report of a purged one.</summary>
    internal AtomHistory? History { get; init; }

    /// <summary>The address that a live atom's register points to: a name's File.</summary>
    internal Bytes32? Target => Alive && Register is { Tag: ValueTag.AtomRef } ? Register.AsAtom().Id.Data : null;

    /// <summary>What a shard says of an atom; null when there is no record of it.</summary>
    public static AtomFact? Of(uint shard, AtomHistory? atom, ISchemaRules rules)
        => atom is { Record: { } record, Content: { } content }
            ? new AtomFact(shard, content, atom.IsAlive,
                rules.RegisterOf(content.TypeIri) is { } property ? atom.Get(property) : null)
            {
                Author = record.Author,
                History = atom,
                Settings = SettingsIn(atom, content.TypeIri),
            }
            : null;

    static IReadOnlyDictionary<Bytes32, string> SettingsIn(AtomHistory atom, string typeIri)
    {
        // Fast path: nearly all files have only the op that added them.
        if (atom.Ops.Count == 1)
            return NoSettings;
        Dictionary<Bytes32, string>? found = null;
        foreach (var property in AtomRegisters.SettingsOf(typeIri))
        {
            if (atom.Get(property) is { Tag: ValueTag.Text } value)
                (found ??= []).Add(property, value.AsText());
        }
        return found ?? NoSettings;
    }
}
