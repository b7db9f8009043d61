using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Spaces;

[Trait("speed", "slow")]
public sealed class SpacesCampaignTests
{
    [Fact]
    public void The_first_seed_passes_and_is_deterministic()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "spaces.conf"), catalog);

        var result = new Campaign(scenario, catalog).Run(1, 1);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(["entry-appended", "entry-conflicted", "space-trimmed", "part-read"]));
    }
}
