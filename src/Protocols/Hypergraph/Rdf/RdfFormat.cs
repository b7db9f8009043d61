namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>A serialisation format for RDF statements or SPARQL results.</summary>
sealed class RdfFormat
{
    RdfFormat(string[] names, params string[] mediaTypes) => (Names, MediaTypes) = (names, mediaTypes);

    public static RdfFormat Turtle { get; } = new(["ttl", "turtle", "n3"],
        "text/turtle", "application/x-turtle", "application/turtle", "text/n3");

    public static RdfFormat TriG { get; } = new(["trig"], "application/trig", "application/x-trig");

    public static RdfFormat NTriples { get; } = new(["nt", "ntriples"], "application/n-triples", "text/plain");

    public static RdfFormat NQuads { get; } = new(["nq", "nquads"], "application/n-quads", "text/x-nquads");

    public static RdfFormat JsonLd { get; }
        = new(["jsonld", "json-ld", "json"], "application/ld+json", "application/json");

    public static RdfFormat RdfXml { get; }
        = new(["rdf", "rdf+xml", "owl", "xml"], "application/rdf+xml", "application/xml", "text/xml");

    public static RdfFormat Json { get; } = new(["json"], "application/sparql-results+json", "application/json");

    public static RdfFormat Xml { get; }
        = new(["xml"], "application/sparql-results+xml", "application/xml", "text/xml");

    /// <summary>CSV in which text that a spreadsheet would run as a formula has a leading apostrophe.</summary>
    public static RdfFormat Csv { get; } = new(["csv"], "text/csv");

    /// <summary>CSV with exactly the stored text, for programs.</summary>
    public static RdfFormat RawCsv { get; } = new(["raw-csv"], "text/csv");

    public static RdfFormat Tsv { get; } = new(["tsv"], "text/tab-separated-values");

    /// <summary>The first format in each of these lists is the default.</summary>
    public static IReadOnlyList<RdfFormat> OfTriples { get; } = [Turtle, NTriples, TriG, NQuads, JsonLd, RdfXml];

    public static IReadOnlyList<RdfFormat> OfQuads { get; } = [NQuads, TriG, JsonLd];

    public static IReadOnlyList<RdfFormat> OfRows { get; } = [Json, Xml, Csv, Tsv, RawCsv];

    /// <summary>File extensions and format names, the most common first.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The registered one first.</summary>
    public IReadOnlyList<string> MediaTypes { get; }

    public bool HasGraphs => OfQuads.Contains(this);

    /// <summary>A line is a statement, without short forms.</summary>
    public bool IsLines => this == NTriples || this == NQuads;

    /// <summary>By a name or a media type, in any case.</summary>
    public static RdfFormat? Find(IEnumerable<RdfFormat> among, string word) => among.FirstOrDefault(
        format => format.Names.Concat(format.MediaTypes).Contains(word.Trim(), StringComparer.OrdinalIgnoreCase));

    public override string ToString() => Names[0];
}
