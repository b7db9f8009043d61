using System.Text;
using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Settings;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Runs hocon/sim/workers.conf. Each control changes the calls of the real workers, as a bug would.</summary>
[Trait("speed", "slow")]
public sealed class WorkersCampaignTests
{
    const string ReadsBack = "everything-reads-back";

    static Scenario Shipped
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "workers.conf"), new SimCatalog());

    [Fact]
    public void The_first_seeds_pass_and_are_deterministic()
    {
        var result = new Campaign(Shipped, new SimCatalog()).Run(1, 2);

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect([BuildWorkload.Deployed, SettingsWorkload.Restarted]));
    }

    [Fact]
    public void The_builder_shows_its_last_build_and_its_last_failure()
    {
        var scenario = Shipped with
        {
            Horizon = TimeSpan.FromSeconds(90),
            Workload = [new(BuildWorkload.Kind, 0.2, 1)],
            Always = [],
            Eventually = [],
        };
        HashSet<string> shown = [];

        ScenarioRun.Execute(scenario, new SimCatalog(), world => world.Every(TimeSpan.FromSeconds(1), () =>
            shown.UnionWith(
                from system in world.Nodes.Select(static node => node.System).OfType<ActorSystem>()
                let cell = InspectedActors.Of(system).Find("/user/builder")?.Cell
                from value in Inspector.StateOf(cell is null ? null : CellAccess.ActorOf(cell))
                select $"{value.Name}: {value.Value}")));

        var text = string.Join('\n', shown);
        Assert.Matches(@"last build: \d+ of \S+ succeeded \d+ s ago", text);
        Assert.Matches(@"last failed build: \d+ of \S+ failed \d+ s ago: \w", text);
        Assert.DoesNotMatch("last failed build: .* succeeded", text);
    }

    [Theory]
    [InlineData(BuildWorkload.RunOnce)]
    [InlineData(BuildWorkload.Stop)]
    public void A_builder_that_does_not_renew_its_lease_is_detected(string check) => RequireFailure(
        check, new(BuildWorkload.Kind, check == BuildWorkload.Stop ? 0.5 : 0.05, 1),
        static call => call.Action == nameof(BuildCalls.Report) ? BuildCalls.Latest() : call);

    [Fact]
    public void A_builder_that_misplaces_its_log_is_detected() => RequireFailure(
        BuildWorkload.EndTruly, new(BuildWorkload.Kind, 0.2, 1), static call => call with
        {
            Input = Encoding.UTF8.GetBytes(
                Encoding.UTF8.GetString(call.Input).Replace("\"Offset\"", "\"_\"", StringComparison.Ordinal)),
        });

    [Theory]
    [InlineData(nameof(SettingsCalls.BeginRestart), SettingsWorkload.OneAtATime)]
    [InlineData(nameof(SettingsCalls.EndRestart), ReadsBack)]
    public void A_follower_that_leaves_out_a_call_is_detected(string action, string check)
        => RequireFailure(check, new(SettingsWorkload.Kind, 0.2, 1, Count: 1),
            call => call.Action == action ? SettingsCalls.Get() : call);

    static void RequireFailure(string check, WorkloadSettings workload, Func<Call, Call> tamper)
    {
        var shipped = Shipped;
        var scenario = shipped with
        {
            Horizon = TimeSpan.FromSeconds(workload.Count is null ? 90 : 30),
            Workload = [workload],
            Always = check == ReadsBack ? [nameof(TamperingCatalog)] : [check, nameof(TamperingCatalog)],
            Eventually = [.. shipped.Eventually.Select(static one => one with { Within = TimeSpan.FromMinutes(2) })],
        };

        Assert.Contains(Enumerable.Range(1, 10), seed => check == ScenarioRun
            .Execute(scenario with { Seed = (ulong)seed }, new TamperingCatalog(tamper)).Failure?.Invariant);
    }

    sealed class TamperingCatalog : SimCatalog
    {
        public TamperingCatalog(Func<Call, Call> tamper) => AddAlways(nameof(TamperingCatalog),
            run => run.Part(_ => new SimBuilds()).Tamper = run.Part(_ => new SimSettings()).Tamper = tamper);
    }
}
