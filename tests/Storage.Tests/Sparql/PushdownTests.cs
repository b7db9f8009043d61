using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>Filters and counts that the index answers give the rows of plain evaluation, and read fewer.</summary>
public sealed class PushdownTests : IDisposable
{
    static readonly string[] Terms =
    [
        "0", "-0.0e0", "1", "1.0", "1e0", "01", "-1", "-2.5", "0.1", "1e-1", "1e-320", "16777217",
        "9007199254740992", "9007199254740993", "1.00000000000000000001", new string('0', 60) + "1",
        .. Typed("float", "0.1", "16777216", "INF"), .. Typed("double", "NaN", "INF", "-INF"),
        .. Typed("byte", "1", "300"), .. Typed("integer", "one"),
        .. Typed("dateTime", "2024-03-01T00:00:00Z", "2024-03-01T02:00:00+02:00", "2024-03-01T00:00:00",
            "2024-02-29T24:00:00Z", "2024-03-01T00:00:00.0000001Z", "1969-12-31T23:59:59Z"),
        .. Typed("date", "2024-03-01", "2024-03-01+14:00"), .. Typed("dateTimeStamp", "2024-03-01T00:00:00Z"),
        .. Typed("gYear", "2024"), "true", "'1'", "'a'", "'a'@en", ":s0", ":s1", ":s2",
    ];

    static readonly string[] Signs = ["<", "<=", "=", "!=", ">=", ">"];

    /// <summary>A filter replaces the percent sign.</summary>
    static readonly string[] Shapes =
    [
        "{ ?s :p ?x % }", "{ ?s ?p ?x % }", "{ ?s :p ?x ; :q ?y % }", "{ ?s :p ?x . ?t :q ?x % }",
        "{ ?s :q ?y OPTIONAL { ?s :p ?x } % }", "{ :s0 :q ?y OPTIONAL { ?s :p ?x % } }",
        "{ OPTIONAL { :s0 :q ?x } ?s :p ?x % }", "{ { ?s :p ?x } UNION { ?s :q ?y } % }",
        "{ ?s :p ?y MINUS { ?s :q ?x % } }", "{ ?s :p ?x MINUS { ?t :q ?x } % }", "{ GRAPH ?g { ?s :p ?x } % }",
        "{ GRAPH :g { ?s :p ?x % } }", "FROM :g FROM :h { ?s :p ?x % }", "{ ?s :p* ?x % }",
        "{ :s0 :q ?x { ?s :p ?y % } }", "{ ?s :q ?x FILTER NOT EXISTS { ?t :p ?x % } }",
        "{ { SELECT ?x (COUNT(*) AS ?n) { ?s :p ?x } GROUP BY ?x } % }",
    ];

    readonly TemporaryFolder _folder = new();
    readonly MemoryShards _shards = new();
    readonly Random _random = new(7);
    readonly GraphIndex _index;

    public PushdownTests() => _index = new GraphIndex(_folder.Path);

    public void Dispose()
    {
        _index.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Every_comparison_with_a_constant_gives_the_rows_of_plain_evaluation(bool isBulkLoaded)
    {
        if (!isBulkLoaded)
            _index.Follow(_shards.View);
        var data = Asked.Data($":s :p {string.Join(" , ", Terms)} .");
        using var snapshot = Store(data);
        foreach (var condition in Terms.SelectMany(static term => Signs.Select(sign => $"?x {sign} {term}")))
            AssertSameRows(data, snapshot, Shapes[0], condition);
    }

    [Fact]
    public void Random_filters_give_the_rows_of_plain_evaluation_while_the_data_changes()
    {
        var withRows = 0;
        for (var round = 0; round < 4; round++)
        {
            var data = RandomData();
            using var snapshot = Store(data);
            for (var i = 0; i < 250; i++)
                withRows += Math.Sign(AssertSameRows(data, snapshot, Any(Shapes), Condition(depth: 2)));
            _shards.Apply(data.Quads.SelectMany(_shards.View.Delete));
        }
        Assert.InRange(withRows, 300, 999);
    }

    [Theory]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?s ?p ?o % }")]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?s :none ?o % }")]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?s :p ?s % }")]
    [InlineData("SELECT (COUNT(?z) AS ?n) (COUNT(DISTINCT ?s) AS ?m) { ?s :p ?o % }")]
    [InlineData("SELECT ?o (COUNT(?s) AS ?n) { ?s :p ?o % } GROUP BY ?o HAVING(COUNT(*) > 1)")]
    [InlineData("SELECT ?k (COUNT(*) AS ?n) FROM :g { ?s ?p ?o % } GROUP BY (?p AS ?k)")]
    [InlineData("SELECT ?p (COUNT(*) AS ?n) FROM :g FROM :h { ?s ?p ?o % } GROUP BY ?p")]
    [InlineData("SELECT DISTINCT ?p { ?s ?p ?o % } ORDER BY DESC(?p) LIMIT 1")]
    [InlineData("SELECT * { GRAPH ?g { SELECT DISTINCT ?o { ?s :q ?o % } } }")]
    [InlineData("SELECT DISTINCT ?o { { ?s :p ?o % } UNION { VALUES ?o { 0 1 1.0 :s0 :s1 'a' } } }")]
    public void Counts_and_distinct_terms_equal_those_of_plain_evaluation(string query)
    {
        var data = RandomData();
        using var snapshot = Store(data);
        Assert.Equal(Sorted(data, query, "FILTER(true)"), Sorted(snapshot, query, ""));
    }

    [Theory]
    [InlineData("SELECT ?x { ?s a :C ; :p ?x FILTER(?x >= 100 && 102 > ?x) }", "100|101")]
    [InlineData("SELECT ?x { ?s :p ?x FILTER(?x = 3 + 4.0) }", "7")]
    [InlineData("SELECT ?x { ?s :p ?x FILTER(?x IN (1, 1.0, 299) || ?x < 1) }", "0|1|299")]
    [InlineData("SELECT ?x { ?s :p ?x FILTER(?s IN (:s1, :s2, :s1)) }", "1|2")]
    [InlineData("SELECT ?x { ?s a ?c ; :p ?x FILTER(?c IN (:C, :D) && ?x < 3) }", "0|1|2")]
    [InlineData("SELECT ?x { ?s :p ?x ; :at ?t FILTER(?t > xsd:date('2298-06-01')) }", "299")]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?s ?p ?o }", "900")]
    [InlineData("SELECT (COUNT(*) AS ?n) { ?s a ?c } GROUP BY ?c", "300")]
    public void A_selective_query_reads_few_rows(string query, string rows)
    {
        using var snapshot = Store(Repeated(static i
            => $":s{i} a :C ; :p {i} ; :at '{2000 + i}-01-01'^^<{Xsd.Date}> . "));
        var request = Asked.Request();
        Assert.Equal(rows.Split('|'), snapshot.Rows(query, request).Split('|').Order(StringComparer.Ordinal));
        Assert.InRange(request.Budget.Rows, 1, 15);
    }

    [Theory]
    [InlineData(":hub :q ?y . ?y :r ?x"), InlineData("{ ?y :r ?x }"), InlineData(":hub :q/:r ?x")]
    [InlineData("{ ?y :r ?x } UNION { ?x :r ?y }")]
    public void A_join_visits_only_the_graphs_that_mention_its_row(string pattern)
    {
        using var snapshot = Store(Repeated(static i => $":a :p :x{i} . :g{i} {{ :hub :q :y . :y :r :x{i} }} "));
        using var plan = new StringWriter();
        new ParsedQuery($"{Asked.Prefix}SELECT * {{ :a :p ?x FILTER EXISTS {{ GRAPH ?g {{ {pattern} }} }} }}",
            Asked.Request()).Explain(snapshot, analyze: true, plan);
        Assert.Contains("solutions: 300\n", plan.ToString(), StringComparison.Ordinal);
        Assert.DoesNotMatch(@"runs \d{4}", plan.ToString());
    }

    [Fact]
    public void A_range_sees_the_earlier_operations_of_its_update()
    {
        using var snapshot = Store(Asked.Data(":a :p 1 , 5 , 6 ."));
        var changes = new Update(
            Asked.Prefix + "DELETE DATA { :a :p 5 } ; INSERT DATA { :a :p 2 , 6 , 7 }", Asked.Request()).Run(snapshot);
        Assert.Equal("6|7", changes.Rows("SELECT ?x { ?s :p ?x FILTER(?x > 4) } ORDER BY ?x"));
    }

    static IEnumerable<string> Typed(string type, params string[] texts)
        => texts.Select(text => $"'{text}'^^<{Xsd.Prefix}{type}>");

    static QuadSet Repeated(Func<int, string> text) => Asked.Data(string.Concat(Enumerable.Range(0, 300).Select(text)));

    static string[] Sorted(IQuadSource source, string query, string filter)
        => [.. source.Rows(query.Replace("%", filter, StringComparison.Ordinal))
            .Split('|', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];

    // The planner does not look inside COALESCE.
    static int AssertSameRows(QuadSet data, IndexSnapshot snapshot, string shape, string condition)
    {
        var expected = Sorted(data, "SELECT * " + shape, $"FILTER(COALESCE({condition}, false))");
        var actual = Sorted(snapshot, "SELECT * " + shape, $"FILTER({condition})");
        Assert.True(expected.SequenceEqual(actual),
            $"{shape} with {condition}:\n{string.Join('|', expected)}\n{string.Join('|', actual)}");
        return actual.Length;
    }

    IndexSnapshot Store(QuadSet data)
    {
        _shards.Apply(data.Quads.SelectMany(_shards.View.Insert));
        _index.Follow(_shards.View);
        return _index.Snapshot();
    }

    QuadSet RandomData() => Repeated(_
        => $"{Any("", ":g", ":h")} {{ :s{_random.Next(8)} {Any(":p", ":q")} {Any(Terms)} }} ");

    string Any(params string[] choices) => choices[_random.Next(choices.Length)];

    string Condition(int depth)
    {
        var variable = Any("?x", "?x", "?x", "?x", "?y", "?s");
        return _random.Next(depth == 0 ? 5 : 9) switch
        {
            0 => $"{variable} {Any(Signs)} {Any(Terms)}",
            1 => $"{Any(Terms)} {Any(Signs)} {variable}",
            2 => $"{variable} {Any("IN", "IN", "NOT IN")} ({Any(Terms)}, {Any(Terms)})",
            3 => $"{variable} IN ({Any(Terms[^6..])}, {Any(Terms[^6..])}, :absent)",
            4 => $"sameTerm({variable}, {Any(Terms)})",
            5 => $"!({Condition(depth - 1)})",
            _ => $"({Condition(depth - 1)}) {Any("&&", "||")} ({Condition(depth - 1)})",
        };
    }
}
