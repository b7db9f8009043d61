using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class ParameterTests
{
    [Theory]
    [InlineData("SELECT ?n { ?who :n ?n }", "1")]
    [InlineData("SELECT ?who $one { ?who :n ?one }", "<urn:t:a> 1")]
    [InlineData("SELECT ?n { ?s :n ?n FILTER(?n > ?one) }", "2")]
    [InlineData("SELECT ?n { ?s :n ?n FILTER(!BOUND(?one) || ?n = ?one) }", "1")]
    [InlineData("SELECT ?n { ?s :n ?n } ORDER BY ?who ?n LIMIT ?one OFFSET ?one", "2")]
    [InlineData("SELECT ?who (SUM(?n + ?one) AS ?t) { ?who :n ?n } GROUP BY ?who", "<urn:t:a> 2")]
    [InlineData("SELECT ?who ?n { { SELECT ?who ?n { ?who :n ?n } } }", "<urn:t:a> 1")]
    [InlineData("SELECT ?n { VALUES ?s { ?who } ?s :n ?n }", "1")]
    [InlineData("SELECT ('?who' AS ?text) {}", "\"?who\"")]
    public void A_parameter_stands_for_its_term_everywhere(string query, string rows)
        => Assert.Equal(rows, Asked.Data(":a :n 1 . :b :n 2 .").Rows(query, Request(Term.Of(1))));

    [Theory]
    [InlineData("\" } ; DROP ALL ; INSERT DATA { <urn:x> <urn:y> \"")]
    [InlineData("\\u0022 } # \\")]
    [InlineData("'''\r\n\0\u2028 ?who 😀")]
    [InlineData("")]
    public void A_value_is_never_read_as_query_text(string text)
    {
        foreach (var term in (Term[])[Term.Literal(text), Term.Tagged(text, "en"), Term.Literal(text, "urn:t:type")])
        {
            var changes = new Update("INSERT DATA { ?who ?who ?one }", Request(term)).Run(Asked.Data(":a :n 1 ."));
            Assert.Equal(term, Assert.Single(changes.Inserted).Object);
            Assert.Empty(changes.Deleted);
        }
    }

    [Theory]
    [InlineData("SELECT * { BIND(2 AS ?one) }", "cannot assign")]
    [InlineData("SELECT * { VALUES ?one { 2 } }", "cannot assign")]
    [InlineData("SELECT * {} LIMIT ?who", "whole number")]
    public void A_misplaced_parameter_is_a_syntax_error(string query, string message) => Assert.Contains(message,
        Assert.Throws<GraphException>(() => new ParsedQuery(query, Request(Term.Of(1)))).Message,
        StringComparison.Ordinal);

    static SparqlRequest Request(Term one)
    {
        var request = Asked.Request();
        request.Parameters = new() { ["who"] = Term.Iri("urn:t:a"), ["one"] = one };
        return request;
    }
}
