using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Chain;

public sealed class MembersTests
{
    [Fact]
    public void Who_wants_to_be_away_is_paused_by_all_and_still_wants_it_after_a_restart()
    {
        using var world = new ChainWorld(4);
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes.All(node => node.Head >= 3)));
        Assert.Equal(DesiredMembership.Away,
            world.Nodes[0].Ask<MembershipStatus>(new SetDesiredMembership(DesiredMembership.Away)).Aim);
        Assert.True(world.Run(300, () => world.Nodes.All(node
            => node.Ask<MembershipStatus>(GetMembers.Instance).Members.Count(
                one => one.Member.State == MemberState.Active) == 3)));
        world.Nodes[0].Kill();
        world.Nodes[0].Start();
        Assert.True(world.Run(60, () => world.Nodes[0].Head > 3));
        var after = world.Nodes[0].Ask<MembershipStatus>(GetMembers.Instance);
        Assert.Equal((DesiredMembership.Away, MemberState.Paused), (after.Aim, after.State));
        // The others make frames final without it.
        var final = world.Nodes[1].Status().Finality!.Final.Number;
        world.Nodes[0].Kill();
        Assert.True(world.Run(200, () => world.Nodes[1].Status().Finality!.Final.Number > final + 8));
    }

    [Theory]
    [InlineData(DesiredMembership.Away, MemberState.Paused, true)]
    [InlineData(DesiredMembership.Out, MemberState.Left, false)]
    void One_of_three_can_be_stopped_as_soon_as_it_is_no_voter(
        DesiredMembership aim, MemberState state, bool stillVotes)
    {
        using var world = new ChainWorld(3);
        world.Start();
        world.Run(5);
        MembershipStatus Standing() => world.Nodes[2].Ask<MembershipStatus>(new SetDesiredMembership(aim));
        Assert.True(world.Run(120, () => Standing().State == state));
        Assert.Equal(stillVotes, Standing().IsVoter);
        Assert.True(world.Run(40, () => !Standing().IsVoter));
        world.Nodes[2].Kill();
        var head = world.Nodes[0].Head;
        Assert.True(world.Run(60, () => world.Nodes[0].Status().Finality!.Final.Number > head));
    }

    [Fact]
    public void Strangers_cannot_crowd_out_who_has_the_key_of_the_network()
    {
        using var world = new ChainWorld(3);
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes[0].Head >= 2));
        var (node, genesis) = (world.Nodes[0], world.Genesis);
        var members = node.System!.ActorSelection($"{node.Consensus.Path}/filter-{genesis.ShortFilter}/members");
        var verdicts = new List<Verdict>();
        var witness = node.System.ActorOf(Props.Create(() => new Witness(verdicts)));
        Verdict Ask(int stranger, bool isInvited)
        {
            var seed = System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(stranger));
            var key = new OpSigner(seed).PublicKey;
            var shown = isInvited ? Invitation.Of([], genesis.Filter, key) : new Bytes32(seed);
            var wish = new MemberOp(genesis.Filter, shown, MemberRequestKind.Join, node.Head, key, default)
                .Signed(seed);
            var data = Canonical.ToArray(wish);
            var before = verdicts.Count;
            members.Tell(new Candidate(1, "", default, default, data), witness);
            Assert.True(world.Run(1, () => verdicts.Count > before));
            return verdicts[^1];
        }

        for (var stranger = 0; stranger < 80; stranger++)
            Ask(stranger, isInvited: false);
        Assert.Equal(64, verdicts.Count(verdict => verdict == Verdict.Accept));
        Assert.Equal(Verdict.Ignore, verdicts[^1]);
        Assert.Equal(Verdict.Accept, Ask(100, isInvited: true));
    }

    sealed class Witness : ReceiveActor
    {
        public Witness(List<Verdict> verdicts) => Receive<Validated>(said => verdicts.Add(said.Verdict));
    }
}
