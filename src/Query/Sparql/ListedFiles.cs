using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Query.Sparql;

/// <summary>Exposes only the file statements that a listing of the given buckets would reveal. That excludes media
/// types, and blocks, which may be shared across buckets.</summary>
sealed class ListedFiles(IQuadSource all, IReadOnlySet<string> buckets, Action checkTime)
{
    static readonly Term InBucket = Term.Iri(Vocabulary.OsxPrefix + "inBucket");
    static readonly Term BucketName = Term.Iri(Vocabulary.OsxPrefix + "bucketName");

    /// <summary>For files and for buckets: the property that names the bucket, and the visible properties.</summary>
    static readonly (Term Link, Term[] Shown)[] Kinds =
    [
        (InBucket, [RdfNames.Type, InBucket, Term.Iri(Vocabulary.OsPrefix + "FileName"),
            Term.Iri(Vocabulary.OsPrefix + "FileSize"), Term.Iri(Vocabulary.OsxPrefix + "etag"),
            Term.Iri(Vocabulary.OsxPrefix + "created")]),
        (BucketName, [RdfNames.Type, BucketName]),
    ];

    public IEnumerable<Quad> Match(Term? subject, Term? predicate, Term? value)
    {
        if (buckets.Count == 0 || (RdfNames.Type.Equals(predicate) && value is not null
            && !Statements.IsSystem(predicate, value)))
            return [];
        return Kinds.Where(kind => predicate is null || kind.Shown.Contains(predicate)).SelectMany(kind =>
            (subject is not null || value?.Kind == TermKind.Literal
                ? Find(subject, predicate, value).Where(quad
                    => Find(quad.Subject, kind.Link, null).Any(link => buckets.Contains(link.Object.Text)))
                : buckets.SelectMany(bucket => Find(null, kind.Link, Term.Literal(bucket)))
                    .SelectMany(link => Find(link.Subject, predicate, value)))
            .Where(quad => !Statements.IsUsers(quad) && kind.Shown.Contains(quad.Predicate)));
    }

    IEnumerable<Quad> Find(Term? subject, Term? predicate, Term? value)
    {
        checkTime();
        return all.Match(subject, predicate, value, Term.DefaultGraph);
    }
}
