using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Stores RDF statements as atoms. A statement is a content-addressed vertex whose body is version u8=1, then
/// subject, predicate, object and graph, each a length-prefixed <see cref="Term.Pack"/>. It is asserted while its
/// register <see cref="Stated"/> has a value. So inserts are idempotent, the later of an insert and a delete wins on
/// all replicas, and a deleted statement is purged like a deleted object's name.</summary>
static class Statements
{
    public const string Type = Names.Prefix + "Statement";

    /// <summary>The prefix of the classes and properties with which the node describes files.</summary>
    public const string SystemPrefix = "urn:quilactors:os";

    const byte Version = 1;

    public static Bytes32 Stated { get; } = Names.PropertyId(Names.Prefix + "stated");

    /// <summary>Whether a statement is reserved for the node, so that users cannot forge files or their
    /// sizes.</summary>
    public static bool IsSystem(Term? predicate, Term? value)
        => (RdfNames.Type.Equals(predicate) ? value : predicate) is { Kind: TermKind.Iri } word
            && word.Text.StartsWith(SystemPrefix, StringComparison.Ordinal);

    public static bool IsUsers(Quad quad) => !IsSystem(quad.Predicate, quad.Object);

    /// <exception cref="GraphException">See <see cref="IsSystem"/>.</exception>
    public static void RequireUsers(Term? predicate, Term? value)
    {
        if (IsSystem(predicate, value))
        {
            throw new GraphException(GraphFault.Denied, "statements with os: and osx: are reserved for the node",
                "change files through S3; describe them with properties and classes of your own");
        }
    }

    /// <exception cref="GraphException">No shard would take it.</exception>
    public static void RequireStorable(Quad quad)
    {
        RequireUsersValid(quad);
        if (HasLongIri(quad))
        {
            throw new GraphException(GraphFault.TooLarge,
                $"a statement about {GraphException.Excerpt(quad.Subject.ToString())} has an IRI of more than "
                + $"{Iris.CharsMax} characters", "store long texts as files, through S3");
        }
        if (quad.Bytes > HypergraphLimits.BodyBytesMax / 2
            && BodyOf(quad).Length is > HypergraphLimits.BodyBytesMax and var bytes)
        {
            throw new GraphException(GraphFault.TooLarge,
                $"a statement about {GraphException.Excerpt(quad.Subject.ToString())} has {bytes} bytes; "
                + $"the limit is {HypergraphLimits.BodyBytesMax}", "store long texts as files, through S3");
        }
    }

    /// <summary>The checks of <see cref="RequireStorable"/> apart from a shard's limits.</summary>
    internal static void RequireUsersValid(Quad quad)
    {
        RequireUsers(quad.Predicate, quad.Object);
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

    /// <summary>Every insert includes the record, because another replica may have purged it.</summary>
    public static OpBody[] Insert(AtomContent statement)
        => [new AddAtom(statement), new SetValue(statement.Key, 0, Stated, Value.OfBool(true))];

    public static OpBody Delete(AtomKey statement) => new SetValue(statement, 0, Stated, null);

    /// <summary>Decodes a user statement; null unless the record is its canonical form.</summary>
    public static Quad? Read(AtomContent content)
        => content is { Kind: AtomKind.Vertex, AddressMode: AddressMode.Content, Id.Segment: 0, Incarnation: 0 }
            && content.Salt == 0 ? Read(content.Body.Span) : null;

    /// <summary>Decodes a user statement from a record's body.</summary>
    public static Quad? Read(ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        return reader.U8() == Version
            && Read(ref reader) is { } subject && Read(ref reader) is { } predicate && Read(ref reader) is { } value
            && Read(ref reader) is { } graph && reader.Complete
            && new Quad(subject, predicate, value, graph) is var quad && IsValid(quad) && IsUsers(quad)
            && !HasLongIri(quad)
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
        TermKind.Iri => Iris.IsWellFormed(term.Text),
        TermKind.Blank
            => term.Text is ['b', ..] && term.Text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-'),
        _ => term.Language.Length > 0 ? LanguageTag.IsValid(term.Language) : Iris.IsWellFormed(term.Datatype),
    };

    static bool HasLongIri(Quad quad)
        => IsLong(quad.Subject) || IsLong(quad.Predicate) || IsLong(quad.Object) || IsLong(quad.Graph);

    static bool IsLong(Term term) => Iris.CharsMax
        < (term.Kind == TermKind.Literal ? term.Datatype.Length : term.Kind == TermKind.Iri ? term.Text.Length : 0);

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
