using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class GrammarTests
{
    static readonly QuadSet Data = Asked.Data(":a :n 1, 2 ; :list ('x'@en '1'^^:t) . :b :n 5 . :g { :a :q 2 }");

    [Theory]
    [InlineData("SELECT ?s { ?s :list ('x'@en '1'^^:t) }", "<urn:t:a>")]
    [InlineData("SELECT ?s { ?s :list (() ?second) }", "")]
    [InlineData("SELECT (IF(EXISTS { :a :n 1, 2 ; :list [] }, 1, 0) AS ?x) {}", "1")]
    [InlineData("SELECT ?n { :a :n ?n } ORDER BY MD5(STR(?n))", "1|2")]
    [InlineData("SELECT (SUM(?n) AS ?sum) (?sum * 2 AS ?twice) { ?s :n ?n }", "8 16")]
    [InlineData("SELECT ?s { ?s :n ?n } GROUP BY ?s HAVING (COUNT(*) > 0) (SUM(?n) > 3)", "<urn:t:b>")]
    [InlineData("SELECT (SAMPLE(DISTINCT ?n) AS ?x) { :b :n ?n }", "5")]
    [InlineData("SELECT (EXISTS { ?s :list ?k } AS ?x) { ?s :n ?n } GROUP BY ?s ORDER BY ?s", "true|false")]
    [InlineData("SELECT ?n { _:s :n 1 FILTER(?n > 1) _:s :n ?n }", "2")]
    public void A_valid_query_gives_these_rows(string query, string rows) => Assert.Equal(rows, Data.Rows(query));

    [Fact]
    public void Values_may_follow_every_query_form()
    {
        Assert.True(Parse("ASK { ?s :n ?n } VALUES (?n) { (5) }").Ask(Data));
        Assert.False(Parse("ASK { ?s :n ?n } VALUES (?n) { (6) }").Ask(Data));
        Assert.Single(Parse("CONSTRUCT WHERE { ?s :n ?n } VALUES ?n { 5 }").Triples(Data));
        Assert.Single(Parse("DESCRIBE ?s VALUES ?s { :b }").Triples(Data));
    }

    [Theory]
    [InlineData("INSERT DATA { :c :n 1 } ; PREFIX : <urn:u:> INSERT DATA { :c :n 2 } ;",
        ":c :n 1 . <urn:u:c> <urn:u:n> 2 .")]
    [InlineData("INSERT { GRAPH :h { :c :n 1 } :c :n 2 } WHERE {}", ":h { :c :n 1 } :c :n 2 .")]
    [InlineData("BASE <urn:t:x/> INSERT { ?s :n 1 } WHERE { BIND(IRI('c') AS ?s) } ; BASE <urn:t:y/>",
        "<urn:t:x/c> :n 1 .")]
    public void A_valid_update_inserts_these_statements(string update, string trig) => Assert.Equal(
        Asked.Data(trig).Quads.Lines(), new Update(Asked.Prefix + update, Asked.Request()).Run(Data).Inserted.Lines());

    [Theory]
    [InlineData("SELECT * { [] . }", "expected a predicate")]
    [InlineData("SELECT * { ?s :n 1 ?s :n 2 }", "expected '.' or '}', but found '?s'")]
    [InlineData("SELECT * { _:a :n 1 OPTIONAL { _:a :n 2 } }", "_:a is used in two patterns")]
    [InlineData("SELECT ?n { ?s :n ?n } GROUP BY ?s", "?n is not grouped")]
    [InlineData("SELECT (1 AS ?x) (2 AS ?x) {}", "AS needs a new variable")]
    [InlineData("SELECT (SUM(COUNT(*)) AS ?x) {}", "COUNT is not allowed here")]
    [InlineData("SELECT (SUBSTR('a') AS ?x) {}", "must be 2 or 3, not 1")]
    [InlineData("SELECT * { VALUES (?a ?b) { (1) } }", "length is 1, not 2")]
    public void An_invalid_query_names_the_rule(string query, string words)
        => Assert.Contains(words, Assert.Throws<GraphException>(() => Parse(query)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("DELETE WHERE { [] :n 1 }", "cannot have a blank node")]
    [InlineData("INSERT DATA { GRAPH ?g { :a :n 1 } }", "cannot have the variable ?g")]
    [InlineData("INSERT DATA { _:a :n 1 } ; INSERT DATA { _:a :n 2 }", "used in two operations")]
    [InlineData("CLEAR ALL CLEAR ALL", "expected ';'")]
    public void An_invalid_update_names_the_rule(string update, string words) => Assert.Contains(words,
        Assert.Throws<GraphException>(() => new Update(Asked.Prefix + update, Asked.Request())).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_query_that_is_cut_anywhere_is_a_syntax_error()
    {
        const string Text = "SELECT (SUM(-?a) AS ?b) FROM :g { [ !(:p|^a)/:q* (1 'x'@en) ] VALUES (?a) { (UNDEF) } "
            + "{ SELECT ?a {} ORDER BY DESC(?a) LIMIT 1 } UNION { FILTER(?a NOT IN (1, 2) || NOT EXISTS {}) } }";
        Assert.Equal("b", Assert.Single(Parse(Text).Columns));
        Assert.All(Enumerable.Range(0, Text.Length), length
            => Assert.Equal(GraphFault.Syntax, Assert.Throws<GraphException>(() => Parse(Text[..length])).Fault));
    }

    static ParsedQuery Parse(string text) => new(Asked.Prefix + text, Asked.Request());
}
