using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class FormatTests
{
    static readonly Term Odd = Term.Iri("http://A.org:80/%7e/ü/../?a&lt;b,c"), Link = Term.Iri("http://e.org/a%20b#p");

    static readonly Term[] Values =
    [
        .. ((string[])["", " a\r\n\tb ", "&lt; &amp <b>]]></results>", "\"type\": \"typed-literal\" \\u0041 ]",
            "e\u0301😀",
            "urn:x-quil:41/", "2020-01-01T00:00:00+01:00", "\u0085\u2028\uFEFF"]).Select(text => Term.Literal(text)),
        Term.Tagged("<i>", "de-CH"), Term.Literal("01", Xsd.Integer), Term.Literal("1.50", Xsd.Double),
        Term.Literal("</x>", RdfNames.Prefix + "XMLLiteral"), Term.Literal("{", RdfNames.Prefix + "JSON"),
        Term.Literal("x", "http://e.org"), Odd, RdfNames.Nil,
        // Several pages.
        .. Enumerable.Range(0, 400).Select(i => Term.Of(i)),
    ];

    [Theory]
    [InlineData("ttl"), InlineData("trig"), InlineData("nt"), InlineData("nq"), InlineData("jsonld")]
    public void Statements_are_read_as_they_were_written(string name)
    {
        var format = RdfFormat.Find(RdfFormat.OfTriples, name)!;
        var quads = Values.Append(Term.Literal("\0\e"))
            .Select(value => new Quad(Odd, Link, value, format.HasGraphs ? Odd : Term.DefaultGraph)).ToList();
        var read = Asked.Read(Encoding.UTF8.GetBytes(Written(quads, format)), format).Quads;
        Assert.Empty(read.Except(quads).Select(quad => quad.Object));
        Assert.Equal(quads.Count, read.Count);
        Assert.Empty(Asked.Read(Encoding.UTF8.GetBytes(Written([], format)), format).Quads);
    }

    [Fact]
    public void Text_stays_text_in_XML()
    {
        var texts = Values.Select(value => value.Text);
        Assert.Equal(texts, XDocument.Parse(Answer(RdfFormat.Xml, Values), LoadOptions.PreserveWhitespace).Descendants()
            .Where(one => one.Name.LocalName is "literal" or "uri").Select(one => one.Value));
        Assert.Equal(
            texts, XDocument.Parse(Written(Values.Select(value => new Quad(Odd, Link, value)), RdfFormat.RdfXml))
            .Descendants(XName.Get("p", Link.Text[..^1]))
                .Select(one => one.IsEmpty ? one.LastAttribute!.Value : one.Value));
        Assert.Contains(XDocument.Parse(Answer(RdfFormat.Xml)).Descendants(), one => one.Name.LocalName == "variable");
        Assert.Equal(
            GraphFault.Format, Assert.Throws<GraphException>(() => Answer(RdfFormat.Xml, Term.Literal("\0"))).Fault);
    }

    [Fact]
    public void Results_in_JSON_are_those_of_version_1_1()
    {
        Assert.Equal(Values, Rows(Values).Select(row => row!["o"]!).Select(one => $"{one["type"]}" switch
        {
            "uri" => Term.Iri($"{one["value"]}"),
            "literal" when one["datatype"] is null => Term.Tagged($"{one["value"]}", $"{one["xml:lang"]}"),
            "literal" when $"{one["datatype"]}" is not Xsd.String and var type => Term.Literal($"{one["value"]}", type),
            _ => Term.False,
        }));
        Assert.Empty(Rows([]));

        static JsonArray Rows(Term[] values)
            => JsonNode.Parse(Answer(RdfFormat.Json, values))!["results"]!["bindings"]!.AsArray();
    }

    [Fact]
    public void A_field_ends_neither_its_line_nor_its_column_and_is_a_formula_only_in_raw_csv()
    {
        Term[] values = [Term.Literal("a,\"\t\n\\"), Term.Literal("=1+1"), Term.Literal("-1"), Term.Iri("urn:a,b")];
        Assert.Equal("o\r\n\"a,\"\"\t\n\\\"\r\n=1+1\r\n-1\r\n\"urn:a,b\"\r\n", Answer(RdfFormat.RawCsv, values));
        Assert.Equal("o\r\n'=1+1\r\n-1\r\n", Answer(RdfFormat.Csv, values[1..3]));
        Assert.Equal("?o\n\"a,\\\"\\t\\n\\\\\"\n\"=1+1\"\n\"-1\"\n<urn:a,b>\n", Answer(RdfFormat.Tsv, values));
    }

    [Fact]
    public void A_file_is_read_however_it_was_saved_or_refused_by_name()
    {
        const string Text = "# é\r\n<urn:a> <urn:b> \"ü\" .\r\n";
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
            Assert.Equal("ü", Asked.Read([.. encoding.Preamble, .. encoding.GetBytes(Text)], RdfFormat.NTriples)
                .Quads.Single().Object.Text);
        Assert.Equal("save it as UTF-8",
            Assert.Throws<GraphException>(() => Asked.Read(Encoding.Latin1.GetBytes(Text), RdfFormat.Turtle)).Hint);
    }

    [Theory]
    [InlineData("ttl", "<urn:a> <urn:b> 1 .\n<urn:a> <urn:b> 'x', 2.5 .\n  <urn:a> <urn:b> .", "line 3, column 19")]
    [InlineData("nq", "<urn:a> <urn:b> _:c .\n<urn:a> \"b\" <urn:c> .", "line 2, column 9")]
    [InlineData("nt", "<urn:a> <urn:b> <urn:c> <urn:g> .", "column 25: at 'urn:g': expected '.'")]
    [InlineData("nt", "<urn:a> <urn:b> \"c\"^^", "at the end: expected a datatype")]
    [InlineData("nt", "<urn:a> <urn:b> <urn:c d> .", "column 17: invalid IRI")]
    [InlineData("nt", "<urn:a> <b> <urn:c> .", "column 9: <b> is relative")]
    [InlineData("nt", "@prefix a: <urn:a> .", "this is Turtle")]
    [InlineData("jsonld", """{"@context": "urn:t:context", "name": "x"}""", "is not fetched")]
    [InlineData("jsonld", """{"name": "x"}""", "maps to an IRI")]
    [InlineData("jsonld", """{"@context": {"a": "b:x", "b": "a:x"}}""", "cyclic or nested too deep")]
    [InlineData("rdf", "<a><b></a>", "not RDF/XML")]
    public void A_wrong_document_is_refused(string name, string text, string words) => Assert.Contains(words,
        Assert.Throws<GraphException>(
            () => Asked.Read(Encoding.UTF8.GetBytes(text), RdfFormat.Find(RdfFormat.OfTriples, name)!)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("ttl", "<urn:a> <urn:b> ", "[ <urn:b> ", "]")]
    [InlineData("jsonld", "", "[", "]")]
    [InlineData("rdf", "", "<a>", "</a>")]
    public void A_document_cannot_overflow_the_stack(string name, string start, string open, string close)
        => Assert.Throws<GraphException>(() => Asked.Read(Encoding.UTF8.GetBytes(
            start + string.Concat(Enumerable.Repeat(open, 50_000).Concat(Enumerable.Repeat(close, 50_000)))),
            RdfFormat.Find(RdfFormat.OfTriples, name)!));

    static string Written(IEnumerable<Quad> quads, RdfFormat format)
    {
        using var text = new StringWriter();
        AnswerWriter.Write(quads, format, text);
        return text.ToString();
    }

    static string Answer(RdfFormat format, params Term[] values)
    {
        using var text = new StringWriter();
        AnswerWriter.Write(["o"], values.Select(value => (Term?[])[value]), format, text);
        return text.ToString();
    }
}
