using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>The vocabulary of schemas.</summary>
static class SchemaVocabulary
{
    public const string Qcl = "https://types.quilibrium.com/qcl/";

    public const string Type = RdfNames.Prefix + "type", Class = RdfNames.SchemaPrefix + "Class";
    public const string Domain = RdfNames.SchemaPrefix + "domain", Range = RdfNames.SchemaPrefix + "range";
    public const string Label = RdfNames.SchemaPrefix + "label", Comment = RdfNames.SchemaPrefix + "comment";
    public const string Size = Qcl + "size", Order = Qcl + "order";
    public const string Role = Names.Prefix + "role", Index = Names.Prefix + "index";
    public const string Default = Names.Prefix + "default";

    /// <summary>Kind and id of an atom.</summary>
    const int ReferenceBytes = 67;

    public static IReadOnlyList<string> OfClasses { get; } = [Type, Label, Comment];

    public static IReadOnlyList<string> OfProperties { get; }
        = [.. OfClasses, Domain, Range, Size, Order, Default, Role, Index];

    public static IReadOnlyList<(string Iri, FieldKind Kind)> Types { get; } =
    [
        (Qcl + "Uint", FieldKind.Uint), (Qcl + "Int", FieldKind.Int), (Qcl + "Float", FieldKind.Float),
        (Qcl + "Bool", FieldKind.Bool), (Qcl + "ByteArray", FieldKind.ByteArray), (Qcl + "String", FieldKind.String),
        (Qcl + "Struct", FieldKind.Struct), (Xsd.Decimal, FieldKind.Decimal), (Xsd.Date, FieldKind.Date),
        (Xsd.DateTime, FieldKind.DateTime),
    ];

    /// <summary>RDF Schema has no rdfs:Property, but Quilibrium's schemas say it.</summary>
    public static bool IsProperty(Term type)
        => type is { Kind: TermKind.Iri, Text: RdfNames.Prefix + "Property" or RdfNames.SchemaPrefix + "Property" };

    public static FieldKind? KindOf(Term type) => Types.Where(one => type.Equals(Term.Iri(one.Iri)))
        .Select(static one => (FieldKind?)one.Kind).FirstOrDefault();

    /// <summary>The allowed sizes; empty if any size is allowed.</summary>
    public static int[] SizesOf(FieldKind kind) => kind switch
    {
        FieldKind.Uint or FieldKind.Int => [1, 2, 4, 8, 16, 32],
        FieldKind.Float => [4, 8],
        FieldKind.Bool => [1],
        FieldKind.Decimal => [16],
        FieldKind.Date => [4],
        FieldKind.DateTime => [8],
        FieldKind.Reference => [ReferenceBytes],
        _ => [],
    };

    /// <summary>For messages.</summary>
    public static string Short(Term term) => GraphException.Excerpt(
        term.Kind != TermKind.Iri ? TermText.Prefixed(term)
        : term.Text.StartsWith(Qcl, StringComparison.Ordinal) ? "qcl:" + term.Text[Qcl.Length..]
        : TermText.Prefixed(term));

    public static string Short(params IEnumerable<string> iris)
        => string.Join(", ", iris.Select(static iri => Short(Term.Iri(iri))));
}
