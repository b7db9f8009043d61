using QuilActors.Hocon;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class StripesCampaignTests
{
    readonly SimCatalog _catalog = new();

    [Fact]
    [Trait("speed", "slow")]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped(), _catalog).Run(1, 2);
        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect([BlockLedger.Released, BlockLedger.Extended]));
    }

    [Fact]
    [Trait("speed", "slow")]
    public void A_network_of_the_first_level_is_upgraded_and_moves_its_blocks()
    {
        var result = ScenarioRun.Execute(Shipped("sim.level=1", "sim.upgrade-share=0", "sim.horizon=60s"), _catalog);
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Contains(UpgradeOperator.Upgraded, result.Hits);
        Assert.Contains(BlockLedger.Released, result.Hits);
    }

    [Fact]
    public void The_loss_of_more_pieces_than_the_code_allows_breaks_the_invariant()
    {
        var scenario = Shipped("sim.upgrade-share=0", "sim.nodes=1") with
        {
            Workload = [new("objects", 1, 100, Count: 5)],
        };
        var result = ScenarioRun.Execute(scenario, _catalog, world => world.Every(TimeSpan.FromSeconds(5), () =>
        {
            foreach (var node in world.Nodes.Skip(2).Where(_ => world.Hits.Contains(BlockLedger.Released)))
                node.ReplaceDisk(null);
        }));
        Assert.Equal(SimFailureKind.AlwaysBroken, result.Failure?.Kind);
        Assert.Matches(@"is on 0 members and in stripe \S+ \(2/4, [01] intact\)", result.Failure!.Report);
    }

    [Theory]
    [InlineData("sim.holders=4", "must be above 4")]
    [InlineData("sim.code=half", "'half' is not an erasure code")]
    public void Holders_must_suit_the_code(string setting, string problem) => Assert.Contains(
        problem, Assert.Throws<SettingsException>(() => Shipped(setting)).Message, StringComparison.Ordinal);

    Scenario Shipped(params string[] sets)
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "stripes.conf"), _catalog, sets);
}
