using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The revisions of a piece list that the chain may still challenge. They share their unchanged parts.
/// </summary>
/// <param name="Dropped">Their pieces that the current list lacks.</param>
sealed record RetainedLists(IReadOnlyList<PieceList> Lists, PieceList Dropped)
{
    public const int CountMax = 16;

    public static RetainedLists None { get; } = new([], PieceList.Empty);

    public IEnumerable<Bytes32> Roots => Lists.Select(static list => list.Root);

    /// <summary>Keeps those of the retained lists and the current one that have these roots.</summary>
    public RetainedLists Only(IReadOnlyList<Bytes32> roots, PieceList current)
    {
        PieceList[] kept = [.. Lists.Append(current).DistinctBy(static list => list.Root)
            .Where(list => roots.Contains(list.Root))];
        var released = Dropped.Select(static piece => piece.Root).Where(root => !kept.Any(list => list.Contains(root)));
        return new RetainedLists(kept, Dropped.With(new PieceChanges([], [.. released])));
    }

    /// <param name="current">The list after the changes.</param>
    public RetainedLists After(PieceChanges changes, PieceList current)
    {
        if (Lists.Count == 0)
            return this;
        var dropped = changes.Dropped.Where(root => !current.Contains(root))
            .Select(root => new PieceEntry(root, Lists.Max(list => list.LengthOf(root) ?? 0)))
            .Where(static piece => piece.Length > 0);
        var listed = changes.Added.Select(static piece => piece.Root);
        return this with { Dropped = Dropped.With(new PieceChanges([.. dropped], [.. listed])) };
    }
}
