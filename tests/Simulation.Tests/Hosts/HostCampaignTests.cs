using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Hosts;

[Trait("speed", "slow")]
public sealed class HostCampaignTests
{
    static Scenario Shipped
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "hosts.conf"), new SimCatalog());

    [Fact]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, new SimCatalog()).Run(1, (ulong)Tier.Count(fast: 2, all: 2, soak: 100));

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(Tier.IsSoak ? result.NeverHit
            : result.NeverHit.Intersect([DatabaseWorkload.Written, DatabaseWorkload.Moved]));
    }

    [Fact]
    public void Without_the_gate_acknowledged_writes_are_lost()
    {
        var scenario = Shipped with
        {
            Workload = [new("database-requests", 20, 2_000), new("host-wipes", 1, 10)],
            Always = [DatabaseWorkload.NoLostWrite, nameof(UngatedCatalog)],
        };

        Assert.Contains(Enumerable.Range(1, 10), seed => DatabaseWorkload.NoLostWrite
            == ScenarioRun.Execute(scenario with { Seed = (ulong)seed }, new UngatedCatalog()).Failure?.Invariant);
    }

    sealed class UngatedCatalog : SimCatalog
    {
        public UngatedCatalog()
            => AddAlways(nameof(UngatedCatalog), run => run.Part<SimApps>().Processes.IgnoresGates = true);
    }
}
