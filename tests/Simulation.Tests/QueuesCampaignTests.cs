using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class QueuesCampaignTests
{
    [Fact]
    public void The_first_seed_passes_and_is_deterministic()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "queues.conf"), catalog);

        var result = new Campaign(scenario, catalog).Run(1, 1);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(
            ["message-delivered", "session-delivered", "retained-read", "role-read"]));
    }
}
