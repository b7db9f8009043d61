using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class CampaignTests
{
    [Theory]
    [InlineData("0.25", (int)SimFailureKind.NeverHit)]
    [InlineData("0", 0)]
    public void A_fault_point_whose_place_no_run_reaches_was_not_hit_unless_they_are_off(string points, int exit)
    {
        var catalog = new SimCatalog();
        // A node alone has no peers whose messages it could check or refuse.
        var scenario = ScenarioReader.Text(
            $"sim {{ nodes = 1, horizon = 1 m, faults.points = {points} }}", "alone.conf", catalog);
        var result = new Campaign(scenario, catalog) { Double = 0 }.Run(1, 2);
        Assert.Equal(exit, result.ExitCode);
        Assert.Equal(exit != 0, result.NeverHit.Contains(
            "fault point net.request-refused, which was never reached"));
    }
}
