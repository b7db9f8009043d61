using System.Text.Json.Nodes;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

public sealed class UserGraphTests : IAsyncLifetime, IDisposable
{
    const string All = "SELECT ?g ?o { { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } } } ORDER BY ?o ?g";

    static readonly Term Own = GraphRights.GraphOf("id of ann");

    static readonly GraphRights Ann = Rights(
        ("Allow", "graph:Read", "urn:t:read*"), ("Allow", "graph:*", "urn:t:both"),
        ("Allow", "graph:Write", "own"),
        ("Allow", "graph:Write", "urn:t:drop"), ("Deny", "graph:*", "urn:t:read-not"));

    readonly TemporaryFolder _folder = new();
    readonly GraphDatabase _graphs;

    public UserGraphTests() => _graphs = new(
        _folder.Path, new MemoryShards(), new GraphSettings(new QueryLimits()), TimeProvider.System, Assert.Fail);

    public async Task InitializeAsync()
    {
        await UpdateAsync(null, "INSERT DATA { GRAPH :read { :b :p :c } GRAPH :both { :c :p :d } }");
        await UpdateAsync(Ann, "INSERT DATA { :a :p :b }");
    }

    public Task DisposeAsync() => _graphs.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task What_may_not_be_read_changes_no_answer_and_no_plan()
    {
        string[] queries =
        [
            All, "SELECT ?g { GRAPH ?g {} } ORDER BY ?g", "SELECT ?g { GRAPH ?g { :a ?p ?o } }",
            "SELECT ?g { GRAPH ?g { ?s :p :hidden } }", "SELECT * { :a :p+ ?o }", "SELECT * { ?s :p ?o . ?o :p ?x }",
            "SELECT * { GRAPH :secret {} }", "SELECT * { GRAPH :read-not { ?s :p* ?o } }",
            "SELECT * FROM :secret FROM :read FROM :drop { ?s :p ?o }", "SELECT * FROM :secret { ?s ?p ?o }",
            "SELECT * FROM NAMED :secret { GRAPH ?g { ?s ?p ?o } }",
            $"SELECT * {{ GRAPH {GraphRights.Common} {{ ?s ?p ?o }} }}",
            "SELECT * { VALUES ?g { :secret :drop } FILTER EXISTS { GRAPH ?g { ?s ?p ?o } } }",
            "SELECT * { ?s :p ?o FILTER(?o > 1) }", "SELECT * { GRAPH :secret { ?s :p ?o FILTER(?o > 1) } }",
            "SELECT (COUNT(*) AS ?n) { ?s ?p ?o }", "SELECT DISTINCT ?o FROM :secret { ?s :p ?o }",
            $"SELECT DISTINCT ?o FROM {GraphRights.Common} {{ ?s :p ?o }}",
        ];
        var before = await Task.WhenAll(queries.Select(query => AskAsync(Ann, query, explains: true)));
        Assert.Equal($"- <urn:t:b>|{Own} <urn:t:b>|<urn:t:read> <urn:t:c>|<urn:t:both> <urn:t:d>", await AskAsync(Ann));
        await UpdateAsync(null,
            "INSERT { :a :p :b, :hidden, 2 . GRAPH ?g { :a :p :b, :hidden, 2 . :b :p :hidden } } WHERE "
            + $"{{ VALUES ?g {{ :secret :drop :read-not {GraphRights.GraphOf("id of bob")} {GraphRights.Common} }} }}");
        Assert.Equal(before, await Task.WhenAll(queries.Select(query => AskAsync(Ann, query, explains: true))));
    }

    [Theory]
    [InlineData("INSERT DATA { GRAPH :read { :a :p 2 } }")]
    [InlineData("INSERT { GRAPH ?g { :a :p 2 } } WHERE { GRAPH ?g {} }")]
    [InlineData("INSERT DATA { GRAPH <urn:quilactors:graph:default> { :a :p 2 } }")]
    [InlineData("DELETE DATA { GRAPH :none { :a :p 2 } }")]
    [InlineData("DELETE DATA { GRAPH :drop { :a :p 2 } }")]
    [InlineData("WITH :read DELETE { ?s ?p ?o } WHERE { ?s ?p ?o }")]
    [InlineData("CLEAR ALL"), InlineData("DROP SILENT GRAPH :none"), InlineData("CREATE GRAPH :none")]
    [InlineData("MOVE :read TO DEFAULT"), InlineData("COPY DEFAULT TO :drop"), InlineData("ADD DEFAULT TO :read")]
    public async Task A_write_that_is_not_allowed_changes_nothing(string operation)
    {
        var before = await AskAsync(null);
        var refused = await Assert.ThrowsAsync<GraphException>(
            () => UpdateAsync(Ann, "INSERT DATA { :a :p 1 }; " + operation));
        Assert.Equal(GraphFault.Denied, refused.Fault);
        Assert.Equal(before, await AskAsync(null));
    }

    [Fact]
    public async Task The_own_graph_is_one_under_both_names_and_all_is_what_is_seen()
    {
        await UpdateAsync(null, "DROP GRAPH :read; INSERT DATA { :a :p 0 GRAPH :secret { :a :p 1 } }");
        await UpdateAsync(Ann, $"MOVE DEFAULT TO {Own}; CLEAR NAMED; COPY SILENT :secret TO DEFAULT; "
            + $"INSERT DATA {{ :a :p 2 }}; DELETE WHERE {{ GRAPH {Own} {{ ?s ?p 2 }} }}; ADD DEFAULT TO :drop");
        Assert.Equal($"{Own} <urn:t:b>|<urn:t:drop> <urn:t:b>|- 0|<urn:t:secret> 1", await AskAsync(null));
        await UpdateAsync(Ann, "CLEAR ALL");
        Assert.Equal("<urn:t:drop> <urn:t:b>|- 0|<urn:t:secret> 1", await AskAsync(null));
    }

    [Fact]
    public async Task A_policy_opens_the_default_graph_of_the_network_and_closes_the_own()
    {
        var rights = Rights(("Allow", "graph:*", GraphRights.Common.Text), ("Allow", "graph:Write", "own"),
            ("Deny", "graph:Write", Own.Text));
        await UpdateAsync(null, "CLEAR NAMED; INSERT DATA { :a :p 1 }");
        await UpdateAsync(rights,
            "DELETE { GRAPH ?g { ?s ?p 1 } } INSERT { GRAPH ?g { ?s ?p 2 } } WHERE { GRAPH ?g { ?s ?p 1 } }");
        Assert.Equal("- 2", await AskAsync(null));
        await Assert.ThrowsAsync<GraphException>(() => UpdateAsync(rights, "INSERT DATA { :a :p 3 }"));
    }

    [Theory]
    [InlineData("?s ?p ?o", 5), InlineData("?s a ?o", 2), InlineData("?s os:FileName 'k'", 1)]
    [InlineData("?s ?p 'open'", 2), InlineData("?s ?p os:File", 1), InlineData(":f ?p ?o", 3)]
    [InlineData(":g ?p ?o", 0), InlineData("?s ?p :f", 0), InlineData("GRAPH ?g { ?s ?p ?o }", 0)]
    public void Of_files_is_seen_what_a_listing_tells(string pattern, int count)
    {
        var all = Asked.Data($$"""
            PREFIX os: <{{Vocabulary.OsPrefix}}> PREFIX osx: <{{Vocabulary.OsxPrefix}}>
            :open a osx:Bucket; osx:bucketName 'open'; osx:created 1 . :shut a osx:Bucket; osx:bucketName 'shut' .
            :f a os:File, :Admins; os:FileName 'k'; osx:inBucket 'open'; os:FileOctet 'text/plain'; :note 'open' .
            :g a os:File; os:FileName 'k'; osx:inBucket 'shut' . :block a os:Block; os:FileParent :f .
            """);
        var seen = new UserGraphs(all, new GraphRights(User()) { Buckets = new HashSet<string> { "open" } }, () => { });
        Assert.Equal($"{count}", seen.Rows($"SELECT (COUNT(*) AS ?n) {{ {pattern} }}"));
    }

    [Fact]
    public void A_bucket_is_listed_only_if_no_condition_could_deny_it_and_its_versions_may_be()
    {
        var rights = new GraphRights(User(("Allow", "s3:ListBucket", "arn:aws:s3:::docs")));
        Assert.True(rights.MayList("docs", BucketRules.None));
        Assert.False(rights.MayList("other", BucketRules.None));
        Assert.False(rights.MayList("docs", Rules(Vocabulary.Versioning, "Enabled")));
        Assert.True(rights.MayList("docs", Rules(Vocabulary.Policy, BucketPolicy.PublicReading("docs", ""))));
        Assert.False(rights.MayList("docs", Rules(Vocabulary.Policy, """
            {"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:List*","Resource":"arn:aws:s3:::docs",
            "Condition":{"StringLike":{"s3:prefix":"private/*"}}}}
            """)));

        static BucketRules Rules(Bytes32 setting, string text)
            => new("docs", new Dictionary<Bytes32, string> { [setting] = text });
    }

    [Fact]
    public async Task A_user_has_half_of_the_places_and_a_line_of_their_own()
    {
        using var gone = new CancellationTokenSource();
        var asked = Enumerable.Range(0, 2 + GraphDatabase.WaitingMax)
            .Select(_ => _graphs.Shares.EnterAsync("ann", gone.Token)).ToList();
        Assert.Equal(2, asked.Count(static one => one.IsCompleted));
        await Assert.ThrowsAsync<GraphException>(() => _graphs.Shares.EnterAsync("ann", default));
        Assert.True(_graphs.Shares.EnterAsync("bob", default).IsCompletedSuccessfully);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(asked));
        var next = _graphs.Shares.EnterAsync("ann", default);
        Assert.False(next.IsCompleted);
        (await asked[0]).Dispose();
        await next.WaitAsync(TimeSpan.FromMinutes(2));
    }

    static GraphRights Rights(params (string Effect, string Action, string Graph)[] rules)
        => new(User([.. rules.Select(rule => rule with { Graph = GraphRights.ArnFront + rule.Graph })]));

    static AccessKeyOwner User(params (string Effect, string Action, string Resource)[] rules)
        => AccessKeyOwner.Of(Answer.Of(new()
        {
            ["User"] = "ann",
            ["UserId"] = "id of ann",
            ["Secret"] = "",
            ["Policies"] = new JsonArray([.. rules.Select(rule => JsonValue.Create(
                $$$"""{"Statement":{"Effect":"{{{rule.Effect}}}","Action":"{{{rule.Action}}}","""
                + $$$""" "Resource":"{{{rule.Resource}}}"}}"""))]),
        }))!;

    Task<QueryContext> EnterAsync(GraphRights? rights)
        => _graphs.EnterAsync(rights is null ? null : _ => Task.FromResult(rights), default);

    async Task<string> AskAsync(GraphRights? rights, string query = All, bool explains = false)
    {
        using var turn = await EnterAsync(rights);
        return await turn.ReadAsync(source =>
        {
            using var plan = new StringWriter();
            if (explains)
                new ParsedQuery(Asked.Prefix + query, Asked.Request()).Explain(source, analyze: true, plan);
            return source.Rows(query) + plan;
        });
    }

    async Task UpdateAsync(GraphRights? rights, string text)
    {
        using var turn = await EnterAsync(rights);
        var update = new Update(Asked.Prefix + text, turn.Request());
        await turn.ChangeAsync(update.Run, update.Reads);
    }
}
