using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Machines;

public sealed class MoveLogTests
{
    /// <summary>Each state: machines as name, epoch and shards.</summary>
    [Theory]
    [InlineData("a1: b0:; a1:0-3 b0:; a1:0-3 b0:", "")]
    [InlineData("a1:0-3 b0:; a1:0,2 b0:; a1:0,2 b0:1,3", "1,3 a>b")]
    [InlineData("a1:0 b0:1 c0:2; a1:0 b2:1 c0:; a1:0 b2:0-2 c0:; b2:0-2 c0:", "2 c>b; 0 a>b;  a>b")]
    [InlineData("a1:0; a0:; a2:; a2:0", "")]
    [InlineData("a1:0 b2:; a1:0", "")]
    public void A_move_is_what_goes_on_on_another_machine(string states, string moves)
    {
        var log = new MoveLog();
        foreach (var state in states.Split("; "))
            log.OnState(StateOf(state), default);
        Assert.Equal(moves, string.Join("; ", log.Moves.Select(static one => $"{one.Shards} {one.From}>{one.To}")));
    }

    [Fact]
    public void The_newest_moves_are_kept()
    {
        var log = new MoveLog();
        for (var i = 1; i <= 1_000; i++)
            log.OnState(StateOf(i % 2 == 0 ? "a0:0 b0:" : "a0: b0:0"), new Instant(i));
        Assert.Equal(Enumerable.Range(901, MoveLog.MovesMax).Reverse(), log.Moves.Select(one => (int)one.Time.Ticks));
    }

    [Fact]
    public void A_machine_that_is_dropped_for_its_silence_is_lost_until_it_returns_or_for_an_hour()
    {
        var (lost, both, alone) = (new LostMachines(), StateOf("a1: b0:"), StateOf("a1:"));
        var silent = both with { Machines = [both.Machines[0], both.Machines[1] with { IsReachable = false }] };

        Assert.Equal(["", "", "", "", "b", "b", "", "", "b"],
            ((ClusterState[])[both, alone, both, silent, alone, alone, both, silent, alone]).Select(state =>
            {
                lost.OnState(state, default);
                return string.Concat(lost.At(default).Select(static one => one.Name));
            }));
        Assert.Empty(lost.At(new Instant(LostMachines.KeptFor.Ticks)));
    }

    static ClusterState StateOf(string machines) => ClusterState.Of("a:1", machines.Split(' ').Select(static one
        => new MachineState(
            new() { Name = one[..1], Host = one[..1], Port = 1, Epoch = one[1] - '0', Shards = one[3..] }, true)));
}
