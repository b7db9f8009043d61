using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using VDS.RDF.Parsing;
using VDS.RDF.Query;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>Results, plans and budgets.</summary>
public sealed class QueryTests
{
    static readonly QuadSet Ring = Asked.Data(":a :p :b . :b :p :c . :c :p :a . :a :n 1 . :b :n 5 . :g { :a :q 2 }");
    static readonly QueryLimits Small = new()
    { Rows = 5000, ResultRows = 500, MemoryBytes = 32 << 20, RegexTime = TimeSpan.FromMilliseconds(50) };

    [Theory]
    [InlineData("SELECT ?o { ?s :n ?o FILTER(?o<3) }", "1")]
    [InlineData("select ?o{?s :n ?o;;.filter(?o-1=4)}# é", "5")]
    [InlineData("SELECT ?o { ?s :n ?o }\r\nORDER # by what?\r\n BY DESC(?o) LIMIT 99999999999", "5|1")]
    [InlineData("SELECT ?z { :a :p ?b BIND(?n AS ?z) OPTIONAL { ?b :n ?n } }", "-")]
    [InlineData("SELECT ?z { :a :p ?b OPTIONAL { ?b :n ?n } BIND(?n AS ?z) }", "5")]
    [InlineData("SELECT ?z { :a :n ?n { BIND(?n AS ?z) } }", "-")]
    [InlineData("SELECT ?n { :a :p ?b { SELECT ?n { :a :n ?n } } UNION { ?b :n ?n } }", "1|5")]
    [InlineData("SELECT ?g { GRAPH ?g { ?s :q ?o FILTER NOT EXISTS { ?s :n 1 } } }", "<urn:t:g>")]
    [InlineData("SELECT ?x { :a :p* ?x }", "<urn:t:a>|<urn:t:b>|<urn:t:c>")]
    [InlineData("SELECT ?n { :a :p/:p?/:n ?n }", "5")]
    [InlineData("SELECT ?n { :c ^:p/:n ?n }", "5")]
    [InlineData("SELECT ?n { :a :n|:p/:n ?n }", "1|5")]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?x (:p+|^:p)* ?y FILTER isIRI(?x) }", "9")]
    [InlineData("SELECT (SUM(?n) AS ?all) (AVG(DISTINCT ?n) AS ?mean) { ?s :p ?o OPTIONAL { ?s :n ?n } }", "6 3.0")]
    [InlineData("SELECT ?n { :a :n ?n SERVICE SILENT <urn:t:far> { ?s ?p ?o } }", "1")]
    public void A_query_gives_these_rows(string query, string rows) => Assert.Equal(rows, Ring.Rows(query));

    [Theory]
    [InlineData("STR(<http://A.org:80/%7e/ü/../x>)", "\"http://A.org:80/%7e/ü/../x\"")]
    [InlineData("<http://a.org> = <http://a.org/>", "false")]
    [InlineData("DATATYPE('x'^^<g:h>)", "<g:h>")]
    [InlineData("<urn:x-quil:41/>", "<urn:x-quil:41/>")]
    [InlineData("9223372036854775807 + 1", "9223372036854775808")]
    [InlineData("99999999999999999999 > 1", "true")]
    [InlineData("xsd:integer(-7.9) + xsd:integer(1.9e0)", "-6")]
    [InlineData("'2020-01-01T01:00:00'^^xsd:dateTime > '2020-01-01T00:00:00Z'^^xsd:dateTime", "true")]
    [InlineData("STR(xsd:dateTime(xsd:date('2020-01-02T03:04:05')))", "\"2020-01-02T00:00:00\"")]
    [InlineData("xsd:decimal('1,5')", "-")]
    [InlineData("ROUND(-2.5)", "-2")]
    [InlineData("1 / 0", "-")]
    [InlineData("7 / 2", "3.5")]
    [InlineData("STR(1e0 / 0)", "\"INF\"")]
    [InlineData("'NaN'^^xsd:double < 1", "false")]
    [InlineData("'-INF'^^xsd:double < -0.0e0", "true")]
    [InlineData("UCASE('é'@fr)", "\"É\"@fr")]
    [InlineData("SUBSTR('a😀b', 2, STRLEN('😀'))", "\"😀\"")]
    [InlineData("ENCODE_FOR_URI('a/b c')", "\"a%2Fb%20c\"")]
    [InlineData("TZ('2020-01-01T00:00:00+05:30'^^xsd:dateTime)", "\"+05:30\"")]
    [InlineData("HOURS('2020-01-01T03:00:00+05:30'^^xsd:dateTime)", "3")]
    [InlineData("REPLACE('abc', '(B)', '[$1]', 'i')", "\"a[b]c\"")]
    [InlineData("STRLANG('x', 'a\"b')", "-")]
    [InlineData("IRI('urn:a b')", "-")]
    [InlineData("?none || 2 NOT IN (1, 3)", "true")]
    [InlineData("!isIRI(?none)", "-")]
    public void An_expression_has_this_value(string expression, string value)
        => Assert.Equal(value, Ring.Rows($"SELECT ({expression} AS ?x) {{}}"));

    [Theory]
    [InlineData("SELECT * {\n ?s ?p ?o .\n  ?s ?p }", "line 3, column 9")]
    [InlineData("SELECT * {\n ?s no:p ?o }", "line 2, column 5: the prefix 'no:'")]
    [InlineData("SELECT * {\n ?s ?p ?o }\n\n  LIMT 3", "line 4, column 3")]
    [InlineData("SELECT * { ?s ?p '\\uD800' }", "not a valid character")]
    [InlineData("SELECT * { ?s ?p <urn:a b> }", "line 1")]
    [InlineData("SELECT * { ?s ?p ?o", "still open")]
    [InlineData("INSERT DATA { :a :b :c }", "an update")]
    [InlineData("", "no query")]
    [InlineData("SELECT * { SERVICE <urn:t:far> { ?s ?p ?o } }", "SERVICE is refused")]
    public void A_refusal_says_where_and_why(string query, string words)
        => Assert.Contains(
            words, Assert.Throws<GraphException>(() => Ring.Rows(query)).Message, StringComparison.Ordinal);

    /// <param name="part">Is repeated, with its number for # and the next one for %.</param>
    [Theory]
    [InlineData("text", "SELECT * {", "                                                  ", 200_000, "}")]
    [InlineData("nesting", "SELECT * { FILTER", "(", 10_000, "")]
    [InlineData("nesting", "SELECT * ", "{", 20_000, "")]
    [InlineData("operators", "SELECT * { FILTER(1", "||1", 100_000, ") }")]
    [InlineData("operators", "SELECT (1", " -1", 100_000, " AS ?x) {}")]
    [InlineData("operators", "SELECT * { ?s :p", "/:p", 100_000, " ?o }")]
    [InlineData("operators", "SELECT * { BIND(", "!", 100_000, "true AS ?x) }")]
    [InlineData("keys", "SELECT ?a {} GROUP BY ", "(?a)", 100_000, "")]
    [InlineData("variables", "SELECT * {", "?v# :p 1 .", 2000, "}")]
    [InlineData("patterns", "SELECT * {", "?s :p # .", 5000, "}")]
    [InlineData("regex", "SELECT * { FILTER(REGEX('", "a", 60, "!', '^(a|aa|a?)+$') || true) }")]
    [InlineData("regex", "SELECT * { FILTER REGEX('a', '((", "()", 1, "{9999}){9999}){9999}') }")]
    [InlineData("string", "SELECT * { BIND('x' AS ?v0)", "BIND(CONCAT(?v#, ?v#) AS ?v%)", 40, "}")]
    [InlineData("rows", "SELECT (COUNT(*) AS ?n) {", "VALUES ?v# { 0 1 2 3 4 5 6 7 8 9 }", 10, "}")]
    [InlineData("rows", "SELECT * { FILTER(true && EXISTS {", "?s# ?p# ?o# .", 15, "FILTER(RAND() > 1) }) }")]
    [InlineData("rows", "SELECT (COUNT(*) AS ?n) { :a :p", "/:p*", 30, " ?o }")]
    [InlineData("result-rows", "SELECT * {", "?s# ?p# ?o# .", 15, "}")]
    [InlineData("memory", "SELECT * {", "?s# ?p# ?o# .", 100, "} ORDER BY ?o1")]
    public async Task A_runaway_ends_with_the_name_of_its_budget(
        string budget, string start, string part, int times, string end)
    {
        var query = start + string.Concat(Enumerable.Range(0, times).Select(i => part
            .Replace("#", $"{i}", StringComparison.Ordinal).Replace("%", $"{i + 1}", StringComparison.Ordinal))) + end;
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => OwnThread.Run(() => Ring.Rows(query, Asked.Request(Small))));
        Assert.Equal(budget, refused.Budget ?? refused.Message);
    }

    [Fact]
    public async Task The_deepest_text_that_is_let_in_fits_the_stack()
        => Assert.Equal("true", await OwnThread.Run(() => Ring.Rows($"SELECT ({new string('(', 250)}"
            + $"{string.Concat(Enumerable.Repeat("false || ", 2000))} true{new string(')', 250)} AS ?x) "
            + new string('{', 250) + new string('}', 250))));

    [Fact]
    public void A_query_ends_at_its_next_row_when_its_time_is_over()
    {
        using var end = new CancellationTokenSource();
        using var rows = new ParsedQuery("SELECT * { ?s ?p ?o }", Asked.Request(end: end.Token)).Select(Ring)
            .GetEnumerator();
        Assert.True(rows.MoveNext());
        end.Cancel();
        Assert.Equal("time", Assert.Throws<GraphException>(() => rows.MoveNext()).Budget);
    }

    [Fact]
    public void A_plan_begins_with_what_is_rare_and_the_top_of_an_order_holds_no_more_than_it_gives()
    {
        var many = Asked.Data(string.Concat(Enumerable.Range(0, 1000).Select(i => $":s{i} :n {i}; :name 'n{i}' .")));
        var (lookup, top) = (Asked.Request(), Asked.Request());
        Assert.Equal("7", many.Rows("SELECT ?n { ?s :n ?n; :name ?name FILTER(?name = 'n7') }", lookup));
        Assert.Equal(3, lookup.Budget.Rows);
        Assert.Equal("998|997", many.Rows("SELECT ?n { ?s :n ?n } ORDER BY DESC(?n) OFFSET 1 LIMIT 2", top));
        Assert.InRange(top.Budget.PeakBytes, 1, 20_000);
    }

    [Fact]
    public void Random_queries_have_the_answers_of_the_library_in_memory()
    {
        var random = new Random(5);
        for (var round = 0; round < 60; round++)
        {
            var data = Asked.Data(string.Concat(Enumerable.Range(0, 12).Select(_ => $"{Node()} {Link()} {Node()} .")));
            var query = $"SELECT ?a ?b ?c {{ ?a {Link()} ?b . " + random.Next(5) switch
            {
                0 => $"{Triple()} {Triple()}",
                1 => $"OPTIONAL {{ ?b {Link()} ?c FILTER(?c != ?a) }}",
                2 => $"{{ {Triple()} }} UNION {{ {Triple()} }}",
                3 => $"MINUS {{ ?b {Link()} {Node()} }}",
                _ => $"FILTER NOT EXISTS {{ ?b {Link()} ?a }}",
            } + " }";
            using var graph = new VDS.RDF.Graph();
            new NTriplesParser().Load(graph, new StringReader(string.Join('\n', data.Quads)));
            using var library = new LeviathanQueryProcessor(new VDS.RDF.Query.Datasets.InMemoryDataset(graph));
            var parsed = new SparqlQueryParser().ParseFromString(Asked.Prefix + query);
            var expected = ((SparqlResultSet)library.ProcessQuery(parsed)).Select(
                row => string.Join(
                    ' ', "abc".Select(name => row.HasBoundValue($"{name}") ? $"<{row[$"{name}"]}>" : "-")));
            Assert.Equal(expected.Order().Append(query),
                data.Rows(query).Split('|', StringSplitOptions.RemoveEmptyEntries).Order().Append(query));
        }

        string Node() => $":n{random.Next(4)}";
        string Link() => $":p{random.Next(2)}";
        string Triple() => $"?{"ab"[random.Next(2)]} {Link()} {(random.Next(3) == 0 ? Node() : "?c")} .";
    }
}
