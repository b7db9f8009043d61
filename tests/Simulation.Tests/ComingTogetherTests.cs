using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>A local network whose frames name work goes on behind every fault: a few seeds of each such scenario in
/// hocon/sim.</summary>
public sealed class ComingTogetherTests
{
    public static TheoryData<string, int> LongestScenarios => Tier.IsSoak
        ? new() { { "members.conf", 3 }, { "halves.conf", 1 } }
        : new() { { "members.conf", 3 } };

    [Theory]
    [InlineData("restart.conf", 6)]
    [InlineData("votes.conf", 3)]
    [InlineData("coins.conf", 2)]
    public void Nodes_come_together_again(string file, int seeds)
        => AssertPasses(file, seeds, Tier.Count(fast: 1, all: seeds));

    [Theory]
    [InlineData("files.conf", 1)]
    [InlineData("away.conf", 2)]
    [InlineData("loss.conf", 3)]
    [InlineData("flap.conf", 3)]
    [InlineData("one-way.conf", 2)]
    [InlineData("shards.conf", 1)]
    [InlineData("tickets.conf", 1)]
    [InlineData("moments.conf", 1)]
    [MemberData(nameof(LongestScenarios))]
    [Trait("speed", "slow")]
    public void Nodes_come_together_again_in_long_scenarios(string file, int seeds)
        => AssertPasses(file, seeds, Tier.Count(fast: 1, all: 1, soak: seeds));

    /// <summary>The first forty minutes of the day.</summary>
    [Fact]
    [Trait("speed", "slow")]
    public void A_network_that_does_nothing_does_not_grow()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "idle.conf"), catalog) with
        {
            Horizon = TimeSpan.FromMinutes(40),
            Keep = 100,
        };
        World? idle = null;
        var result = ScenarioRun.Execute(scenario, catalog, world => idle = world);
        Assert.True(result.Failure is null, result.Failure?.Report);
        // Of 2,400 frames those stay that a reorg can undo, and two snapshots of 128.
        foreach (var (id, events) in idle!.Nodes.SelectMany(node => node.Journal.EventsNow))
            Assert.InRange(events, 0, id.StartsWith("branch/", StringComparison.Ordinal) ? 4 : 2_200);
    }

    static void AssertPasses(string file, int seeds, int count)
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", file), catalog);
        var result = new Campaign(scenario, catalog) { Double = 0 }.Run(1, (ulong)count);
        Assert.All(result.Runs, run => Assert.True(run.Failure is null, run.Failure?.Report));
        // Coverage needs all seeds.
        if (count == seeds)
            Assert.Empty(result.NeverHit);
    }
}
