using QuilActors.Hocon;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.OpenChain;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

public sealed class OpenConsensusCampaignTests
{
    static readonly string[] Splits = ["sim.horizon=3m", """sim.workload=[{kind=equivocation,rate="6/m"}]"""];

    readonly SimCatalog _catalog = new();

    [Fact]
    public void Less_than_a_third_of_the_seats_breaks_nothing()
    {
        var result = new Campaign(Read("validators.conf"), _catalog)
            .Run(1, (ulong)Tier.Count(fast: 1, all: 8, soak: 200));

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        if (!Tier.IsFast)
            Assert.Empty(result.NeverHit);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void More_than_a_third_forks_the_ledger_and_the_evidence_names_the_guilty_keys()
    {
        var forked = FirstFailure(Read("validators.conf", [.. Splits, "sim.dishonest-seats=6"]));
        Assert.Equal(OpenChecks.NoFork, forked.Failure!.Invariant);

        var saved = ScenarioWriter.Write(Read("validators-fork.conf", Splits) with { Seed = forked.Seed });
        var continued = ScenarioRun.Execute(ScenarioReader.Text(saved, "saved.conf", _catalog), _catalog);

        Assert.True(continued.Failure is null, continued.Failure?.Report);
        Assert.Contains(OpenChecks.Forked, continued.Hits);
    }

    [Fact]
    [Trait("speed", "slow")]
    public void A_validator_that_keeps_its_key_after_a_rollback_is_accused() => Assert.Equal(
        OpenChecks.HonestBondsStay,
        FirstFailure(Read("validators.conf", """sim.workload=[{kind=undetected-rollbacks,rate="6/m"}]"""))
            .Failure!.Invariant);

    [Theory]
    [InlineData("sim.system=house", "must be validators for dishonest-seats")]
    [InlineData("sim.always=[finals-agree]", "does not support finals-agree")]
    [InlineData("sim.level=4", "needs level = highest")]
    public void Settings_of_another_system_are_refused(string setting, string problem) => Assert.Contains(
        problem, Assert.Throws<SettingsException>(() => Read("validators.conf", setting)).Message);

    RunResult FirstFailure(Scenario scenario) => Enumerable.Range(1, 20)
        .Select(seed => ScenarioRun.Execute(scenario with { Seed = (ulong)seed }, _catalog))
        .First(run => run.Failure is not null);

    Scenario Read(string file, params string[] sets)
        => ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", file), _catalog, sets);
}
