using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>Short forms for data, queries and answers. The empty prefix is <c>urn:t:</c>.</summary>
static class Asked
{
    public const string Prefix = "PREFIX : <urn:t:> ";

    public static SparqlRequest Request(
        QueryLimits? limits = null, string? baseIri = null, CancellationToken end = default)
        => new(new QueryBudget(limits ?? new QueryLimits(), end), default, new Random(1)) { Base = baseIri };

    public static QuadSet Data(string trig) => Read(Encoding.UTF8.GetBytes(Prefix + trig), RdfFormat.TriG);

    public static QuadSet Read(byte[] bytes, RdfFormat format, string? baseIri = null, string scope = "d")
    {
        var quads = new QuadSet();
        RdfDocuments.Read(new MemoryStream(bytes), format, baseIri, new BlankNodes(scope), quads.Add);
        return quads;
    }

    /// <summary>Rows with a bar between them, and a dash for what is unbound.</summary>
    public static string Rows(this IQuadSource source, string query, SparqlRequest? request = null)
        => string.Join('|', new ParsedQuery(Prefix + query, request ?? Request()).Select(source)
            .Select(row => string.Join(' ', row.Select(term => term is null ? "-" : TermText.Prefixed(term)))));

    public static string[] Lines(this IEnumerable<Quad> quads)
        => [.. quads.Select(quad => $"{quad}").Order(StringComparer.Ordinal)];
}
