using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>A statement in the hypergraph: one vertex at the hash of its body, which is version u8=1 and subject,
/// predicate, object and graph as lp of <see cref="Term.Pack"/>. It is true while its register <see cref="Stated"/> has
/// a value. So who says it twice says it once, the later of an insert and a delete wins at all replicas, and a deleted
/// one is forgotten like the name of a deleted object.</summary>
public static class Statements
{
    public const string Type = Names.Prefix + "Statement";

    /// <summary>Of the classes and properties in which a node tells of files.</summary>
    public const string SystemPrefix = "urn:quilactors:os";

    const byte Version = 1;

    public static Bytes32 Stated { get; } = Names.PropertyId(Names.Prefix + "stated");

    /// <summary>Only the node says so: no user can make up a file, or another size for one.</summary>
    public static bool IsSystem(Term? predicate, Term? value)
        => (RdfNames.Type.Equals(predicate) ? value : predicate) is { Kind: TermKind.Iri } word
            && word.Text.StartsWith(SystemPrefix, StringComparison.Ordinal);

    public static bool IsUsers(Quad quad) => !IsSystem(quad.Predicate, quad.Object);

    /// <exception cref="GraphException">See <see cref="IsSystem"/>.</exception>
    public static void RequireUsers(Term? predicate, Term? value)
    {
        if (IsSystem(predicate, value))
        {
            throw new GraphException(GraphFault.Denied, "statements with os: and osx: are the node's own",
                "change files through S3; describe them with properties and classes of your own");
        }
    }

    /// <exception cref="GraphException">No shard would take it.</exception>
    public static void RequireStorable(Quad quad)
    {
        RequireUsers(quad.Predicate, quad.Object);
        if (quad.Bytes > HypergraphLimits.BodyBytesMax / 2
            && BodyOf(quad).Length is > HypergraphLimits.BodyBytesMax and var bytes)
        {
            throw new GraphException(GraphFault.TooLarge,
                $"a statement about {GraphException.Excerpt(quad.Subject.ToString())} has {bytes} bytes; "
                + $"{HypergraphLimits.BodyBytesMax} are the most", "store long texts as files, through S3");
        }
        RequireValid(quad);
    }

    /// <exception cref="GraphException">Some format could not write it.</exception>
    public static void RequireValid(Quad quad)
    {
        if (!IsValid(quad))
            throw new GraphException(GraphFault.Syntax, $"{GraphException.Excerpt(quad.ToString())} is not RDF");
    }

    public static AtomContent ContentOf(Bytes32 app, Quad quad)
        => AtomContent.Addressed(AtomKind.Vertex, app, Type, BodyOf(quad), [], 0);

    /// <summary>The record goes with each insert: another replica may have forgotten it.</summary>
    public static OpBody[] Insert(AtomContent statement)
        => [new AddAtom(statement), new SetValue(statement.Key, 0, Stated, Value.OfBool(true))];

    public static OpBody Delete(AtomKey statement) => new SetValue(statement, 0, Stated, null);

    /// <summary>Null unless it is the one record that a statement of a user has.</summary>
    public static Quad? Read(AtomContent content)
        => content is { Kind: AtomKind.Vertex, AddressMode: AddressMode.Content, Id.Segment: 0, Incarnation: 0 }
            && content.Salt == 0 ? Read(content.Body.Span) : null;

    /// <summary>The same of its body alone.</summary>
    public static Quad? Read(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        return reader.U8() == Version
            && Read(ref reader) is { } subject && Read(ref reader) is { } predicate && Read(ref reader) is { } value
            && Read(ref reader) is { } graph && reader.Complete
            && new Quad(subject, predicate, value, graph) is var quad && IsValid(quad) && IsUsers(quad)
                ? quad
                : null;
    }

    static Term? Read(ref CanonicalReader reader)
        => reader.Text(HypergraphLimits.BodyBytesMax) is var packed && Term.Unpack(packed) is { } term
            && (packed[0] is not ('@' or '#' or '^') || term.Pack() == packed) ? term : null;

    static bool IsValid(Quad quad) => quad.IsLegal && IsValid(quad.Subject) && IsValid(quad.Predicate)
        && IsValid(quad.Object) && (quad.Graph.IsDefaultGraph || IsValid(quad.Graph));

    static bool IsValid(Term term) => term.Kind switch
    {
        TermKind.Iri => Iris.IsValid(term.Text),
        TermKind.Blank
            => term.Text is ['b', ..] && term.Text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-'),
        _ => term.Language.Length > 0 ? LanguageTag.IsValid(term.Language) : Iris.IsValid(term.Datatype),
    };

    internal static byte[] BodyOf(Quad quad)
    {
        var output = Scratch.Rent();
        var writer = new CanonicalWriter(output);
        writer.U8(Version);
        foreach (var term in (ReadOnlySpan<Term>)[quad.Subject, quad.Predicate, quad.Object, quad.Graph])
            writer.Text(term.Pack());
        return Scratch.Finish(output);
    }
}
