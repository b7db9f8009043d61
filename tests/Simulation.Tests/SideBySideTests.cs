using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

public sealed class SideBySideTests
{
    static readonly Scenario Ticks = new() { System = "ticks", Horizon = TimeSpan.FromMinutes(2) };

    [Theory]
    [InlineData(59)]
    [InlineData(3)]
    public void The_first_records_that_differ_are_shown_with_those_before(int tick)
    {
        var parting = SideBySide.Run(Ticks, new TicksCatalog((run, i) => i == tick ? $"tick of run {run}" : "tick"));
        Assert.NotNull(parting);
        Assert.Equal(Math.Min(tick - 1, 8), parting.Before.Count);
        Assert.All(parting.Before, record => Assert.Equal("tick", record.Type));
        Assert.Equal(tick - 1, parting.Before[^1].Index);
        Assert.Equal(
            [$"{tick}: tick of run 1", $"{tick}: tick of run 2"],
            new[] { parting.One, parting.Other }.Select(record => $"{record?.Index}: {record?.Type}").Order());
    }

    /// <summary>Each of both runs may be the one that ends first.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_run_that_ends_first_parts_from_the_longer_one(int longer)
    {
        var runs = Enumerable.Range(0, 20).Select(_ => SideBySide.Run(
            Ticks, new TicksCatalog((run, i) => run == longer || i <= 100 ? "tick" : null)));
        Assert.All(runs, parting =>
        {
            Assert.NotNull(parting);
            Assert.Equal(100, parting.Before[^1].Index);
            Assert.Equal(101, (parting.One ?? parting.Other)?.Index);
            Assert.True(parting.One is null || parting.Other is null);
        });
    }

    [Fact]
    public void Equal_runs_do_not_part()
        => Assert.Null(SideBySide.Run(Ticks, new TicksCatalog((_, _) => "tick")));

    [Fact]
    public void A_campaign_tells_the_first_records_that_differ()
    {
        var catalog = new TicksCatalog((run, i) => i == 70 ? $"tick of run {run}" : "tick");
        var result = new Campaign(Ticks, catalog) { Jobs = 1, Double = 1 }.Run(1, 1);
        Assert.Equal((int)SimFailureKind.NotDeterministic, result.ExitCode);
        var lines = Assert.Single(result.Runs).Differs!.Split('\n');
        Assert.Contains("they diverge between records 1 and 1000", lines[0], StringComparison.Ordinal);
        Assert.EndsWith("69 00:01:09 n0/0 Check tick", lines[^3], StringComparison.Ordinal);
        Assert.Contains("70 00:01:10 n0/0 Check tick of run ", lines[^2], StringComparison.Ordinal);
        Assert.Contains("70 00:01:10 n0/0 Check tick of run ", lines[^1], StringComparison.Ordinal);
        Assert.NotEqual(lines[^2][^1], lines[^1][^1]);
    }

    /// <summary>A world that notes something each second, by the number of the run, from 1, and of the second; null for
    /// nothing.</summary>
    sealed class TicksCatalog : SimCatalog
    {
        int _runs;

        public TicksCatalog(Func<int, int, string?> text) => AddSystem("ticks", scenario =>
        {
            var (run, tick) = (Interlocked.Increment(ref _runs), 0);
            scenario.World.Every(TimeSpan.FromSeconds(1), () =>
            {
                if (text(run, ++tick) is { } note)
                    scenario.World.Note(note);
            });
        });
    }
}
