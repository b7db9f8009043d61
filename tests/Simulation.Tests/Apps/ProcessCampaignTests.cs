using QuilActors.Actors.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Apps;

[Trait("speed", "slow")]
public sealed class ProcessCampaignTests
{
    static Scenario Shipped
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "processes.conf"), new SimCatalog());

    [Fact]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, new SimCatalog()).Run(1, 2);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(
            [ProcessWorkload.Served, ProcessWorkload.Woken, ProcessWorkload.RolledOut, ProcessWorkload.Rejected]));
    }

    [Fact]
    public void A_table_that_ignores_the_claim_of_a_release_is_detected()
    {
        var scenario = Shipped with { Workload = [new("process-changes", 0.5, 1), new("crashes", 0.5, 1)] };

        Assert.Contains(Enumerable.Range(1, 10), seed => ScenarioRun.Execute(scenario with { Seed = (ulong)seed },
            new SimCatalog(), world => world.BeforeMessage = (_, _, message) => MisspellClaim(message))
            .Failure?.Invariant == ProcessWorkload.ReleaseOnce);

        static void MisspellClaim(object message)
        {
            if (message is MakeCall { Call: { Service: ProcessCalls.Service, Input: var input } }
                && input.AsSpan().IndexOf("\"Claim\":"u8) is >= 0 and var at)
                input[at + 1] = (byte)'_';
        }
    }
}
