using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class AuditCampaignTests
{
    [Fact]
    public void A_seed_with_retention_and_a_lost_disk_passes()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "audit.conf"), catalog);

        var result = new Campaign(scenario, catalog).Run(2, 2);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(["audit-expired", "audit-loss-reported"]));
    }
}
