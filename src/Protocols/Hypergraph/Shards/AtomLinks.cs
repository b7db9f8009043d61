namespace QuilActors.Protocols.Hypergraph;

/// <summary>An atom's node in the visibility graph: its members and the edges that contain it. Nearly all atoms have
/// neither, and need no such object.</summary>
sealed class AtomLinks(AtomKey key)
{
    SortedSet<AtomKey>? _edges;

    public AtomKey Key => key;

    public bool Alive { get; set; }

    public bool Visible { get; set; }

    /// <summary>Distinct members of the current record that are invisible.</summary>
    public int InvisibleMembers { get; set; }

    /// <summary>Distinct members of the current record.</summary>
    public IReadOnlyList<AtomKey> Members { get; set; } = [];

    /// <summary>Edges of this shard whose current record has this atom as a member.</summary>
    public IReadOnlyCollection<AtomKey> Edges => _edges ?? (IReadOnlyCollection<AtomKey>)[];

    public void AddEdge(AtomKey edge) => (_edges ??= []).Add(edge);

    public void RemoveEdge(AtomKey edge) => _edges?.Remove(edge);

    public static IReadOnlyList<AtomKey> MembersOf(AtomContent? content)
        => content is { Members: { Count: > 0 } members }
            ? [.. members.Select(static member => member.Target).Order().Distinct()]
            : [];
}
