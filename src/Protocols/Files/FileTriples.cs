using System.Globalization;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>The triples for buckets, files and blocks in the default graph. The fields are an allow-list without a
/// file's wrapped key or metadata. Indexes store these triples, so changing them needs a new index version.</summary>
static class FileTriples
{
    public static IEnumerable<Quad> Of(AtomHistory atom)
    {
        var (content, node) = (atom.Content!, IriOf(atom.Key));
        return content.TypeIri switch
        {
            Vocabulary.Bucket when BucketBody.TryRead(content.Body.Span, out var bucket) =>
            [
                IsA(node, Vocabulary.Bucket), new(node, Osx("bucketName"), Term.Literal(bucket.Name)),
                new(node, Osx("created"), Term.OfTime(atom.Get(Vocabulary.Created)!.AsI64())),
            ],
            Vocabulary.File when FileBody.TryRead(content.Body.Span, out var file) => File(node, file),
            Vocabulary.Block when BlockBody.TryRead(content.Body.Span, out var block) => Block(
                node, IriOf(new AtomKey(AtomKind.Vertex, block.FileParent)), block.Number, block.Size, block.Hash),
            Vocabulary.FileBlocks => Edge(node, content.Members.Select(member => (member.Role, IriOf(member.Target)))),
            _ => [],
        };
    }

    static Quad[] File(Term node, FileBody file) =>
    [
        IsA(node, Vocabulary.File), new(node, Os("FileName"), Term.Literal(file.Name)),
        new(node, Os("FileSize"), Whole(file.Size)), new(node, Os("FileOctet"), Term.Literal(file.Octet)),
        new(node, Osx("inBucket"), Term.Literal(file.Bucket)), new(node, Osx("etag"), Term.Literal(file.ETag)),
        new(node, Osx("created"), Term.OfTime(file.CreatedMs)),
        .. file.OnlyBlock is { } hash ? OnlyBlock(node, file.Size, hash) : [],
    ];

    // A small file's block is not an atom. It is shown like any other, so that one query fits all files.
    static Quad[] OnlyBlock(Term file, ulong size, Bytes32 hash)
    {
        var block = Term.Iri(file.Text + "#block");
        return [.. Block(block, file, 0, size, hash),
            .. Edge(Term.Iri(file.Text + "#blocks"), [(Vocabulary.RoleFile, file), (Vocabulary.RoleBlock, block)])];
    }

    static Quad[] Block(Term node, Term file, ulong number, ulong size, Bytes32 hash) =>
    [
        IsA(node, Vocabulary.Block), new(node, Os("FileParent"), file), new(node, Os("BlockNumber"), Whole(number)),
        new(node, Os("BlockSize"), Whole(size)), new(node, Os("BlockHash"), Term.Literal(hash.ToString())),
    ];

    static IEnumerable<Quad> Edge(Term node, IEnumerable<(uint Role, Term Target)> members)
        => members.Select(member => new Quad(node,
            Osx(member.Role switch { Vocabulary.RoleFile => "file", Vocabulary.RoleBlock => "block", _ => "extent" }),
            member.Target)).Prepend(IsA(node, Vocabulary.FileBlocks));

    /// <summary>Uses the address that `quil fs stat` shows, since all atoms belong to one application.</summary>
    static Term IriOf(AtomKey key) => Term.Iri($"urn:quilactors:{(key.Kind == AtomKind.Vertex ? 'v' : 'e')}:"
        + key.Id.Data + (key.Id.Segment == 0 ? "" : $":{key.Id.Segment}"));

    static Quad IsA(Term node, string type) => new(node, RdfNames.Type, Term.Iri(type));

    static Term Whole(ulong number) => Term.Literal(number.ToString(CultureInfo.InvariantCulture), Xsd.Integer);

    static Term Os(string name) => Term.Iri(Vocabulary.OsPrefix + name);

    static Term Osx(string name) => Term.Iri(Vocabulary.OsxPrefix + name);
}
