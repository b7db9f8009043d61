namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>The RDF vocabulary and the well-known prefixes.</summary>
static class RdfNames
{
    public const string Prefix = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";
    public const string SchemaPrefix = "http://www.w3.org/2000/01/rdf-schema#";

    /// <summary>The prefix of imported rows, documents and property graphs.</summary>
    public const string DataPrefix = "urn:data:";
    public const string LangString = Prefix + "langString";

    public static Term Type { get; } = Term.Iri(Prefix + "type");

    public static Term First { get; } = Term.Iri(Prefix + "first");

    public static Term Rest { get; } = Term.Iri(Prefix + "rest");

    public static Term Nil { get; } = Term.Iri(Prefix + "nil");

    /// <summary>Prefixes that a query need not declare.</summary>
    public static IReadOnlyList<(string Name, string Iri)> Known { get; } =
    [
        ("rdf", Prefix), ("rdfs", SchemaPrefix), ("xsd", Xsd.Prefix),
        ("os", Statements.SystemPrefix + "#"), ("osx", Statements.SystemPrefix + "-ext#"), ("data", DataPrefix),
        ("qa", Names.Prefix),
    ];
}

/// <summary>Datatypes of XML Schema.</summary>
static class Xsd
{
    public const string Prefix = "http://www.w3.org/2001/XMLSchema#";
    public const string String = Prefix + "string";
    public const string Boolean = Prefix + "boolean";
    public const string Integer = Prefix + "integer";
    public const string Decimal = Prefix + "decimal";
    public const string Float = Prefix + "float";
    public const string Double = Prefix + "double";
    public const string DateTime = Prefix + "dateTime";
    public const string Date = Prefix + "date";
}
