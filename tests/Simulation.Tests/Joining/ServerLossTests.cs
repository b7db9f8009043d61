using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Simulation.Tests.Mishaps;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>Includes the lines of "Servers that join" in Mishaps/promises.md.</summary>
[Trait("speed", "slow")]
public sealed class ServerLossTests
{
    public static TheoryData<ulong> Seeds
        => [.. Enumerable.Range(1, Tier.Count(fast: 1, all: 1, soak: 20)).Select(seed => (ulong)seed)];

    [Fact]
    public void A_server_that_cannot_catch_up_never_counts_and_its_loss_stops_nothing()
    {
        using var sim = new JoinWorld();
        var second = sim.BeginJoin();
        second.Node.Blobs.IsAtReserve = true;
        sim.Until(() => sim.StandingAt(second).State == MemberState.Joining, sim.Write);
        sim.Run(90);
        Assert.Equal("1; none may fail", sim.First.Status.Redundancy!.Text);

        sim.Destroy(second);
        sim.Write();

        Assert.Empty(PromiseOf("Second server destroyed before it counts").Remedies);
        sim.Remove("n2", sim.First);
        Assert.Null(sim.First.Genesis!.Recovery);
    }

    [Fact]
    public void The_first_of_two_continues_after_one_command_although_it_has_restarted()
    {
        using var sim = new JoinWorld();
        var second = sim.Join();
        sim.Write();
        Assert.Equal("2; none may fail, so add a third", sim.First.Status.Redundancy!.Text);
        Assert.StartsWith("n2 is running", Assert.Throws<Refusal>(() => sim.Remove("n2", sim.First)).Message,
            StringComparison.Ordinal);

        second.Kill();
        sim.Run(Tier.Count(fast: 30, all: 30, soak: 3_000));
        sim.First.Restart();
        sim.Remove(NamedByHealth(sim, "Second server destroyed once it counts", second), sim.First);

        sim.Write();
        sim.AssertAllWritesAt(sim.First);
        sim.AssertAllWritesAt(sim.Join());
    }

    [Fact]
    public void A_server_that_is_removed_while_its_confirmation_is_under_way_does_not_stop_the_first()
    {
        using var sim = new JoinWorld();
        var second = sim.BeginJoin();
        var isConfirmed = false;
        sim.World.BeforeMessage = (node, _, message) => isConfirmed |= node == sim.First.Node
            && message is MemberRequestsKnown known && known.Wishes.Any(op => op.Wish == MemberRequestKind.ConfirmJoin);
        sim.Until(() => isConfirmed, sim.Write);

        second.Kill();
        sim.Run(1);
        Assert.Single(sim.Standing.ActiveKeys);
        sim.ChangeKeys(new RevokeNode(second.Key));
        sim.Remove("n2", sim.First);

        Assert.NotNull(sim.First.Genesis!.Recovery);
        sim.Write();
        sim.AssertAllWritesAt(sim.First);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Nothing_is_lost_whenever_the_second_restarts_and_is_destroyed(ulong seed)
    {
        using var sim = new JoinWorld(seed);
        var (second, random) = (sim.BeginJoin(), sim.World.Stream("faults"));
        foreach (var fault in (Action[])[second.Restart, () => sim.Destroy(second)])
        {
            var due = sim.World.Now + TimeSpan.FromSeconds(random.Below(40));
            sim.Until(() => sim.World.Now >= due, sim.Write);
            fault();
            sim.Run(20);
        }

        sim.Remove("n2", sim.First);

        sim.Write();
        sim.AssertAllWritesAt(sim.First);
    }

    [Fact]
    public void One_of_three_is_removed_through_both_others_at_once_and_replaced()
    {
        using var sim = new JoinWorld();
        var (second, third) = (sim.Join(), sim.Join());
        Assert.Equal("3; 1 may fail", second.Status.Redundancy!.Text);
        var coup = new Recovery(sim.Standing.Filter, sim.Standing.Head + 30, [second.Key]);
        Assert.Equal(Refusal.Denied, sim.Await(() => PeerProtocols.Evict.AskAsync(
            second.View.Actors.Net, PeerId.FromEd25519(sim.First.Key.ToArray()), coup, Deadlines.Replica))?.Code);

        sim.Destroy(third);
        var name = NamedByHealth(sim, "Third server destroyed", third);
        Assert.Equal("2 of 3 available; none may fail", sim.First.Status.Redundancy!.Text);
        Assert.Contains("`quil server remove n3`", Assert.Throws<Refusal>(() => sim.Invite()).Message,
            StringComparison.Ordinal);
        sim.Write();
        sim.Await(() => second.Removals.StepAsync([name], force: false));
        sim.Remove(name, sim.First, second);
        sim.Rotate(sim.First, second);
        var replacement = sim.Join();

        Assert.Equal(replacement.Key, second.ReadNames()["n3"]);
        sim.Destroy(sim.First);
        sim.AssertAllWritesAt(replacement);
    }

    [Fact]
    public void The_second_of_two_continues_without_the_first()
    {
        using var sim = new JoinWorld();
        var second = sim.Join();
        sim.Write();
        sim.First.Kill();
        second.Restart();
        sim.Run(20);

        sim.Remove("n1", second);

        sim.WriteAt(second);
        sim.AssertAllWritesAt(second);
    }

    [Fact]
    public void A_survivor_that_lacks_a_write_of_two_others_does_not_continue()
    {
        using var sim = new JoinWorld();
        var (second, third) = (sim.Join(), sim.Join());
        sim.First.Node.Blobs.IsAtReserve = true;
        sim.WriteAt(second);
        sim.Destroy(third);
        sim.Remove("n3", second);
        sim.Destroy(second);

        Assert.Contains("may lack", Assert.Throws<Refusal>(() => sim.Remove("n2", sim.First)).Message,
            StringComparison.Ordinal);
    }

    static Promise PromiseOf(string mishap)
        => MishapPage.Promises("Servers that join").Single(one => one.Mishap == mishap);

    /// <returns>The argument of the command. The health of a simulated node has addresses in place of names.</returns>
    static string NamedByHealth(JoinWorld sim, string mishap, SimServer lost)
    {
        var (cause, command) = PromiseOf(mishap).Remedies.Single();
        var name = NodeIdentity.AddressOf(lost.Key).ToShortString();
        sim.Run(20);
        Assert.Contains(sim.First.Status.Health!.Issues, one => one.Message.Contains(cause, StringComparison.Ordinal)
            && one.Fix.Contains(command.Replace(lost.Node.Name, name), StringComparison.Ordinal));
        return name;
    }
}
