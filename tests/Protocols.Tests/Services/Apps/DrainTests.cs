using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class DrainTests
{
    readonly ProcessWorld _world = new();

    Bytes32 Home => Assert.Single(_world.Plan.MainInstances()).Member!.Value;

    [Fact]
    public void A_drain_that_would_cost_the_majority_is_refused()
    {
        _world.Down.Add(Members[1]);
        Assert.Equal(DrainCalls.NoMajority, Begin(Members[0]).Code);
        _world.Down.Clear();
        Assert.Equal(DrainCalls.NoMajority, Begin(Members[0], unready: Members[1]).Code);
        Assert.False(StateOf(_world.Ask(DrainCalls.Get(Members[0]))).IsDrained);

        Assert.True(StateOf(Begin(Members[1])).IsDrained);
        Assert.True(StateOf(Begin(Members[1])).IsDrained);
        Assert.Equal(DrainCalls.NoMajority, Begin(Members[0]).Code);
        _world.Ask(DrainCalls.Resume(Members[1])).Open();
        Assert.True(StateOf(Begin(Members[0])).IsDrained);
    }

    [Fact]
    public void The_only_instance_serves_until_its_successor_is_ready()
    {
        var drained = DrainHomeOf(Web);
        Assert.Equal(drained, Home);
        Assert.Equal(DrainStep.Moving, Advance(drained)!.Step);

        _world.Settle();

        Assert.NotEqual(drained, Home);
        Assert.Null(Advance(drained));
    }

    [Fact]
    public void A_volume_moves_once_its_standby_has_caught_up()
    {
        var drained = DrainHomeOf(Web with { Volumes = ["/data"], Archives = [new("app", "", 0)] });
        var standby = _world.Plan.Standby!.Member;
        Assert.Equal(DrainStep.AwaitsStandby, Advance(drained)!.Step);

        _world.Apply(ProcessCalls.ReportStandby(Name, standby, "node", new(InstanceState.Ready)));
        Advance(drained);
        _world.Step(_world.Plan.Primary()!);
        Assert.Equal(standby, Home);
        Assert.Equal(DrainStep.Moving, Advance(drained)!.Step);

        _world.Settle();
        Assert.Null(Advance(drained));
        Assert.Equal(Members.Except([drained, standby]), [_world.Plan.Standby!.Member]);
    }

    [Fact]
    public void A_share_of_the_instances_waits_for_the_member()
    {
        _world.Apply(Deploy(Web with { Instances = 3 }));
        Begin(Members[0]).Open();
        _world.Settle();
        _world.Skip(10);
        Assert.Equal(Members[1..], _world.Plan.Members().Order());

        _world.Apply(DrainCalls.Resume(Members[0]));
        _world.Skip(10);
        Assert.Equal(Members, _world.Plan.Members().Order());
    }

    [Fact]
    public void An_app_that_all_others_decline_stays()
    {
        var drained = DrainHomeOf(Web);
        for (var other = 0; other < 2; other++)
            _world.Report(_world.Plan.FirstCandidate()!, new(InstanceState.Declined) { Error = "no python3" });
        _world.Settle();

        Assert.Contains("no python3", Advance(drained)!.Problem);
        Assert.Equal(drained, Home);
    }

    [Fact]
    public void A_failed_move_is_repeated_only_by_the_next_drain()
    {
        var drained = DrainHomeOf(Web);
        _world.Report(_world.Plan.FirstCandidate()!, new(InstanceState.Crashed) { Error = "Exited" });
        _world.Settle();
        Assert.Equal(new(Name, DrainStep.Blocked, "Exited"), Advance(drained));
        Assert.Null(_world.Plan.Rollout);

        Begin(drained).Open();
        _world.Settle();
        Assert.NotEqual(drained, Home);
    }

    [Fact]
    public void A_running_command_is_not_interrupted()
    {
        _world.Apply(Deploy(Web));
        _world.Ask(ProcessCalls.AddOneOff(Name, isExclusive: false)).Open();
        Assert.Equal(DrainStep.AwaitsCommand, Assert.Single(StateOf(Begin(Home)).Moves).Step);
    }

    static DrainState StateOf(Answer answer) => ProcessCalls.Read<DrainState>(answer);

    Bytes32 DrainHomeOf(AppProcess process)
    {
        _world.Apply(Deploy(process));
        var home = Home;
        Begin(home).Open();
        return home;
    }

    Answer Begin(Bytes32 member, params Bytes32[] unready) => _world.Ask(DrainCalls.Begin(new(member, unready, [])));

    AppMove? Advance(Bytes32 member)
        => StateOf(_world.Ask(DrainCalls.Advance(new(member, [], [new(Name, DrainStep.Moving)])))).Moves
            .SingleOrDefault();
}
