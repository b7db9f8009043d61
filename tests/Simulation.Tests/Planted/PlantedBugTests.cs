using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Planted;

public sealed class PlantedBugTests
{
    const ulong SeedsMax = 1_000;
    const int ActionsMax = 5;

    [Theory]
    [InlineData("acknowledging", "acknowledged-is-kept")]
    [InlineData("voting", "one-vote-per-round")]
    [InlineData("summing", "state-is-from-events")]
    [InlineData("leased", "no-stale-write")]
    [InlineData("sharded", "no-stale-commit")]
    [InlineData("pairs", "applied-in-order")]
    [InlineData("retrying", "all-answered")]
    [InlineData("asking", "every-ask-ends")]
    [Trait("speed", "slow")]
    public void A_planted_bug_is_found_shrunk_and_replayed_from_its_seed(string system, string invariant)
    {
        var catalog = new PlantedCatalog(isBroken: true);
        var found = Find(PlantedCatalog.Scenario(system), catalog);
        Assert.Equal(invariant, found.Failure!.Invariant);
        var (small, candidates) = Shrinker.Shrink(
            PlantedCatalog.Scenario(system, found.Seed), found, catalog);
        Assert.InRange(small.At.Count, 0, ActionsMax);
        Assert.InRange(candidates, 1, Shrinker.CandidatesMax);

        var again = ScenarioReader.Text(ScenarioWriter.Write(small), "small.conf", catalog);
        var replayed = ScenarioRun.Execute(again, catalog);
        Assert.Equal(invariant, replayed.Failure?.Invariant);
        Assert.Equal(replayed.Hash, ScenarioRun.Execute(small, catalog).Hash);
    }

    [Fact]
    public void Nodes_with_links_of_their_own_and_a_core_are_taken_away()
    {
        var catalog = new PlantedCatalog(isBroken: true);
        var scenario = PlantedCatalog.Scenario("asking") with
        {
            Core = 4,
            Links = [(0, 1, Link.Hostile), (4, 3, Link.Wan), (0, 4, Link.Wan)],
        };
        var found = Find(scenario, catalog);
        var (small, _) = Shrinker.Shrink(scenario with { Seed = found.Seed }, found, catalog);
        Assert.InRange(small.Nodes, 1, 3);
        Assert.All(small.Links, link => Assert.True(Math.Max(link.From, link.To) < small.Nodes));
        var again = ScenarioReader.Text(ScenarioWriter.Write(small), "small.conf", catalog);
        Assert.Equal(found.Failure!.Invariant, ScenarioRun.Execute(again, catalog).Failure?.Invariant);
    }

    [Theory]
    [InlineData("acknowledging")]
    [InlineData("voting")]
    [InlineData("summing")]
    [InlineData("leased")]
    [InlineData("sharded")]
    [InlineData("pairs")]
    [InlineData("retrying")]
    [InlineData("asking")]
    [InlineData("unsorted")]
    public void Without_the_bug_nothing_is_found(string system)
    {
        var result = new Campaign(PlantedCatalog.Scenario(system), new PlantedCatalog(isBroken: false))
        {
            Jobs = 1,
            Double = 0.5,
        }.Run(1, (ulong)Tier.Count(fast: 1, all: 3, soak: 10));
        Assert.Equal(0, result.ExitCode);
        Assert.True(result.Doubled > 0);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0.001, 1)]
    public void Also_a_short_campaign_runs_a_seed_twice_unless_told_not_to(double share, int doubled)
    {
        var catalog = new PlantedCatalog(isBroken: false);
        var result = new Campaign(PlantedCatalog.Scenario("summing"), catalog) { Double = share }.Run(1, 2);
        Assert.Equal(doubled, result.Doubled);
    }

    [Fact]
    public void An_order_that_no_run_repeats_is_found_by_running_twice_and_shrunk()
    {
        var catalog = new PlantedCatalog(isBroken: true);
        var result = new Campaign(PlantedCatalog.Scenario("unsorted"), catalog) { Jobs = 1, Double = 1 }.Run(1, 5);
        Assert.Equal((int)SimFailureKind.NotDeterministic, result.ExitCode);
        // Now and then both runs have the same order by chance.
        var found = result.Runs.First(
            run => run.Differs?.Contains("they diverge between", StringComparison.Ordinal) == true);
        var (small, _) = Shrinker.Shrink(PlantedCatalog.Scenario("unsorted"), found, catalog);
        Assert.InRange(small.At.Count, 0, ActionsMax);
        Assert.True(small.Nodes < PlantedCatalog.Scenario("unsorted").Nodes);
    }

    static RunResult Find(Scenario scenario, PlantedCatalog catalog)
    {
        for (var seed = 1ul; seed <= SeedsMax; seed++)
        {
            var result = ScenarioRun.Execute(scenario with { Seed = seed }, catalog);
            if (result.Failure is not null)
                return result;
        }
        throw new Xunit.Sdk.XunitException($"{scenario.System}: nothing found in {SeedsMax} seeds");
    }
}
