using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class TransactionsCampaignTests
{
    readonly SimCatalog _catalog = new();

    Scenario Shipped
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "transactions.conf"), _catalog);

    [Fact]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, _catalog).Run(1, 2);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(
            ["transfer-made", "seat-refused", "transaction-retried", "transaction-read-from-log", "node-crashed"]));
    }

    [Fact]
    public void Transactions_change_statements_that_were_stored_before_the_upgrade()
    {
        var scenario = Shipped with { Level = 2, Workload = [new("graph-transfers", 1, 1, Count: 5)] };

        var result = ScenarioRun.Execute(scenario, _catalog);

        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Contains("transfer-made", result.Hits);
    }
}
