using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Protocols.Files;

/// <summary>A statement that was added to or removed from a shard.</summary>
/// <param name="Shard">The zero-based shard index.</param>
/// <param name="Statement">Its body; see <see cref="Statements"/>.</param>
readonly record struct StatementChange(int Shard, ReadOnlyMemory<byte> Statement, bool IsTrue);

/// <summary>All shards at one moment, as graphs: the statements of users, and files by <see cref="FileTriples"/>. Atoms
/// of any other type are not shown. Immutable; the memory is the shards' own.</summary>
/// <param name="placement">Maps the application's addresses to shards.</param>
/// <param name="shards">By number.</param>
sealed class GraphView(ShardPlacement placement, IReadOnlyList<AtomMap> shards)
{
    public ShardPlacement Placement => placement;

    /// <summary>Includes atoms that are not shown.</summary>
    public long AtomCount => shards.Sum(static atoms => (long)atoms.Count);

    internal IReadOnlyList<AtomMap> Shards => shards;

    /// <summary>Committed transactions that the shards may hold only in part.</summary>
    internal WriteOverlay Overlay { get; private init; } = WriteOverlay.Empty;

    /// <summary>The bodies of a shard's statements; see <see cref="Statements"/>. No two atoms have one in common.
    /// </summary>
    /// <param name="shard">The zero-based shard index.</param>
    public IEnumerable<ReadOnlyMemory<byte>> All(int shard)
    {
        foreach (var written in Overlay.Keys(placement.App).Where(key => ShardOf(key) == shard)
            .SelectMany(key => Show(Overlay.Find(key))))
            yield return written;
        var words = shards[shard].Words;
        foreach (var end in shards[shard].Top.Parts(-1))
        {
            foreach (var atom in end.Atoms(words))
            {
                if (!Overlay.IsEmpty && Overlay.Covers(atom.Key))
                    continue;
                // There may be millions of these.
                if (atom.Traits.HasFlag(AtomTraits.IsStatement)
                    && PackedOps.BodyWith(atom.Ops, words, Statements.Stated) is { } body)
                {
                    yield return body;
                    continue;
                }
                foreach (var shown in Show(atom.Read(words)))
                    yield return shown;
            }
        }
    }

    /// <summary>The ordered changes since an earlier view of the same shards. An atom may appear twice.</summary>
    public IEnumerable<StatementChange> Since(GraphView earlier)
    {
        IEnumerable<AtomKey> overlaid = Overlay == earlier.Overlay ? []
            : Overlay.Keys(placement.App).Union(earlier.Overlay.Keys(placement.App));
        var stored = Enumerable.Range(0, shards.Count).SelectMany(shard => shards[shard].Since(earlier.Shards[shard])
            .Where(change => !Overlay.Covers(change.Key) && !earlier.Overlay.Covers(change.Key))
            .SelectMany(change => Between(shard, change.Then, change.Now)
                .Concat(OfFile(FileOf(change.Then))).Concat(OfFile(FileOf(change.Now)))));
        return stored.Concat(overlaid.SelectMany(key => Between(ShardOf(key), earlier.Find(key), Find(key))));

        // A file is shown while a name, maybe in another shard, points to it. A new File is reported by its own change.
        IEnumerable<StatementChange> OfFile(AtomKey? meant)
            => meant is { } file && earlier.Find(file) is { } then ? Between(ShardOf(file), then, Find(file)) : [];

        IEnumerable<StatementChange> Between(int shard, AtomHistory? then, AtomHistory? now)
        {
            var (before, after) = (earlier.Show(then), Show(now));
            return before.Length == after.Length
                && before.Zip(after).All(static pair => pair.First.Span.SequenceEqual(pair.Second.Span)) ? []
                : [.. before.Select(body => new StatementChange(shard, body, IsTrue: false)),
                    .. after.Select(body => new StatementChange(shard, body, IsTrue: true))];
        }
    }

    public OpBody[] Insert(Quad quad) => Statements.Insert(Statements.ContentOf(placement.App, quad));

    /// <summary>Returns no ops if the statement was never stored.</summary>
    public OpBody[] Delete(Quad quad)
        => Find(Statements.ContentOf(placement.App, quad).Key) is { } atom ? [Statements.Delete(atom.Key)] : [];

    internal GraphView With(WriteOverlay overlay) => new(placement, shards) { Overlay = overlay };

    internal bool Has(AtomKey key) => Find(key) is { IsAlive: true };

    static AtomKey? FileOf(AtomHistory? name) => name is { IsAlive: true, Content.TypeIri: Vocabulary.ObjectName }
        && name.Get(Vocabulary.Current) is { Tag: ValueTag.AtomRef } file ? file.AsAtom() : null;

    int ShardOf(AtomKey key) => placement.IndexOf(placement.ShardOf(key.Id.Data));

    AtomHistory? Find(AtomKey key) => Overlay.Covers(key) ? Overlay.Find(key) : shards[ShardOf(key)].Find(key);

    ReadOnlyMemory<byte>[] Show(AtomHistory? atom)
        => atom is not { IsAlive: true, Content: { } content } || !IsShown(atom, content) ? []
            : content.TypeIri == Statements.Type ? [content.Body]
            : [.. FileTriples.Of(atom).Select(Statements.BodyOf)];

    // A deleted or overwritten File stays alive for its readers, but no name points to it. Versions are shown.
    bool IsShown(AtomHistory atom, AtomContent content) => content.TypeIri switch
    {
        Statements.Type => atom.Get(Statements.Stated) is not null,
        Vocabulary.Bucket => atom.Get(Vocabulary.Created) is { Tag: ValueTag.I64 },
        Vocabulary.File when VersionMark.Read(atom.Get(Vocabulary.Version)?.ToString())
            is ({ IsMarker: true } or { IsNull: false }) and { } mark => !mark.IsMarker,
        Vocabulary.File => FileBody.TryRead(content.Body.Span, out var file) && content.Key
            == FileOf(Find(AtomKey.Vertex(placement.App, Vocabulary.ObjectAddress(file.Bucket, file.Name)))),
        Vocabulary.Block or Vocabulary.FileBlocks => true,
        _ => false,
    };
}
