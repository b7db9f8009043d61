using QuilActors.Actors.Files;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

[Trait("speed", "slow")]
public sealed class GarbageTests
{
    /// <summary>Crashes and partitions while objects come and go: nothing that was acknowledged is lost, and nothing
    /// that was deleted or given up stays. Objects of one short block are stored otherwise than larger ones.</summary>
    [Theory]
    [InlineData(1, "2 KiB")]
    [InlineData(2, "1500 KiB")]
    public void What_is_stored_reads_back_whole_and_what_is_not_leaves_every_disk(ulong seed, string size)
    {
        var scenario = ScenarioReader.Text(
            $$"""
            sim {
              nodes = 5, level = highest, horizon = 4 m, link.default = wan
              workload = [ { kind = churn, rate = "20/m", size = {{size}} } ]
              faults.random { crash = "1/m", partition = "0.5/m" }
              eventually = [
                { name = objects-whole, within = 10 m }
                { name = nothing-left, within = 1 h }
              ]
            }
            """, "churn.conf", new SimCatalog()) with
        { Seed = seed };
        var (stored, deleted) = (0, 0);
        var result = ScenarioRun.Execute(scenario, new SimCatalog(), world =>
        {
            world.On<CompleteUpload>((_, _) => stored++);
            world.On<DeleteObject>((_, _) => deleted++);
        });
        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.True(stored > 20 && deleted > 5, $"{stored} uploads, {deleted} deletions");
    }
}
