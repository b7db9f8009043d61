using System.Text;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Indexes;
using SQLitePCL;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>SQLite seeks with every bound column, so a lookup costs what it returns.</summary>
public sealed class IndexQueriesTests
{
    const Given InNamedGraph = Given.Graph | Given.IsNamed;

    [Theory]
    [InlineData(0, "g=?"), InlineData(1, "s=? AND g=?"), InlineData(2, "g=? AND p=?")]
    [InlineData(3, "s=? AND g=? AND p=?"), InlineData(4, "o=? AND g=?"), InlineData(5, "o=? AND g=? AND s=?")]
    [InlineData(6, "g=? AND p=? AND o=?"), InlineData(7, "s=? AND g=? AND p=? AND o=?")]
    public void A_lookup_in_a_named_graph_reads_no_other_graph(int given, string key)
        => AssertSeeks(key, IndexQueries.Matches[given | (int)InNamedGraph]);

    [Fact]
    public void A_range_and_the_next_graph_are_found_by_a_seek()
    {
        AssertSeeks("p=? AND g=? AND v>? AND v<?", IndexQueries.Range);
        AssertSeeks("g>?", IndexQueries.NextGraph);
    }

    [Fact]
    public void Counts_need_no_sorting()
    {
        Given[] lookups = [Given.Graph, Given.Graph | Given.Predicate, InNamedGraph, InNamedGraph | Given.Predicate];
        Assert.All(lookups, static given => Assert.Single(PlanOf(IndexQueries.Groups[(int)given])));
    }

    static void AssertSeeks(string key, string sql)
        => Assert.EndsWith($"({key})", Assert.Single(PlanOf(sql)), StringComparison.Ordinal);

    static List<string> PlanOf(string sql)
    {
        using var connection = new IndexConnection(":memory:", raw.SQLITE_OPEN_READWRITE, cacheBytes: 1 << 16);
        IndexSchema.Begin(connection);
        using var rows = connection.Open("EXPLAIN QUERY PLAN " + sql);
        var steps = new List<string>();
        while (rows.Next())
            steps.Add(Encoding.UTF8.GetString(rows.Bytes(3)));
        return steps;
    }
}
