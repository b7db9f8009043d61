using System.Text;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests.Apps;

[Trait("speed", "slow")]
public sealed class AppsCampaignTests
{
    static Scenario Shipped
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "apps.conf"), new SimCatalog());

    [Fact]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, new SimCatalog()).Run(1, 3);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect([ActorWorkload.Called, ActorWorkload.Sent, ActorWorkload.AlarmFired,
            ActorWorkload.RanAgain, TriggerWorkload.UploadHandled, AppDeployments.Redeployed]));
    }

    [Theory]
    [InlineData(nameof(ActorCommit.Writes), "reached the same total|missed")]
    [InlineData(nameof(ActorCommit.Sends), "has sent no message for")]
    [InlineData(nameof(ActorCommit.Queued), "exceeds the number|repeats|arrived as")]
    public void A_table_that_ignores_part_of_a_commit_is_detected(string field, string report)
    {
        var result = ScenarioRun.Execute(Short("actors", audit: field == nameof(ActorCommit.Queued) ? 70 : 5),
            new SimCatalog(), world => Ignore(world, field));

        Assert.Matches(report, result.Failure?.Report);
    }

    [Fact]
    public void A_table_without_deduplication_is_detected_under_faults()
    {
        var scenario = Shipped with { Workload = [new("actors", 2, 1), new("partitions", 1, 1)] };

        Assert.Contains(Enumerable.Range(1, 10), seed => ScenarioRun.Execute(scenario with { Seed = (ulong)seed },
            new SimCatalog(), world => Ignore(world, nameof(ActorCommit.CallId))).Failure?.Invariant
            == ActorWorkload.CountOnce);
    }

    [Theory]
    [InlineData("tasks.", "tasks has not triggered the app")]
    [InlineData("uploads.", "uploads has not triggered the app")]
    [InlineData("orders-a.", "overtook")]
    public void A_lost_batch_of_a_trigger_is_detected(string value, string report)
    {
        var scenario = Short("triggers", audit: 40);

        var result = ScenarioRun.Execute(
            scenario with { Always = [.. scenario.Always, nameof(LossyCatalog)] }, new LossyCatalog(value));

        Assert.Matches(report, result.Failure?.Report);
    }

    static Scenario Short(string workload, int audit) => Shipped with
    {
        Workload = [new(workload, 3, 100)],
        Horizon = TimeSpan.FromSeconds(15),
        Eventually = [("everything-reads-back", TimeSpan.FromSeconds(audit))],
    };

    /// <summary>Misspells a field in each commit on its way to the table.</summary>
    static void Ignore(World world, string field) => world.BeforeMessage = (_, _, message) =>
    {
        if (message is MakeCall { Call: { Service: ActorCalls.Service, Input: var input } }
            && input.AsSpan().IndexOf(Encoding.UTF8.GetBytes($"\"{field}\":")) is >= 0 and var at)
            input[at + 1] = (byte)'_';
    };

    /// <summary>Acknowledges the first batch that contains a value, without handling it.</summary>
    sealed class LossyCatalog : SimCatalog
    {
        public LossyCatalog(string value) => AddAlways(nameof(LossyCatalog), run => run.World.After(TimeSpan.Zero, () =>
        {
            var (handlers, matches) = (run.Part<SimApps>().Handlers, 0);
            var handle = handlers[TriggerWorkload.App];
            handlers[TriggerWorkload.App] = guest
                => $"{guest.Event}".Contains(value, StringComparison.Ordinal) && ++matches == 1
                    ? Task.FromResult(SimGuest.Output()) : handle(guest);
        }));
    }
}
