using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An atom's node in the visibility graph.</summary>
/// <param name="InvisibleMembers">Distinct members of the current record that are invisible.</param>
/// <param name="Edges">Edges of this shard whose current record has this atom as a member.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
readonly record struct LinkedAtom(bool Alive, bool Visible, int InvisibleMembers = 0, int Edges = 0);

/// <summary>The visibility graph of a shard: edges and their members. Other atoms have no entry.</summary>
sealed class AtomLinks(IndexDatabase database)
{
    readonly OrderedIndex _atoms = database.Table("linked");

    // The key is a member followed by its edge.
    readonly OrderedIndex _edges = database.Table("edges");

    /// <summary>In ascending order.</summary>
    public IEnumerable<(AtomKey Key, LinkedAtom Atom)> All => After(null);

    public LinkedAtom this[AtomKey key]
    {
        get => Find(key)!.Value;
        set => _atoms.PutRow(key.ToArray(), value);
    }

    public static IReadOnlyList<AtomKey> MembersOf(AtomContent? content)
        => content is { Members: { Count: > 0 } members }
            ? [.. members.Select(static member => member.Target).Order().Distinct()]
            : [];

    public IEnumerable<(AtomKey Key, LinkedAtom Atom)> After(AtomKey? key)
        => _atoms.ScanRows<LinkedAtom>([], key is { } last ? [.. last.ToArray(), 0] : null)
            .Select(static entry => (AtomKey.Read(entry.Key), entry.Row));

    public void Clear()
    {
        _atoms.Clear();
        _edges.Clear();
    }

    public LinkedAtom? Find(AtomKey key) => _atoms.Count == 0 ? null : _atoms.FindRow<LinkedAtom>(key.ToArray());

    public void Remove(AtomKey key) => _atoms.Remove(key.ToArray());

    public IEnumerable<AtomKey> EdgesOf(AtomKey member)
        => _edges.Scan(member.ToArray()).Select(static entry => AtomKey.Read(entry.Key.AsSpan(AtomKey.Length)));

    /// <param name="atom">The member's node before the change.</param>
    public void Link(AtomKey member, LinkedAtom atom, AtomKey edge)
    {
        if (_edges.Put([.. member.ToArray(), .. edge.ToArray()], []) is null)
            this[member] = atom with { Edges = atom.Edges + 1 };
    }

    public void Unlink(AtomKey member, AtomKey edge)
    {
        if (_edges.Remove([.. member.ToArray(), .. edge.ToArray()]) is not null && this[member] is var atom)
            this[member] = atom with { Edges = atom.Edges - 1 };
    }
}
