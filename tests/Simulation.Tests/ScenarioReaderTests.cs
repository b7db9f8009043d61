using QuilActors.Hocon;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class ScenarioReaderTests
{
    static readonly SimCatalog Catalog = new();

    [Fact]
    public void The_example_of_the_language_is_read()
    {
        var scenario = ScenarioReader.Text(
            """
            sim {
              seed = 42, nodes = 4, horizon = 10 m, crypto = fake, chaos = random
              link.default = hostile
              link."n1>n2" { latency = "exp(20 ms, 60 ms)", loss = 0.01 }
              faults {
                random { crash = "2/m", partition = "1/m" }
                at = [ { t = 30 s, partition = [[n1, n2], [n3, n4]], direction = both, for = 20 s }
                       { t = 60 s, crash = n4, mode = lose-unsynced, restart-after = 10 s }
                       { t = 90 s, pause = n2, for = 8 s }, { t = 2 m, heal = all } ]
              }
              always = [builtin, one-final-frame-per-height]
              eventually = [ { name = heads-equal, within = 60 s } ]
            }
            """, "example.conf", Catalog);
        Assert.Equal(42ul, scenario.Seed);
        Assert.Equal(Chaos.Random, scenario.Chaos);
        Assert.Equal(Link.Hostile, scenario.Link);
        Assert.Equal(2 / 60.0, scenario.Random.Crash);
        Assert.Equal([FaultVerb.Partition, FaultVerb.Crash, FaultVerb.Pause, FaultVerb.Heal],
            scenario.At.Select(action => action.Verb));
        Assert.Equal([2, 3], scenario.At[0].Others);
        Assert.Equal(CrashMode.LoseUnsynced, scenario.At[1].Mode);
        var (from, to, link) = Assert.Single(scenario.Links);
        Assert.Equal((0, 1, 0.01), (from, to, link.Loss));
        Assert.Equal(TimeSpan.FromMilliseconds(20), link.Latency.Min);
    }

    [Theory]
    [InlineData("sim { nods = 3 }", "nods")]
    [InlineData("sim { always = [one-final-frame-per-heigth] }", "one-final-frame-per-height")]
    [InlineData("sim { nodes = 3, faults.at = [ { t = 1 s, crash = n4 } ] }", "n4")]
    [InlineData("sim { faults.at = [ { t = 1 s, crush = n1 } ] }", "exactly one of")]
    [InlineData("sim { faults.at = [ { t = 1 s, partiton = [[n1], [n2]] } ] }", "did you mean \"partition\"?")]
    [InlineData("sim { faults.at = [ { t = 1 s, partition = [[n1, n2], [n2, n3]] } ] }", "n2 is on both sides")]
    [InlineData("sim { link.default = moon }", "moon")]
    [InlineData("sim { nodes = 2, link.\"n1>n3\" { loss = 0.5 } }", "n3 does not exist")]
    [InlineData("sim { faults.random.crash = \"often\" }", "not a valid rate")]
    [InlineData("sim { nodes = 17, crypto = real }", "at most 16")]
    [InlineData("sim { workload = [ { kind = files } ] }", ".rate")]
    [InlineData("sim { workload = [ { kind = files, rate = \"0/s\" } ] }", "must be more than 0")]
    [InlineData("sim { faults.random.crash = \"0.00000000001/s\" }", "from 0.0000001/s")]
    [InlineData("sim { eventually = [ { name = stored-objects-found } ] }", "kind = files")]
    [InlineData("sim { faults.at = [ { t = 1 s, isolate = n1, direction = b-to-a } ] }", "did you mean a-to-b?")]
    [InlineData("sim { faults.at = [ { t = 1 s, crash = n1, mode = wipe-dsk } ] }", "did you mean wipe-disk?")]
    [InlineData("sim { faults.at = [ { t = 1 s, throttle = n1 } ] }", ".rate")]
    [InlineData("sim { faults.at = [ { t = 1 s, clock-jump = n1 } ] }", ".by")]
    [InlineData("sim { faults.at = [ { t = 1 s, loss = all } ] }", ".chance")]
    [InlineData("sim { faults.at = [ { t = 1 s, flap = all } ] }", ".every")]
    [InlineData("sim { faults.at = [ { t = \"uniform(2 s, 1 s)\", crash = n1 } ] }", "a before b")]
    [InlineData("sim { pace = devnt }", "devnet")]
    [InlineData("sim { nodes = 3, pace = devnet, crypto = real }", "crypto = fake")]
    [InlineData("sim { nodes = 4, faults.at = [ { t = 1 s, crash = [n1, n2, n3, n4], mode = wipe-disk } ] }",
        "at most 1 may")]
    public void What_is_wrong_is_named_with_its_place(string text, string expected)
    {
        var problems = Assert.Throws<SettingsException>(() => ScenarioReader.Text(text, "wrong.conf", Catalog));
        Assert.Contains(expected, problems.Message, StringComparison.Ordinal);
        Assert.Contains("wrong.conf", problems.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("link { default = world, \"n1>n2\" { latency = \"fixed(5 ms)\", loss = 0.5 } }", 5, false)]
    [InlineData("link { \"n1>n2\" { loss = 0.5 }, default = world }", 20, true)]
    [InlineData("link { \"n1>n2\" { loss = 0.5 }, default = hostile }", 5, false)]
    public void A_link_begins_with_the_default_wherever_that_stands(string link, int leastMilliseconds, bool isByRegion)
    {
        var scenario = ScenarioReader.Text($"sim {{ nodes = 2, {link} }}", "links.conf", Catalog);
        var own = Assert.Single(scenario.Links).Link;
        Assert.Equal((0.5, isByRegion), (own.Loss, own.Regions is not null));
        Assert.Equal(TimeSpan.FromMilliseconds(leastMilliseconds), own.Latency.Min);
        Assert.Equal(own, Assert.Single(
            ScenarioReader.Text(ScenarioWriter.Write(scenario), "written.conf", Catalog).Links).Link);
    }

    [Theory]
    [InlineData("crash = n1, for = 1 s, mode = lose-unsynced", null)]
    [InlineData("partition = [[n1], all], direction = a-to-b", null)]
    [InlineData("pause = n1, restart-after = 1 s", "restart-after has no effect on pause")]
    [InlineData("loss = n1, chance = 1, direction = a-to-b", "direction has no effect on loss")]
    [InlineData("stop = n1, for = 1 s, restart-after = 2 s", "for has no effect beside restart-after")]
    [InlineData("heal = n1", "heal always applies to all nodes; write heal = all")]
    [InlineData("isolate = [[n1]]", "isolate has no effect, because it needs a list of nodes such as [n1, n2]")]
    public void What_has_no_effect_is_noted(string action, string? note)
    {
        var scenario = ScenarioReader.Text($"sim.faults.at = [ {{ t = 1 s, {action} }} ]", "noted.conf", Catalog);
        Assert.Equal(note is null ? null : $"sim.faults.at[0]: {note}", scenario.Notes.SingleOrDefault());
    }

    [Fact]
    public void Faults_behind_the_horizon_do_not_happen()
    {
        var scenario = ScenarioReader.Text(
            "sim { horizon = 1 m, faults.at = [ { t = 1 m, check = all }, { t = 61 s, crash = n1 } ] }", "late.conf",
            Catalog);
        Assert.Equal(FaultVerb.Check, Assert.Single(ScenarioRun.ActionsOf(scenario)).Verb);
        Assert.Equal(FaultVerb.Crash, Assert.Single(scenario.TooLate).Verb);
    }

    /// <summary>A quorum keeps what was stored: given faults use up what drawn ones may take.</summary>
    [Theory]
    [InlineData("", 1)]
    [InlineData("{ t = 1 s, crash = n1, mode = wipe-disk, restart-after = 1 s }", 0)]
    public void Drawn_faults_wipe_as_many_disks_as_given_ones_leave(string given, int drawn)
    {
        var scenario = ScenarioReader.Text(
            $"sim {{ nodes = 4, horizon = 1 h, faults {{ random.crash = \"4/m\", at = [{given}] }} }}", "wipes.conf",
            Catalog);
        Assert.Equal(drawn, ScenarioRun.ActionsOf(scenario).Except(scenario.At)
            .Count(action => action is { Verb: FaultVerb.Crash, Mode: CrashMode.WipeDisk }));
    }

    [Fact]
    public void The_seed_draws_the_time_of_a_fault_that_has_two()
    {
        var scenario = ScenarioReader.Text(
            """
            sim {
              nodes = 3, horizon = 70 s, pace = devnet, squaring = 100 us
              workload = [ { kind = files, rate = "1/s", count = 3 } ]
              faults.at = [
                { t = "uniform(60 s, 90 s)", crash = all }
                { t = 1 s, loss = all, chance = 0.3, for = 95 s }
                { t = 2 s, flap = n2, every = 5 s, direction = a-to-b, for = 95 s }
              ]
            }
            """, "drawn.conf", Catalog);
        var times = Enumerable.Range(1, 100).Select(seed => Drawn(scenario, (ulong)seed)[^1].At).ToArray();
        Assert.All(times, time => Assert.InRange(time.TotalSeconds, 60, 70));
        Assert.Equal(100, times.Distinct().Count());
        Assert.Equal([0, 1, 2], Drawn(scenario, 1)[^1].Nodes);

        var again = ScenarioReader.Text(ScenarioWriter.Write(scenario), "written.conf", Catalog);
        Assert.Equal(Drawn(scenario, 1).Select(a => $"{a}"), Drawn(again, 1).Select(a => $"{a}"));
        Assert.Equal((scenario.Pace, scenario.Squaring), (again.Pace, again.Squaring));
        Assert.Equal(scenario.Workload, again.Workload);

        static IReadOnlyList<FaultAction> Drawn(Scenario scenario, ulong seed)
            => ScenarioRun.ActionsOf(scenario with { Seed = seed });
    }

    [Fact]
    public void A_written_scenario_has_its_retention()
    {
        var scenario = ScenarioReader.Text("sim { keep = 64, always = [past-is-bounded] }", "keep.conf", Catalog);
        Assert.Equal(64, ScenarioReader.Text(ScenarioWriter.Write(scenario), "written.conf", Catalog).Keep);
    }

    [Fact]
    public void A_written_scenario_is_read_as_the_same_run()
    {
        var scenario = ScenarioReader.Default(Catalog, "sim.seed=7", "sim.nodes=6") with { Random = new FaultRates() };
        var drawn = ScenarioRun.ActionsOf(ScenarioReader.Default(Catalog, "sim.seed=7", "sim.nodes=6"));
        Assert.NotEmpty(drawn);
        var again = ScenarioReader.Text(ScenarioWriter.Write(scenario with { At = drawn }), "written.conf", Catalog);
        Assert.Equal(drawn.Select(action => action.ToString()), again.At.Select(action => action.ToString()));
        Assert.Equal(scenario.Eventually, again.Eventually);
        Assert.Equal(scenario.Always, again.Always);
    }
}
