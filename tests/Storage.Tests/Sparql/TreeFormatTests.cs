using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>JSON-LD and RDF/XML, which are held whole.</summary>
public sealed class TreeFormatTests
{
    const string Rdf = $"<rdf:RDF xmlns:rdf='{RdfNames.Prefix}' xmlns='urn:t:'>";

    [Fact]
    public void Json_ld_says_what_trig_says()
    {
        var read = Asked.Read(Encoding.UTF8.GetBytes("""
            {"@context": {"@vocab": "urn:t:", "t": "urn:t:", "of": {"@reverse": "has"}, "raw": {"@type": "@json"}},
             "@id": "t:g", "@type": "Graph", "@graph": {"@id": "t:a", "of": {"@id": "t:b"}, "_:p": 1,
               "p": [1, 2.5, true, "x", {"@value": "y", "@language": "DE"}, {"@value": 3, "@type": "t:N"}],
               "raw": {"b": 1, "a": [null]}, "list": {"@list": [{"@id": "_:n"}, {"@list": []}]},
               "@included": {"@id": "_:n", "p": {"@value": "z", "@type": "t:T"}}}}
            """), RdfFormat.JsonLd);
        Assert.Equal("1 12", read.Rows("""
            SELECT ?one (COUNT(*) AS ?all) { BIND(1 AS ?one) :g a :Graph GRAPH :g { ?s ?p ?o . :b :has :a .
                :a :p 1, true, 'x', 'y'@de, '3'^^:N, '2.5E0'^^xsd:double ; :raw '{"a":[null],"b":1}'^^rdf:JSON ;
                   :list (?n rdf:nil) . ?n :p 'z'^^:T FILTER(?p NOT IN (rdf:rest)) } } GROUP BY ?one
            """));
    }

    [Fact]
    public void Rdf_xml_is_read_against_its_base() => Assert.Equal(["<urn:t:a> <urn:t:p> <http://t/b> ."], Asked.Read(
        Encoding.UTF8.GetBytes(Rdf + "<rdf:Description rdf:about='urn:t:a'><p rdf:resource='b'/></rdf:Description>"
            + "</rdf:RDF>"), RdfFormat.RdfXml, "http://t/").Quads.Lines());

    [Fact]
    public void Values_that_the_library_would_copy_for_minutes_are_refused()
        => Assert.Equal("copies", Assert.Throws<GraphException>(() => Read("jsonld",
            """{"urn:p":{"@set":[""" + string.Join(',', Enumerable.Range(0, 2000)) + "]}}", static _ => { })).Budget);

    // Each # is a long word, and the middle is there 20,000 times.
    [Theory]
    [InlineData("jsonld", """{"@context":{"p":"urn:#"},"@type":[""", "\"p:a\",", "\"p:a\"]}")]
    [InlineData("jsonld", """{"@context":{"T":{"@id":"urn:T","@context":{"@vocab":"x"}}},"@type":[""", "\"T\",", "1]}")]
    [InlineData("rdf", "<!DOCTYPE a [<!ATTLIST a b CDATA '#'>]>" + Rdf, "<a/>", "</rdf:RDF>")]
    [InlineData("rdf", Rdf + "<a xml:base='http://t/#/'><p rdf:parseType='Collection'>",
        "<rdf:Description rdf:about='a'/>", "</p></a></rdf:RDF>")]
    public void A_short_document_that_swells_meets_the_budget(string name, string start, string middle, string end)
    {
        var text = start.Replace("'#", "'" + Word, StringComparison.Ordinal)
                .Replace(":#", ":" + Word, StringComparison.Ordinal).Replace("/#", "/" + Word, StringComparison.Ordinal)
            + string.Concat(Enumerable.Repeat(middle, 20_000)) + end;
        var budget = new QueryBudget(new QueryLimits { MemoryBytes = 24 << 20 }, default);
        Assert.Equal("memory", Assert.Throws<GraphException>(() => Read(name, text, budget.Spend)).Budget);
    }

    [Theory]
    [InlineData("jsonld", """{"@context":{"T":{"@id":"urn:T","@context":{"a":"urn:a"}}},"@graph":[""",
        """{"@type":"T","a":1},""", "{}]}")]
    [InlineData("jsonld", """{"urn:p":[""", """{"@value":"x"},""", "1]}")]
    [InlineData("rdf", Rdf + "<rdf:Description><p rdf:parseType='Collection'>", "<rdf:Description/>",
        "</p></rdf:Description></rdf:RDF>")]
    public void Little_is_done_between_two_looks_at_the_clock(string name, string start, string middle, string end)
    {
        var (last, most) = (0L, 0L);
        var text = start + string.Concat(Enumerable.Repeat(middle, 2000)) + end;
        Read(name, start + middle + end, static _ => { });
        Read(name, text, _ =>
        {
            var now = GC.GetAllocatedBytesForCurrentThread();
            (most, last) = (last == 0 ? 0 : Math.Max(most, now - last), now);
        });
        // Memory that was asked for stands for work: no clock decides a test.
        Assert.InRange(most, 1, 1000 * 2000);
    }

    static string Word => new('w', 4000);

    static void Read(string name, string text, Spend spend) => RdfDocuments.Read(
        new MemoryStream(Encoding.UTF8.GetBytes(text)), RdfFormat.Find(RdfFormat.OfTriples, name)!, null,
        new BlankNodes("d"), static _ => { }, spend);
}
