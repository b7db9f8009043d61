using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os;

/// <summary>An atom as queries see it.</summary>
/// <param name="Place">The hash of its key.</param>
/// <param name="Atom">Null when they do not see it.</param>
public readonly record struct ShownAtom(Bytes32 Place, AtomHistory? Atom)
{
    /// <summary>No two atoms have one in common.</summary>
    public IEnumerable<Quad> Quads => Atom?.Content switch
    {
        null => [],
        { TypeIri: Statements.Type } content => Statements.Read(content) is { } quad ? [quad] : [],
        _ => FileTriples.Of(Atom),
    };

    /// <summary>Another one whenever <see cref="Quads"/> may be others. What a statement says follows from its place.
    /// </summary>
    public long Mark => Atom is null or { Content.TypeIri: Statements.Type } ? 0
        : Atom.Ops.Aggregate(0L, static (mark, op) => mark ^ (long)op.Hash.Prefix);
}

/// <summary>All shards at one moment, as graphs: the statements of users, and files by <see cref="FileTriples"/>. Atoms
/// of any other type are not shown. Immutable; the memory is the shards' own.</summary>
/// <param name="placement">Of the application.</param>
/// <param name="shards">By number.</param>
public sealed class GraphView(ShardPlacement placement, IReadOnlyList<AtomMap> shards)
{
    public ShardPlacement Placement => placement;

    IReadOnlyList<AtomMap> Shards => shards;

    /// <summary>By place, so in the same order however they are divided among shards.</summary>
    public IEnumerable<ShownAtom> All()
    {
        var heads = new PriorityQueue<IEnumerator<AtomChange>, Bytes32>();
        foreach (var atoms in shards.Select(static atoms => atoms.Since(null).GetEnumerator()))
            Next(atoms);
        while (heads.TryDequeue(out var atoms, out var place))
        {
            if (Show(place, atoms.Current.Now) is { Atom: not null } shown)
                yield return shown;
            Next(atoms);
        }

        void Next(IEnumerator<AtomChange> atoms)
        {
            if (atoms.MoveNext())
                heads.Enqueue(atoms, atoms.Current.Place);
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

    ShownAtom Show(Bytes32 place, AtomHistory? atom)
        => new(place, atom is { IsAlive: true, Content: { } content } && IsShown(atom, content) ? atom : null);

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
