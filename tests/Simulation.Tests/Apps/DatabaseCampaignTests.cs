using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Apps;

[Trait("speed", "slow")]
public sealed class DatabaseCampaignTests
{
    static Scenario Shipped(string name)
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", $"{name}.conf"), new SimCatalog());

    [Theory]
    [InlineData("databases")]
    [InlineData("volumes")]
    [InlineData("stacks")]
    [InlineData("links")]
    [InlineData("hosted-links")]
    public void The_first_seeds_pass_and_are_deterministic(string scenario)
    {
        var result = new Campaign(Shipped(scenario), new SimCatalog()).Run(1, 2);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(
        [
            DatabaseWorkload.Written, DatabaseWorkload.SegmentStored, DatabaseWorkload.SnapshotStored,
            DatabaseWorkload.LinkWritten, ForgedTunnels.Refused,
        ]));
    }

    [Fact]
    public void A_member_that_trusts_its_hosts_is_detected()
    {
        var scenario = Shipped("hosted-links") with { Always = [ForgedTunnels.OnlyLinks, nameof(TrustingCatalog)] };

        Assert.Equal(ForgedTunnels.OnlyLinks, ScenarioRun.Execute(scenario, new TrustingCatalog()).Failure?.Invariant);
    }

    [Theory]
    [InlineData(DatabaseWorkload.NoLostWrite)]
    [InlineData(DatabaseWorkload.NoStaleRead)]
    public void Without_the_gate_an_invariant_fails(string invariant)
    {
        var scenario = Shipped("databases") with
        {
            Workload = [new("database-requests", 6, 1_000), new("partitions", 1, 10)],
            Always = [invariant, nameof(UngatedCatalog)],
        };

        Assert.Contains(Enumerable.Range(1, 10), seed => invariant
            == ScenarioRun.Execute(scenario with { Seed = (ulong)seed }, new UngatedCatalog()).Failure?.Invariant);
    }

    sealed class TrustingCatalog : SimCatalog
    {
        public TrustingCatalog()
            => AddAlways(nameof(TrustingCatalog), run => run.Part<SimApps>().Processes.TrustsHosts = true);
    }

    sealed class UngatedCatalog : SimCatalog
    {
        public UngatedCatalog()
            => AddAlways(nameof(UngatedCatalog), run => run.Part<SimApps>().Processes.IgnoresGates = true);
    }
}
