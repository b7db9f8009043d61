using System.Text.RegularExpressions;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Values;
using QuilActors.Tests.Shared;
using VDS.RDF.Parsing;
using VDS.RDF.Query;
using Xunit.Abstractions;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>The suites of github.com/w3c/rdf-tests. They run as in a node, and on a private graph.</summary>
public sealed class W3cTests(ITestOutputHelper output)
{
    const string Folder = "w3c-rdf-tests";
    const string Home = "https://w3c.github.io/rdf-tests/";

    readonly Dictionary<string, QuadSet> _files = [];

    /// <param name="failing">Exactly these; docs/guides/graphs/sparql.md says why.</param>
    [FetchedTheory(Folder)]
    [InlineData("rdf/rdf11/rdf-turtle/manifest.ttl", "")]
    [InlineData("rdf/rdf11/rdf-trig/manifest.ttl", "trig-graph-bad-02")]
    [InlineData("rdf/rdf11/rdf-n-triples/manifest.ttl", "")]
    [InlineData("rdf/rdf11/rdf-n-quads/manifest.ttl", "")]
    [InlineData("sparql/sparql10/manifest.ttl", "date-1")]
    [InlineData("sparql/sparql11/manifest-sparql11-query.ttl", "")]
    [InlineData("sparql/sparql11/json-res/manifest.ttl", "")]
    [InlineData("sparql/sparql11/manifest-sparql11-update.ttl", "")]
    public void A_suite_passes_but_for_what_is_listed(string manifest, string failing)
    {
        using var store = new IndexedStore();
        RunSuite(manifest, failing, store);
    }

    [FetchedTheory(Folder)]
    [InlineData("sparql/sparql10/manifest.ttl", "date-1")]
    [InlineData("sparql/sparql11/manifest-sparql11-query.ttl", "")]
    [InlineData("sparql/sparql11/manifest-sparql11-update.ttl", "")]
    public void A_suite_passes_on_a_private_graph(string manifest, string failing)
    {
        using var store = new PrivateStore();
        RunSuite(manifest, failing, store);
    }

    void RunSuite(string manifest, string failing, ISuiteStore store)
    {
        var (tests, failed) = (Entries(Home + manifest).ToList(), new List<string>());
        foreach (var test in tests)
        {
            var fault = Record.Exception(() => Run(test, store));
            if (test["type"]!.Name.Contains("Negative", StringComparison.Ordinal)
                ? fault is GraphException : fault is null)
                continue;
            failed.Add(test.Name);
            output.WriteLine(
                $"{test.Name} {(test["action"]!["query"] ?? test["action"])!.Name}: {fault?.Message ?? "accepted"}");
        }
        output.WriteLine($"{manifest}: {tests.Count - failed.Count} of {tests.Count}");
        Assert.NotEmpty(tests);
        Assert.Equal(failing, string.Join(' ', failed));
    }

    static string PathOf(string iri) => Path.Combine(SharedVectors.Path(Folder), iri[Home.Length..]);

    /// <summary>Blank nodes are named by what is around them, which tells all graphs of the suites apart.</summary>
    static List<string> Canonical(IEnumerable<Term?[]> table, bool isOrdered)
    {
        var rows = table.ToList();
        var names = rows.SelectMany(row => row).OfType<Term>().Where(term => term.Kind == TermKind.Blank).Distinct()
            .ToDictionary(blank => blank, _ => 0);
        for (var round = 0; round < 4; round++)
        {
            names = names.Keys.ToDictionary(blank => blank, blank => string.Concat(
                rows.Where(row => row.Any(blank.Equals)).Select(row => Line(row, blank)).Order())
                    .GetHashCode(StringComparison.Ordinal));
        }
        return [.. rows.Select(row => Line(row, null)).OrderBy(line => isOrdered ? "" : line, StringComparer.Ordinal)];

        string Line(Term?[] row, Term? self) => string.Join(' ', row.Select(term => term is null ? "-"
            : term.Equals(self) ? "self" : names.TryGetValue(term, out var name) ? $"_:{name}" : $"{term}"));
    }

    static void Same(IEnumerable<Term?[]> expected, IEnumerable<Term?[]> found, bool isOrdered = false)
    {
        var (left, right) = (Canonical(expected, isOrdered), Canonical(found, isOrdered));
        Assert.True(left.SequenceEqual(right), $"{right.Count} of {left.Count} rows; lacks "
            + $"{left.Except(right).FirstOrDefault()}; has {right.Except(left).FirstOrDefault()}");
    }

    static IEnumerable<Term?[]> Table(IEnumerable<Quad> quads)
        => quads.Select(quad => (Term?[])[quad.Subject, quad.Predicate, quad.Object, quad.Graph]);

    /// <summary>The standard leaves open how a computed number is written.</summary>
    static Term?[] ByValue(IEnumerable<Term?> row) => [.. row.Select(term => term is not null
        && Numeric.Of(term) is { } number ? Term.Literal($"{number.Near:G7}", term.Datatype) : term)];

    QuadSet Read(string iri)
        => _files.GetValueOrDefault(iri) ?? (_files[iri] = Asked.Read(File.ReadAllBytes(PathOf(iri)),
        RdfFormat.Find(RdfFormat.OfTriples, Path.GetExtension(iri)[1..])!, iri, $"f{_files.Count}"));

    IEnumerable<Node> Entries(string manifest) => new Node(Read(manifest), null) is var all
        ? all.List("entries").Concat(all.List("include").SelectMany(inner => Entries(inner.Text)))
        : [];

    void Run(Node test, ISuiteStore store)
    {
        var (type, action, result) = (test["type"]!.Name, test["action"]!, test["result"]);
        if (type.StartsWith("Test", StringComparison.Ordinal))
        {
            Same(Table(Read((result ?? action).Text).Quads), Table(Read(action.Text).Quads));
            return;
        }
        var file = (action["query"] ?? action["request"] ?? action).Text;
        var (text, request) = (File.ReadAllText(PathOf(file)), Asked.Request(baseIri: file));
        object parsed = file.EndsWith(".ru", StringComparison.Ordinal)
            ? new Update(text, request) : new ParsedQuery(text, request);
        if (result is null)
            return;
        // A node fetches nothing, so what FROM names is stored beforehand.
        var named = Regex.Matches(text, "FROM (?:NAMED )?<(.*?)>")
            .Select(from => Iris.Resolve(file, from.Groups[1].Value)!);
        store.Fill(Dataset(action).Concat(named.SelectMany(iri => In(iri, iri))));
        if (parsed is Update)
            store.Update(text, file);
        store.Read(source =>
        {
            if (parsed is not ParsedQuery query)
                Same(Table(Dataset(result)), Table(source.All()));
            else if (query.Form >= QueryForm.Construct)
                Same(Table(Read(result.Text).Quads), Table(query.Triples(source)));
            else if (query.Form == QueryForm.Ask)
                Assert.Equal(Expected(result.Text).Truth, query.Ask(source));
            else
                CompareRows(query, store.Select(text, file, source), result.Text, text);
        });
    }

    void CompareRows(ParsedQuery query, IEnumerable<Term?[]> found, string file, string text)
    {
        var rows = Expected(file).Rows;
        Assert.Empty(rows.SelectMany(row => row.Keys).Except(query.Columns));
        var expected = rows.Select(row => query.Columns.Select(row.GetValueOrDefault).ToArray());
        if (text.Contains("REDUCED", StringComparison.Ordinal))
            expected = expected.Distinct(Query.Sparql.Evaluation.Rows.Equality);
        Same(expected.Select(ByValue), found.Select(ByValue), Regex.IsMatch(text, "(?i)ORDER BY[^}]*$"));
    }

    (bool Truth, List<Dictionary<string, Term>> Rows) Expected(string file)
    {
        if (Path.GetExtension(file) is not (".srx" or ".srj") && new Node(Read(file), null) is var all)
        {
            return (all["boolean"]?.Text == "true",
                [.. all.Each("solution").OrderBy(row => row["index"]?.Text.PadLeft(9))
                .Select(row => row.Each("binding")
                    .ToDictionary(one => one["variable"]!.Text, one => one["value"]!.Term!))]);
        }
        using var results = new SparqlResultSet();
        using var text = new StringReader(Regex.Replace(File.ReadAllText(PathOf(file)), "(?<=<uri>)[^<]*",
            iri => Nodes.Safe(Iris.Resolve(file, iri.Value)!)));
        if (file[^1] == 'x') new SparqlXmlParser().Load(results, text);
        else new SparqlJsonParser().Load(results, text);
        return (results.Result, [.. results.Select(row => row.Where(one => one.Value is not null).ToDictionary(
            one => one.Key, one => Nodes.TermOf(one.Value)))]);
    }

    IEnumerable<Quad> In(string file, string graph)
        => Read(file).Quads.Select(quad => quad with { Graph = Term.Iri(graph) });

    IEnumerable<Quad> Dataset(Node about) => about.Each("data").SelectMany(file => Read(file.Text).Quads).Concat(
        about.Each("graphData").SelectMany(one => In((one["graph"] ?? one).Text, (one["label"] ?? one).Text)));

    /// <summary>A node of a manifest, or any of them, with properties by the last word of their IRIs.</summary>
    sealed record Node(QuadSet Graph, Term? Term)
    {
        public string Text => Term!.Text;

        public string Name => Text.Split('#', '/')[^1];

        public Node? this[string property] => Each(property).FirstOrDefault();

        public IEnumerable<Node> Each(string property) => Graph.Match(Term, null, null, Term.DefaultGraph)
            .Where(quad => quad.Predicate.Text.EndsWith("#" + property, StringComparison.Ordinal))
            .Select(quad => new Node(Graph, quad.Object));

        public IEnumerable<Node> List(string property)
        {
            for (var cell = this[property]; cell?["first"] is { } item; cell = cell["rest"])
                yield return item;
        }
    }
}
