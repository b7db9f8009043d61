using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Simulation.Tests.Joining;

public sealed class RemovalPlanTests
{
    static readonly Bytes32[] Keys
        = [.. Enumerable.Range(1, 5).Select(number => new Bytes32([.. Enumerable.Repeat((byte)number, 32)]))];

    [Theory]
    [InlineData(2, 1, nameof(RemovalStep.Recover))]
    [InlineData(3, 1, nameof(RemovalStep.Revoke))]
    [InlineData(3, 2, nameof(RemovalStep.NoMajority))]
    [InlineData(4, 2, nameof(RemovalStep.NoMajority))]
    [InlineData(5, 2, nameof(RemovalStep.Revoke))]
    public void Only_a_majority_or_the_survivor_of_two_may_continue(int members, int lost, string first)
        => Assert.Equal(first, $"{Plan(members, lost).Next()}");

    [Fact]
    public void A_survivor_that_may_lack_data_or_would_miss_the_recovery_prevents_it()
    {
        Assert.Equal(RemovalStep.MayLackData, (Plan(2, 1) with { MayLackData = true }).Next());
        Assert.Equal(RemovalStep.SurvivorAway, (Plan(5, 2) with { Reachable = Keys[..2] }).Next());
    }

    [Fact]
    public void Three_of_four_need_a_recovery_only_if_finality_stops()
    {
        var plan = Plan(4, 1) with { Revoked = [Keys[3]] };

        Assert.Equal(RemovalStep.AwaitFinality, plan.Next());
        Assert.Equal(RemovalStep.Recover, (plan with { Head = plan.Head + RemovalPlan.StallFrames }).Next());
    }

    [Fact]
    public void A_server_that_returns_stops_its_removal_only_until_the_eviction_is_scheduled()
    {
        var plan = Plan(2, 1) with { Reachable = Keys };

        Assert.Equal(RemovalStep.Running, plan.Next());
        Assert.Equal(RemovalStep.AwaitRecovery, (plan with { Recovery = plan.Propose(Keys[0]) }).Next());
    }

    [Fact]
    public void A_member_follows_only_a_timely_eviction_of_exactly_the_revoked()
    {
        var plan = Plan(3, 0) with { Revoked = [Keys[2]] };
        var proper = plan.Propose(Keys[0]);

        Assert.True(plan.Allows(proper));
        Assert.False(Plan(3, 0).Allows(proper));
        Assert.False(plan.Allows(proper with { MemberKeys = [Keys[0]] }));
        Assert.False(plan.Allows(proper with { From = 1_000_000 }));
        Assert.False(plan.Allows(proper with { Previous = new Recovery(Keys[0], 110, [Keys[0]]) }));
    }

    static RemovalPlan Plan(int members, int lost)
        => new([.. Keys[..members].Select(key => (key, MemberState.Active, 0UL))], Head: 100, Final: 88, null)
        { Lost = Keys[(members - lost)..members], Reachable = Keys[..(members - lost)] };
}
