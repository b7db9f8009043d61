using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Chain;

public sealed class VotingTests
{
    static ulong FinalOf(ChainNode node) => node.Status().Finality?.Final.Number ?? 0;

    [Fact]
    public void What_the_members_vote_for_is_final_and_its_earnings_are_confirmed()
    {
        using var world = new ChainWorld(3);
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 2));
        world.Nodes[0].Ask<RequestAccepted>(new SubmitRequest(world.ShardRequest(20, 1, 1, 60)));
        world.Run(60);
        ChainNetworkTests.AssertLedgersAgree(world);
        foreach (var node in world.Nodes)
        {
            var status = node.Status();
            Assert.InRange(status.Head!.Number - status.Finality!.Final.Number, 7UL, 24UL);
            Assert.Equal((3, 3, 0), (
                status.Finality.Voters, status.Finality.Needed, status.Finality.Silent.Count));
            var earnings = node.Earnings(1_000);
            Assert.All(earnings.Provers, prover => Assert.True(prover.ConfirmedUnits > 0 && prover.AccruedUnits > 0));
            Assert.Equal(earnings.History.Where(entry => entry.State == "confirmed").Max(entry => entry.Frame),
                FinalOf(node));
            var own = earnings.Provers.Single(prover => prover.Prover == node.Identity.Address);
            Assert.Equal(own.ConfirmedUnits, earnings.History.Where(entry => entry.State == "confirmed")
                .Aggregate(UInt128.Zero, (sum, entry) => sum + entry.Units));
            Assert.True(node.Ask<ChainFrame>(new GetFrame(FinalOf(node))).IsFinal);
            Assert.False(node.Ask<ChainFrame>(new GetFrame(null)).IsFinal);
        }
    }

    [Fact]
    public void Two_of_three_go_on_and_wait_for_the_third_to_make_frames_final()
    {
        using var world = new ChainWorld(3);
        world.Start(0, 1);
        world.Run(50);
        foreach (var node in world.Running)
        {
            var finality = node.Status().Finality!;
            Assert.Equal((0UL, true), (finality.Final.Number, finality.IsLate));
            Assert.Equal([world.Nodes[2].Identity.Address], finality.Silent);
        }
        world.Start(2);
        Assert.True(world.Run(40, () => world.Nodes.All(node => FinalOf(node) > 40)));
        Assert.All(world.Nodes, node => Assert.False(node.Status().Finality!.IsLate));
    }

    [Fact]
    public void After_a_crash_the_final_line_stays_and_nobody_votes_twice_for_one_number()
    {
        using var world = new ChainWorld(3);
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes.All(node => FinalOf(node) >= 16)));
        foreach (var node in world.Nodes)
            node.Kill();
        world.Start();
        Assert.True(world.Run(1, () => world.Nodes.All(node => node.Status().Finality is not null)));
        Assert.All(world.Nodes, node => Assert.True(FinalOf(node) >= 16));
        Assert.True(world.Run(60, () => world.Nodes.All(node => FinalOf(node) >= 40)));
        Assert.All(world.Nodes, node => Assert.Empty(node.Status().Finality!.Breaches));
        Assert.Contains($"finality/{world.Genesis.ShortFilter}", world.Nodes[0].Recovered.Same);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void A_heavier_branch_cannot_take_back_what_is_justified()
    {
        using var world = new ChainWorld(4);
        world.Start();
        world.Run(20);
        world.Partition([0, 1, 2], [3]);
        world.Run(30);
        var final = FinalOf(world.Nodes[0]);
        Assert.InRange(FinalOf(world.Nodes[3]), 0UL, final - 8);
        world.Heal();
        Assert.True(world.Run(30, () => world.Nodes.All(node => FinalOf(node) > final)));
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void Votes_in_a_journal_that_cannot_be_written_are_not_sent()
    {
        using var world = new ChainWorld(3);
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 3));
        world.Nodes[0].Journal.Broken = "finality/";
        Assert.True(world.Run(60, () => world.Nodes[0].Facts.OfType<ChainStopped>().Any()));
        Assert.All(world.Nodes.Skip(1), node => Assert.Equal(0UL, FinalOf(node)));
    }

    [Fact]
    public void Two_final_frames_of_which_none_leads_to_the_other_stop_the_chain_at_once()
    {
        using var world = new ChainWorld(3);
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes[0].Head >= 9));
        var (node, frames) = (world.Nodes[0], world.Nodes[0].Changes.SelectMany(change => change.Applied).ToList());
        Checkpoint At(int number) => new((ulong)number, frames.First(
            frame => frame.Header.Number == (ulong)number).Selector);
        node.System!.ActorSelection($"{node.Consensus.Path}/filter-{world.Genesis.ShortFilter}/reel")
            .Tell(new AnchorHead(Justified: At(7), Final: At(8)), Akka.Actor.ActorRefs.NoSender);
        Assert.True(world.Run(2, () => node.Facts.OfType<ChainStopped>().Any()));
        Assert.True(node.Facts.OfType<ChainStopped>().Single().IsForked);
    }
}
