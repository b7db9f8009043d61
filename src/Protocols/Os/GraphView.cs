using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os;

/// <summary>An atom as queries see it.</summary>
/// <param name="Place">The hash of its key.</param>
/// <param name="Atom">Null when they do not see it, and for a statement.</param>
public readonly record struct ShownAtom(Bytes32 Place, AtomHistory? Atom)
{
    /// <summary>The body of a statement that is true; see <see cref="Statements"/>. There may be millions.</summary>
    public ReadOnlyMemory<byte> Statement { get; init; }

    public bool IsShown => Atom is not null || !Statement.IsEmpty;

    /// <summary>No two atoms have one in common.</summary>
    public IEnumerable<Quad> Quads => Atom is not null ? FileTriples.Of(Atom)
        : Statements.Read(Statement.Span) is { } quad ? [quad] : [];

    /// <summary>Another one whenever <see cref="Quads"/> may be others. What a statement says follows from its place.
    /// </summary>
    public long Mark => Atom is null ? 0 : Atom.Ops.Aggregate(0L, static (mark, op) => mark ^ (long)op.Hash.Prefix);
}

/// <summary>All shards at one moment, as graphs: the statements of users, and files by <see cref="FileTriples"/>. Atoms
/// of any other type are not shown. Immutable; the memory is the shards' own.</summary>
/// <param name="placement">Of the application.</param>
/// <param name="shards">By number.</param>
public sealed class GraphView(ShardPlacement placement, IReadOnlyList<AtomMap> shards)
{
    public ShardPlacement Placement => placement;

    /// <summary>Also those that were deleted lately.</summary>
    public long StatementCount => shards.Sum(static atoms => (long)atoms.StatementCount);

    IReadOnlyList<AtomMap> Shards => shards;

    /// <summary>By place, so in the same order however they are divided among shards.</summary>
    public IEnumerable<ShownAtom> All()
    {
        var heads = new PriorityQueue<IEnumerator<ShownAtom>, Bytes32>(shards.Select(atoms => Of(atoms).GetEnumerator())
            .Where(static atoms => atoms.MoveNext()).Select(static atoms => (atoms, atoms.Current.Place)));
        while (heads.TryPeek(out var atoms, out _))
        {
            yield return atoms.Current;
            if (atoms.MoveNext()) heads.DequeueEnqueue(atoms, atoms.Current.Place);
            else heads.Dequeue();
        }
    }

    /// <summary>At least those that look otherwise than they did; one may come twice.</summary>
    /// <param name="earlier">Of the same shards.</param>
    public IEnumerable<ShownAtom> Since(GraphView earlier)
    {
        for (var shard = 0; shard < shards.Count; shard++)
        {
            foreach (var change in shards[shard].Since(earlier.Shards[shard]))
            {
                yield return Show(change.Place, change.Now);
                foreach (var meant in (AtomKey?[])[FileOf(change.Then), FileOf(change.Now)])
                {
                    if (meant is { } file)
                        yield return Show(AtomMap.PlaceOf(file), Find(file));
                }
            }
        }
    }

    public OpBody[] Insert(Quad quad) => Statements.Insert(Statements.ContentOf(placement.App, quad));

    /// <summary>Nothing for a statement that nobody made.</summary>
    public OpBody[] Delete(Quad quad)
        => Find(Statements.ContentOf(placement.App, quad).Key) is { } atom ? [Statements.Delete(atom.Key)] : [];

    static AtomKey? FileOf(AtomHistory? name) => name is { IsAlive: true, Content.TypeIri: Vocabulary.ObjectName }
        && name.Get(Vocabulary.Current) is { Tag: ValueTag.AtomRef } file ? file.AsAtom() : null;

    AtomHistory? Find(AtomKey key) => shards[placement.IndexOf(placement.ShardOf(key.Id.Data))].Find(key);

    IEnumerable<ShownAtom> Of(AtomMap atoms)
    {
        var some = new List<ShownAtom>();
        foreach (var end in atoms.Top.Parts(-1))
        {
            some.Clear();
            foreach (var atom in end.Atoms(atoms.Words))
            {
                var place = AtomMap.PlaceOf(atom.Key);
                var shown = atom.Traits.HasFlag(AtomTraits.IsStatement)
                    && PackedOps.BodyWith(atom.Ops, atoms.Words, Statements.Stated) is { } body
                    ? new ShownAtom(place, null) { Statement = body }
                    : Show(place, atom.Read(atoms.Words));
                if (shown.IsShown)
                    some.Add(shown);
            }
            some.Sort(static (one, other) => one.Place.CompareTo(other.Place));
            foreach (var shown in some)
                yield return shown;
        }
    }

    ShownAtom Show(Bytes32 place, AtomHistory? atom)
        => atom is not { IsAlive: true, Content: { } content } || !IsShown(atom, content) ? new(place, null)
            : content.TypeIri == Statements.Type ? new(place, null) { Statement = content.Body }
            : new(place, atom);

    // A File that was deleted or overwritten lives on for its readers, but no name means it. Versions are shown.
    bool IsShown(AtomHistory atom, AtomContent content) => content.TypeIri switch
    {
        Statements.Type => atom.Get(Statements.Stated) is not null,
        Vocabulary.Bucket => atom.Get(Vocabulary.Created) is { Tag: ValueTag.I64 },
        Vocabulary.File when Versions.VersionMark.Read(atom.Get(Vocabulary.Version)?.ToString())
            is ({ IsMarker: true } or { IsNull: false }) and { } mark => !mark.IsMarker,
        Vocabulary.File => FileBody.TryRead(content.Body.Span, out var file) && content.Key
            == FileOf(Find(AtomKey.Vertex(placement.App, Vocabulary.ObjectAddress(file.Bucket, file.Name)))),
        Vocabulary.Block or Vocabulary.FileBlocks => true,
        _ => false,
    };
}
