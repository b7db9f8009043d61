using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.Simulation.Tests;

/// <summary>Four nodes in virtual time, of which three must agree.</summary>
public sealed class VotesTests
{
    readonly ulong[] _final = new ulong[4];

    [Fact]
    public void Of_three_and_one_the_three_make_frames_final_and_the_one_follows_after_the_cut()
    {
        ulong[] before = [], behind = [];
        Run("[[n1, n2, n3], [n4]]", world =>
        {
            world.At(TimeSpan.FromSeconds(40), () => before = [.. _final]);
            world.At(TimeSpan.FromSeconds(89), () => behind = [.. _final]);
        });
        Assert.All(behind[..3], (final, node) => Assert.True(final >= before[node] + 24, string.Join(' ', behind)));
        Assert.Equal(before[3], behind[3]);
    }

    [Fact]
    public void Of_two_and_two_none_makes_a_frame_final_until_they_meet()
    {
        ulong[] before = [], behind = [];
        Run("[[n1, n2], [n3, n4]]", world =>
        {
            world.At(TimeSpan.FromSeconds(40), () => before = [.. _final]);
            world.At(TimeSpan.FromSeconds(89), () => behind = [.. _final]);
        });
        Assert.Equal(before, behind);
    }

    void Run(string sides, Action<World> watch)
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.Text(
            $$"""
            sim {
              nodes = 4, level = highest, pace = devnet, horizon = 95 s, link.default = lan
              faults { points = 0, at = [ { t = 30 s, partition = {{sides}}, for = 60 s } ] }
              always = [builtin, finals-agree, one-frame-per-parent]
              eventually = [ { name = heads-equal, within = 20 s }, { name = finality-goes-on, within = 60 s } ]
            }
            """, "votes.conf", catalog);
        var result = ScenarioRun.Execute(scenario, catalog, world =>
        {
            world.On<FinalityState>((node, state) => _final[node.Index] = state.Final.Number);
            watch(world);
        });
        Assert.True(result.Failure is null, result.Failure?.Report);
    }
}
