using System.Linq.Expressions;
using System.Numerics;
using QuilActors.Cli.Tests.Hypergraph.Generated;
using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Cli.Tests.Hypergraph;

public sealed class MatchTests : IAsyncLifetime
{
    const string Awkward = "\") || true) } ; DROP ALL # \\u0022 \\ '''\r\n\0&lt; e\u0301 \U0001F600";
    const string Prefix = "PREFIX : <http://example.org/a/t#> ";

    readonly Graph _graph = Graph.InMemory();

    /// <summary>In the order of their IRIs.</summary>
    public static Thing[] Things { get; } =
    [
        new("urn:t:a") { Name = "Ada", Count = 3, Rank = 3, Note = "Ada", Price = 0.10m, Serial = 1, Ratio = 0.1f },
        new("urn:t:b")
        {
            Name = "ada Byron", Parent = new("urn:t:a"), Count = int.MinValue, Rank = 255, IsOpen = false,
            Weight = double.NaN, Day = new(1815, 12, 10), Seen = new(2030, 1, 1, 0, 30, 0, TimeSpan.FromHours(1)),
            Balance = BigInteger.Pow(2, 256) - 1,
        },
        new("urn:t:c")
        {
            Name = Awkward, Parent = new("urn:t:b"), Note = "", Weight = -1e300, Price = decimal.MaxValue,
            Seen = new DateTimeOffset(2029, 12, 31, 23, 45, 0, TimeSpan.Zero).AddTicks(1),
        },
        new("urn:t:d") { Name = "", Parent = new("urn:t:none"), Count = 10, Serial = ulong.MaxValue - 1 },
    ];

    Match<Thing> All => _graph.Match<Thing>();

    public Task InitializeAsync() => _graph.StoreAsync(Things);

    public Task DisposeAsync()
    {
        _graph.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Records_come_back_as_they_were_stored()
    {
        Assert.Equal(Things, await All.OrderBy(t => t.Iri).ToListAsync());
        await _graph.StoreAsync(new System2("urn:t:s") { N3d = [0, 255], Class = -1, GrößeX = Int128.MinValue });
        var found = await _graph.FindAsync<System2>("urn:t:s");
        Assert.Equal(("00FF", "FF", "\"\\\n{é}", Int128.MinValue),
            (Convert.ToHexString(found!.N3d), Convert.ToHexString(found.Equals2), found.Iri2, found.GrößeX));
    }

    [Fact]
    public async Task A_condition_keeps_the_records_that_it_keeps_in_CSharp()
    {
        var (none, ranks, names) = ((string?)null, new byte?[] { 3, null }, new List<string> { Awkward, "x" });
        var (turn, most) = (new DateTimeOffset(2029, 12, 31, 23, 45, 0, TimeSpan.Zero), Things[1].Balance);
        Expression<Func<Thing, bool>>[] conditions =
        [
            t => t.Name == Awkward, t => "Ada" != t.Name, t => t.Name == t.Note, t => t.Note == none,
            t => t.Note != "Ada", t => !(t.Rank > 3), t => t.Rank.HasValue && t.Rank.Value <= t.Count,
            t => (t.Rank ?? 7) == 7, t => t.IsOpen, t => !t.IsOpen || t.Count * 2L - 1 == 19, t => -(long)t.Count > 0,
            t => t.Weight != 1.5, t => t.Weight / 2 < 1, t => t.Price == 0.1m, t => t.Ratio == 0.1f,
            t => t.Serial == ulong.MaxValue, t => t.Serial > long.MaxValue, t => t.Balance == most,
            t => t.Day < new DateOnly(2000, 1, 1), t => t.Day.Year == 1815, t => t.Seen < turn, t => t.Seen > turn,
            t => t.Name.StartsWith("ada", StringComparison.Ordinal), t => t.Name.EndsWith('a'),
            t => t.Name.ToUpperInvariant().StartsWith("ADA", StringComparison.Ordinal), t => t.Name.Length == 3,
            t => t.Name.Contains("\\u0022", StringComparison.Ordinal), t => string.IsNullOrEmpty(t.Note),
            t => ranks.Contains(t.Rank), t => !names.Contains(t.Name), t => Array.Empty<int>().Contains(t.Count),
            t => (none == null || t.Name == none.Trim()) && t.Count > 0, t => t.IsOpen == (t.Rank > 100),
            t => (t.IsOpen ? t.Count : 10) == 10, t => t.Parent == null, t => t.Parent == Things[0],
            t => t.IsOpen && ranks.Contains(null),
            t => t.Iri == "urn:t:b", t => t.Iri == "> no IRI", t => t.Parent != null && t.Parent.Iri == "urn:t:none",
        ];
        foreach (var condition in conditions)
        {
            var kept = Things.Where(condition.Compile()).Select(t => t.Iri[^1]);
            var found = await NamesAsync(All.Where(condition));
            Assert.True(string.Concat(kept) == found, $"{condition} has kept '{found}'");
        }
    }

    [Fact]
    public async Task Letter_case_changes_as_it_does_in_CSharp()
    {
        await _graph.StoreAsync(new Thing("urn:t:e") { Name = "Straße" });
        Assert.Equal("e", await NamesAsync(
            All.Where(t => t.Name.ToUpperInvariant().StartsWith("STRAßE", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task References_are_followed_and_one_that_leads_nowhere_gives_null()
    {
        Assert.Equal("b", await NamesAsync(All.Where(t => t.Parent!.Follow().Name == "Ada")));
        Assert.Equal("acd", await NamesAsync(All.Where(t => t.Parent!.Follow().Name != "Ada")));
        Assert.Equal("c", await NamesAsync(All.Where(t => t.Parent!.Follow().Parent!.Follow().Count == 3)));
        Assert.Equal("bd", await NamesAsync(All.Where(t => t.Parent!.Follow().IsOpen || t.Count == 10)));
        Assert.Equal("ad", await NamesAsync(All.Where(t => t.Parent!.Follow() == null)));
        Assert.Equal([(null, null), (Things[0], 3), (Things[1], int.MinValue), (null, null)],
            await All.OrderBy(t => t.Iri)
                .Select(t => ValueTuple.Create<Thing?, int?>(t.Parent!.Follow(), t.Parent.Follow().Count))
                .ToListAsync());
        await Assert.ThrowsAsync<GraphException>(() => All.Select(t => t.Parent!.Follow().Count).ToListAsync());
    }

    [Fact]
    public async Task Orders_and_pages_are_those_of_LINQ()
    {
        Assert.Equal("bcad", await InOrderAsync(All.OrderBy(t => t.Count)));
        Assert.Equal("adcb", await InOrderAsync(All.OrderByDescending(t => t.IsOpen).ThenBy(t => t.Serial)));
        Assert.Equal("adbc", await InOrderAsync(All.OrderBy(t => t.Seen)));
        Assert.Equal("bc", await InOrderAsync(All.Take(3).Skip(1).Take(5)));
        Assert.Equal("", await InOrderAsync(All.Take(0)));
        Assert.Equal((4L, 1L), (await All.CountAsync(), await All.Skip(3).Take(2).CountAsync()));
        Assert.Equal("ADA 3", await All.Where(t => t.Rank < 9).Select(t => $"{t.Name.ToUpperInvariant()} {t.Count}")
            .FirstOrDefaultAsync());
    }

    [Fact]
    public void What_cannot_be_translated_is_refused_by_name()
    {
        var loose = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        (string Name, Func<Match<Thing>> Make)[] refused =
        [
            ("String.Trim", () => All.Where(t => t.Name.Trim() == "x")),
            ("Math.Abs", () => All.OrderBy(t => Math.Abs(t.Count))),
            ("Divide of Int32", () => All.Where(t => t.Count / 2 == 1)),
            ("Add of String", () => All.Where(t => t.Name + "x" == "x")),
            ("a cast to Int32", () => All.Where(t => (int)t.Weight == 1)),
            ("DateOnly.DayOfYear", () => All.Where(t => t.Day.DayOfYear == 1)),
            ("BigInteger", () => All.Where(t => t.Balance > 1)),
            ("ordinal", () => All.Where(t => t.Name.Contains('a', StringComparison.OrdinalIgnoreCase))),
            ("comparer", () => All.Where(t => loose.Contains(t.Name))),
            ("Where cannot follow", () => All.Take(1).Where(t => t.IsOpen)),
        ];
        Assert.All(refused, one => Assert.Contains(one.Name,
            Assert.Throws<NotSupportedException>(() => one.Make().ToSparql()).Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_record_of_an_older_schema_has_the_defaults_and_one_of_a_newer_keeps_its_fields()
    {
        await _graph.UpdateAsync(Prefix + "INSERT DATA { <urn:t:e> a :thing ; :name 'old' ; :newer 1 . [] a :thing }");
        Assert.Equal(new Thing("urn:t:e") { Name = "old" }, await _graph.FindAsync<Thing>("urn:t:e"));
        Assert.Equal("ce", await NamesAsync(All.Where(t => t.Count == -7)));
        await _graph.StoreAsync([new Thing("urn:t:e") { Name = "first" }, new Thing("urn:t:e") { Name = "new" },
            Things[0] with { Note = null }]);
        Assert.Equal("e", await NamesAsync(All.Where(t => t.Name == "new" || t.Name == "first" || t.Note == "Ada")));
        Assert.Single(await _graph.SelectAsync(Prefix + "SELECT * { ?s :newer 1 }"));
        await _graph.RemoveAsync(["urn:t:e", "urn:t:a"]);
        Assert.Equal("bcd", await NamesAsync(All));
        Assert.Empty(await _graph.SelectAsync("SELECT * { <urn:t:e> ?p ?o }"));
    }

    [Fact]
    public async Task One_record_that_does_not_fit_keeps_all_from_being_stored()
    {
        var good = new Thing("urn:t:e") { Name = new string('é', 100) };
        foreach (var bad in (Thing[])[good with { Name = good.Name + "x" }, good with { Name = null! },
            good with { Name = "\ud800" }, good with { Balance = -1 }, good with { Parent = new("urn:a> <urn:b") }])
            await Assert.ThrowsAsync<GraphException>(() => _graph.StoreAsync([good, bad with { Iri = "urn:t:f" }]));
        await Assert.ThrowsAsync<GraphException>(() => _graph.RemoveAsync(["urn:t:a", "urn:a> ?s <urn:b"]));
        Assert.Equal("abcd", await NamesAsync(All));
    }

    [Fact]
    public async Task A_record_with_a_role_is_a_hyperedge_and_storing_it_replaces_its_members()
    {
        var parent = new EdgeMember("http://example.org/a/t#parent", "urn:t:a");
        Assert.True(await _graph.Edges.ChangeAsync("urn:t:b", [parent]));
        await _graph.StoreAsync(Things[1]);
        Assert.Equal(parent, Assert.Single((await _graph.Edges.GetAsync("urn:t:b"))!.Members));
    }

    [Fact]
    public async Task A_value_of_another_type_is_named()
    {
        await _graph.UpdateAsync(Prefix + "INSERT DATA { <urn:t:d> :rank 256 }");
        Assert.Contains("Thing.Rank", (await Assert.ThrowsAsync<GraphException>(() => All.ToListAsync())).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Budgets_hold_and_an_equal_text_is_looked_up()
    {
        using var small = Graph.InMemory(new QueryLimits { Rows = 250 });
        await small.UpdateAsync(Prefix + "INSERT DATA {" + string.Concat(Enumerable.Range(0, 70).Select(
            i => $"<urn:t:{i}> a :thing ; :name 'n{i}' ; :parent <urn:t:{i + 1}> .")) + "}");
        Assert.Equal("7", await NamesAsync(small.Match<Thing>().Where(t => t.Parent!.Follow().Name == "n8")));
        Assert.Equal("rows", (await Assert.ThrowsAsync<GraphException>(
            () => small.Match<Thing>().Where(t => t.Parent!.Follow().Name != "n8").CountAsync())).Budget);
    }

    static async Task<string> NamesAsync(Match<Thing> match) => string.Concat((await InOrderAsync(match)).Order());

    static async Task<string> InOrderAsync(Match<Thing> match)
        => string.Concat((await match.Select(t => t.Iri).ToListAsync()).Select(iri => iri[^1]));
}
