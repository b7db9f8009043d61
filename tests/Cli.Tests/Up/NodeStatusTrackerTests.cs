using QuilActors.Cli.Up;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Up;

public sealed class NodeStatusTrackerTests
{
    readonly NodeStatusTracker _track = new("n1");

    static NodeStatus Earned(ulong units, bool pending = false) => new()
    { Name = "n1", PeerId = "", Version = "", EarnedUnits = units, EarningsPending = pending };

    [Fact]
    public void It_is_starting_until_its_process_answers()
    {
        _track.OnAsked(null, 1, late: false);
        Assert.Equal(new NodeSample("n1", NodeState.Starting, null, null), _track.Sample(isRunning: true, 1));
        _track.OnAsked(Earned(5), 1, late: false);
        Assert.Equal(NodeState.Up, _track.Sample(isRunning: true, 1).State);
    }

    [Fact]
    public void It_is_slow_while_an_answer_is_late_and_keeps_its_figures()
    {
        _track.OnAsked(Earned(5), 1, late: false);
        _track.OnWaiting();
        var sample = _track.Sample(isRunning: true, 1);
        Assert.Equal((NodeState.Slow, (UInt128?)5), (sample.State, sample.Earned));
        Assert.NotNull(sample.Status);
        _track.OnAsked(Earned(6), 1, late: true);
        Assert.Equal((NodeState.Slow, (UInt128?)6), (_track.Sample(true, 1).State, _track.Sample(true, 1).Earned));
        _track.OnAsked(Earned(7), 1, late: false);
        Assert.Equal(NodeState.Up, _track.Sample(isRunning: true, 1).State);
    }

    [Fact]
    public void What_it_earned_outlives_its_process_until_the_next_one_knows_it()
    {
        _track.OnAsked(Earned(5), 1, late: false);
        Assert.Equal(new NodeSample("n1", NodeState.Down, null, 5), _track.Sample(isRunning: false, 1));
        Assert.Equal(new NodeSample("n1", NodeState.Starting, null, 5), _track.Sample(isRunning: true, 2));
        _track.OnAsked(Earned(0, pending: true), 2, late: false);
        Assert.Equal((UInt128?)5, _track.Sample(isRunning: true, 2).Earned);
        _track.OnAsked(Earned(9), 2, late: false);
        Assert.Equal((UInt128?)9, _track.Sample(isRunning: true, 2).Earned);
    }
}
