using QuilActors.Client;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;
using EdgeText = QuilActors.Cli.Hypergraph.EdgeText;

namespace QuilActors.Cli.Tests.Hypergraph;

/// <summary>Users' hyperedges in an in-memory graph.</summary>
public sealed class HyperedgeTests : IDisposable
{
    const string Sale = "urn:data:sale", Refund = "urn:data:refund";

    readonly Graph _graph = Graph.InMemory();

    public void Dispose() => _graph.Dispose();

    [Fact]
    public async Task An_edge_keeps_roles_order_repetitions_and_properties_until_it_is_replaced()
    {
        var price = new EdgeProperty("urn:price", Term.Of(9));
        await _graph.Edges.PutAsync(new Hyperedge(Sale, Members("item=pen buyer=pen item=ink item=pen"))
        { Class = "urn:class", Properties = [price] });
        await AssertMembersAsync("buyer=pen item=pen item=ink item=pen");
        var edge = (await _graph.Edges.GetAsync(Sale))!;
        Assert.Equal("urn:class", edge.Class);
        Assert.Equal(price, Assert.Single(edge.Properties));
        Assert.Equal("0 1", await ColumnAsync(
            "SELECT ?at { ?e data:item ?x BIND(qa:position(?e, data:item, ?x) AS ?at) } ORDER BY DESC(?x)"));
        await PutAsync(Sale, "item=pen");
        await AssertMembersAsync("item=pen");
        Assert.Null(await _graph.Named("urn:other").Edges.GetAsync(Sale));
    }

    [Theory]
    [InlineData("a=z", "a=y a=z b=x", "", "a=z a=y a=z b=x")]
    [InlineData("a=z a=y a=z b=z", "a=x", "a=z", "a=y a=x b=z")]
    [InlineData("a=y a=z", "a=y", "a=y", "a=z a=y")]
    [InlineData("a=z", "", "a=z b=z", "")]
    public async Task A_change_removes_and_then_appends(string before, string add, string remove, string after)
    {
        await PutAsync(Sale, before);
        Assert.True(await _graph.Edges.ChangeAsync(Sale, Members(add), Members(remove)));
        await AssertMembersAsync(after);
    }

    [Fact]
    public async Task A_resource_that_is_no_edge_is_left_alone_until_a_schema_gives_it_a_role()
    {
        await _graph.UpdateAsync("INSERT DATA { data:sale data:a data:z, data:y }");
        Assert.False(await _graph.Edges.ChangeAsync(Sale, Members("a=x"), Members("a=z")));
        Assert.False(await _graph.Edges.RemoveAsync(Sale, force: true));
        Assert.Equal("2", await ColumnAsync("SELECT (COUNT(*) AS ?n) { ?s ?p ?o }"));
        await _graph.UpdateAsync("INSERT DATA { data:a qa:role true }");
        Assert.Equal(Sale, Assert.Single(await _graph.Edges.ListAsync(new EdgeFilter())).Iri);
        Assert.True(await _graph.Edges.ChangeAsync(Sale, Members("a=x")));
        await AssertMembersAsync("a=y a=z a=x");
    }

    [Fact]
    public async Task Sparql_can_change_members_without_maintaining_positions()
    {
        await PutAsync(Sale, "a=z a=y");
        await _graph.UpdateAsync("DELETE { ?e data:a data:z } INSERT { ?e data:a data:x } WHERE { ?e data:a data:z }");
        await AssertMembersAsync("a=y a=x");
        await _graph.Edges.ChangeAsync(Sale, Members("a=z"));
        await AssertMembersAsync("a=y a=x a=z");
    }

    [Fact]
    public async Task An_edge_that_is_a_member_is_deleted_only_by_force()
    {
        await PutAsync(Sale, "a=z a=y");
        await PutAsync(Refund, "of=sale");
        Assert.False(await _graph.Edges.RemoveAsync(Sale));
        Assert.True(await _graph.Edges.RemoveAsync(Sale, force: true));
        Assert.True(await _graph.Edges.RemoveAsync(Refund));
        Assert.Equal("", await ColumnAsync("SELECT ?p { ?s ?p ?o }"));
    }

    [Theory]
    [InlineData("urn:a", Sale), InlineData("urn:a", "urn:x> <urn:y"), InlineData(RdfNames.Prefix + "type", "urn:x")]
    [InlineData("urn:quilactors:os#FileParent", "urn:x")]
    public async Task An_invalid_member_rejects_the_whole_change(string role, string target)
    {
        await PutAsync(Sale, "a=z");
        EdgeMember[] members = [.. Members("a=y"), new(role, target)];
        await Assert.ThrowsAsync<GraphException>(() => _graph.Edges.ChangeAsync(Sale, members, Members("a=z")));
        await Assert.ThrowsAsync<GraphException>(() => _graph.Edges.PutAsync(new Hyperedge(Sale, members)));
        await AssertMembersAsync("a=z");
    }

    [Fact]
    public async Task An_incidence_query_does_not_read_other_edges()
    {
        using var small = Graph.InMemory(new QueryLimits { Rows = 150 });
        for (var i = 0; i < 200; i++)
            await small.Edges.PutAsync(new Hyperedge($"urn:e:{i}", Members($"from=v{i} to=v{i + 1}")));
        await small.UpdateAsync("INSERT DATA { <urn:e:0> data:mentions data:v7 }");
        var filter = new EdgeFilter { Member = "urn:data:v7" };
        Assert.Equal("urn:e:6 urn:e:7", string.Join(' ', (await small.Edges.ListAsync(filter)).Select(one => one.Iri)));
        Assert.Equal("urn:e:6", Assert.Single(await small.Edges.ListAsync(filter with { Role = "urn:data:to" })).Iri);
    }

    [Fact]
    public async Task An_edge_can_have_more_members_than_an_atom()
    {
        var members = string.Join(' ', Enumerable.Range(0, 4200).Select(i => $"a=v{i % 1000}"));
        await PutAsync(Sale, members);
        await AssertMembersAsync(members);
    }

    static EdgeMember[] Members(string text)
        => EdgeText.Members(text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    Task PutAsync(string iri, string members) => _graph.Edges.PutAsync(new Hyperedge(iri, Members(members)));

    async Task AssertMembersAsync(string members)
        => Assert.Equal(Members(members).ToList(), (await _graph.Edges.GetAsync(Sale))!.Members.ToList());

    async Task<string> ColumnAsync(string query)
        => string.Join(' ', (await _graph.SelectAsync(query)).Select(row => row[0]?.Text));
}
