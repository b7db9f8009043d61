using QuilActors.Hocon;
using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class ScenarioLevelTests
{
    readonly SimCatalog _catalog = new();

    [Fact]
    public void Only_the_listed_scenarios_run_below_the_level_of_a_new_network()
    {
        // A saved failure keeps the level at which it was found.
        string[] exceptions = ["many-restarts.conf"];

        Assert.Equal(exceptions, Files("sim").Concat(Files("seeds"))
            .Where(file => ScenarioReader.File(file, _catalog).Level != ChainLevel.Highest)
            .Select(file => Path.GetFileName(file)));
        Assert.Equal(ChainLevel.Highest, new HouseSettings().Level);
    }

    [Theory]
    [InlineData("", ChainLevel.Highest)]
    [InlineData("level = 3", 3)]
    [InlineData("level = highest", ChainLevel.Highest)]
    public void The_level_is_always_written_as_a_number(string setting, int level)
        => Assert.Contains($"  level = {level}\n", ScenarioWriter.Write(Read(setting)), StringComparison.Ordinal);

    [Theory]
    [InlineData("level = 0", "or highest")]
    [InlineData("level = 200", "or highest")]
    [InlineData("level = newest", "or highest")]
    [InlineData("level = 3, upgrade-share = 0.5, upgrade-from = 3", "needs a level above 3")]
    public void An_impossible_level_is_refused(string setting, string problem) => Assert.Contains(
        problem, Assert.Throws<SettingsException>(() => Read(setting)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_share_of_the_seeds_starts_at_each_lower_level()
    {
        var scenario = ScenarioReader.Text(ScenarioWriter.Write(
            Read("level = highest, upgrade-share = 0.3, upgrade-from = 2")), "written.conf", _catalog);

        var seeds = Enumerable.Range(1, 1_000).Select(seed => scenario.ForSeed((ulong)seed)).ToList();

        Assert.InRange(seeds.Count(seed => seed.Upgrades), 250, 350);
        Assert.All(seeds, seed => Assert.Equal(seed.Level < ChainLevel.Highest, seed.Upgrades));
        Assert.Equal(Enumerable.Range(2, ChainLevel.Highest - 1), seeds.Select(seed => seed.Level).Distinct().Order());
    }

    [Fact]
    public void An_upgrade_that_starts_while_a_member_is_down_finishes_and_its_saved_scenario_replays_it()
    {
        var scenario = Read("""
            nodes = 4, pace = devnet, horizon = 60 s, link.default = lan, level = highest, upgrade-share = 1
            faults { points = 0, at = [ { t = 1 ms, crash = n4 } ] }
            eventually = [ { name = upgrade-finishes, within = 2 m } ]
            """);

        var result = ScenarioRun.Execute(scenario, _catalog);

        Assert.True(result.Failure is null, result.Failure?.Report);
        Assert.Contains(UpgradeOperator.Upgraded, result.Hits);
        var saved = ScenarioReader.Text(ScenarioWriter.Write(scenario.ForSeed(1)), "saved.conf", _catalog);
        Assert.Equal(result.Hash, ScenarioRun.Execute(saved, _catalog).Hash);
    }

    static IEnumerable<string> Files(string folder)
        => Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, folder), "*.conf").Order(StringComparer.Ordinal);

    Scenario Read(string settings) => ScenarioReader.Text($"sim {{ {settings} }}", "level.conf", _catalog);
}
