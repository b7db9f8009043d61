using System.Globalization;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Client;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Cli.Tests.Hypergraph;

public sealed class TransactionFaultTests(FaultNetwork network) : FaultTest(network)
{
    const int Rounds = 8;
    const string Bank = "<urn:bank>";

    long _acknowledged, _unknown;

    [Up.SoakFact]
    public async Task Transfers_keep_their_sum_and_no_seat_is_booked_twice_while_nodes_are_killed()
    {
        using Graph first = Connect(0), second = Connect(1), third = Connect(2);
        Graph[] nodes = [first, second, third];
        await first.UpdateAsync($"INSERT DATA {{ GRAPH {Bank} {{ <urn:a> <urn:has> 1000 . <urn:b> <urn:has> 0 }} }}");
        await Task.WhenAll(nodes.Select(node => TransferAsync(node, () => Task.CompletedTask)));
        Assert.Equal((3L * Rounds, 0L), (await ReadAsync(third), _unknown));

        foreach (var victim in Enumerable.Range(0, 2))
        {
            // Another node's client kills the victim, whose own clients are then in the middle of their requests.
            await Task.WhenAll(nodes.Select(
                    node => TransferAsync(node, () => node == third ? Network.KillAsync(victim) : Task.CompletedTask))
                .Append(BookAsync(nodes, victim)));
            await Network.HealAsync();
        }

        var moved = Assert.Single((await Task.WhenAll(nodes.Select(ReadAsync))).Distinct());
        Assert.InRange(moved, _acknowledged, _acknowledged + _unknown);
        var seats = await first.SelectAsync($"SELECT ?seat FROM {Bank} {{ ?seat <urn:guest> ?guest }}");
        Assert.NotEmpty(seats);
        Assert.Distinct(seats.Select(row => row[0]!.Text));
    }

    [Fact]
    public async Task Of_conditional_puts_through_all_nodes_exactly_one_succeeds()
    {
        await Network.MustAsync("hg", "kv", "put", "contested", "free", "--if-absent");
        var puts = await Task.WhenAll(Network.Layout.Nodes.Select(node => Network.RunAsync(
            "", "hg", "kv", "put", "contested", node.Name, "--if-value", "free", "--node", node.Name)));
        Assert.Equal("0 5 5", string.Join(' ', puts.Select(put => put.Exit).Order()));
        await Network.MustAsync(
            "hg", "kv", "rm", "contested", "--if-value", $"n{Array.FindIndex(puts, put => put.Exit == 0) + 1}");
    }

    static async Task<bool> TryAsync(Task request)
    {
        try
        {
            await request;
            return true;
        }
        catch (GraphException failed) when (failed.Fault == GraphFault.Unavailable)
        {
            return false;
        }
    }

    static async Task BookAsync(Graph[] nodes, int row)
    {
        foreach (var seat in Enumerable.Range(0, Rounds).Select(number => $"<urn:seat:{row}:{number}>"))
        {
            await Task.WhenAll(nodes.Select((node, guest) => TryAsync(node.UpdateAsync($$"""
                WITH {{Bank}} INSERT { {{seat}} <urn:guest> {{guest}} }
                WHERE { FILTER NOT EXISTS { {{seat}} <urn:guest> ?other } }
                """))));
        }
    }

    /// <returns>The amount that has been transferred.</returns>
    async Task<long> ReadAsync(Graph node)
    {
        var least = Interlocked.Read(ref _acknowledged);
        var rows = await node.SelectAsync($"SELECT ?n FROM {Bank} {{ ?account <urn:has> ?n }} ORDER BY ?account");
        var balances = rows.ConvertAll(row => long.Parse(row[0]!.Text, CultureInfo.InvariantCulture));
        Assert.Equal((2, 1000L), (balances.Count, balances.Sum()));
        Assert.InRange(balances[1], least, 1000);
        return balances[1];
    }

    async Task TransferAsync(Graph node, Func<Task> fault)
    {
        for (var round = 0; round < Rounds; round++)
        {
            var isDone = await TryAsync(node.UpdateAsync($$"""
                WITH {{Bank}} DELETE { <urn:a> <urn:has> ?a . <urn:b> <urn:has> ?b }
                INSERT { <urn:a> <urn:has> ?less . <urn:b> <urn:has> ?more }
                WHERE { <urn:a> <urn:has> ?a . <urn:b> <urn:has> ?b BIND(?a - 1 AS ?less) BIND(?b + 1 AS ?more) }
                """));
            Interlocked.Increment(ref isDone ? ref _acknowledged : ref _unknown);
            await TryAsync(ReadAsync(node));
            if (round == 1)
                await fault();
        }
    }

    Graph Connect(int node) => Graph.Connect(
        new Uri($"http://127.0.0.1:{DevnetFile.Read(Network.Home)!.Nodes[node].AdminPort}"),
        File.ReadAllText(Path.Combine(Network.Home, $"n{node + 1}", "admin.token")));
}
