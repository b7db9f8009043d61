namespace QuilActors.Simulation.Tests.Joining;

/// <summary>Three servers that have pruned the frames in which they joined. None of them is special.</summary>
[Trait("speed", "slow")]
public sealed class PrunedChainTests : IDisposable
{
    /// <summary>A server that kept making frames alone would prune what the others need.</summary>
    const int AbsenceSeconds = 420;

    readonly JoinWorld _sim = new();
    readonly SimServer _second, _third;

    public PrunedChainTests()
    {
        (_second, _third) = (_sim.Join(), _sim.Join());
        _sim.RunUntilPruned(_sim.Standing.Head);
    }

    public void Dispose() => _sim.Dispose();

    [Fact]
    public void A_server_joins_after_the_founder_is_lost_and_removed()
    {
        Replace(_sim.First);

        _sim.AssertRecovers();
    }

    [Fact]
    public void Two_servers_return_late_to_one_that_kept_running()
    {
        _second.Kill();
        _third.Kill();
        _sim.Run(AbsenceSeconds);

        _second.Restart();
        _third.Restart();

        _sim.AssertRecovers();
    }

    [Fact]
    public void A_server_returns_late_after_another_has_died_which_is_then_removed()
    {
        var head = _sim.Standing.Head;
        _sim.Destroy(_third);
        _sim.Write();
        _sim.RunUntilPruned(head + 100);
        _sim.Destroy(_second);

        _third.Restart();
        _sim.Run(20);
        _sim.Remove("n2", _sim.First);

        _sim.AssertRecovers();
    }

    [Fact]
    public void The_disk_of_the_founder_is_replaced()
    {
        _sim.First.Node.ReplaceDisk(null);
        _sim.First.Restart();

        _sim.AssertRecovers();
    }

    [Fact]
    public void All_servers_are_replaced_in_turn_and_a_successor_then_loses_its_disk()
    {
        foreach (var server in (SimServer[])[_sim.First, _second, _third])
            Replace(server);
        _sim.AssertRecovers();

        var successor = _sim.Oldest;
        successor.Node.ReplaceDisk(null);
        successor.Restart();

        _sim.AssertRecovers();
    }

    void Replace(SimServer server)
    {
        _sim.Destroy(server);
        _sim.Write();
        _sim.Remove($"{server.Key}", _sim.Oldest);
        _sim.RunUntilPruned(_sim.Standing.Head);
        _sim.Join();
    }
}
