using QuilActors.Actors.Chain;
using QuilActors.Actors.Rollback;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Members that start from an empty or older journal.</summary>
public sealed class LostStateTests
{
    static readonly StateVerdict Learner = new(StateCheck.Confirmed, StateParts.Finality, Episode: 7);

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    [InlineData(31)]
    public void One_of_three_returns_from_a_backup_without_contradicting_itself(int backupSecond)
    {
        using var world = Started(3, backupSecond);
        var node = world.Nodes[1];
        var backup = backupSecond == 0 ? new WatchedJournal() : node.Journal.Backup();
        world.Run(34 - backupSecond);
        Restore(node, backup);
        AssertFinalityResumes(world);
        Assert.Equal(1, node.Journal.Stored["qa.vote.floor/1"]);
    }

    [Fact]
    public void A_learner_waits_for_the_only_member_that_saw_its_last_votes()
    {
        using var world = Started(4, 12);
        var node = world.Nodes[0];
        var backup = node.Journal.Backup();
        world.Partition([0, 1], [2], [3]);
        world.Run(40);
        node.Kill();
        world.Heal();
        Restore(node, backup);
        world.Partition([0, 2, 3], [1]);
        var signed = SignedBy(world, node);
        world.Run(25);
        Assert.Equal(signed, SignedBy(world, node));
        Assert.Contains(world.Nodes[1].Identity.Address.ToShortString(), node.Status().Reason);
        world.Heal();
        AssertFinalityResumes(world);
    }

    [Fact]
    public void A_learner_does_not_wait_for_an_absent_member_while_a_quorum_votes()
    {
        using var world = Started(7, 10);
        world.Nodes[6].Kill();
        Restore(world.Nodes[0], new WatchedJournal());
        Assert.True(world.Run(40, () => !IsLearner(world.Nodes[0])));
        world.Nodes[5].Kill();
        AssertFinalityResumes(world);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_network_of_learners_continues_from_its_newest_backup(int members)
    {
        using var world = Started(members, 3);
        var backups = new List<WatchedJournal>();
        foreach (var node in world.Nodes)
        {
            world.Run(9.5);
            backups.Add(node.Journal.Backup());
        }
        foreach (var node in world.Nodes)
            node.Kill();
        foreach (var (node, backup) in world.Nodes.Zip(backups))
        {
            Restore(node, backup);
            world.Run(20);
        }
        AssertFinalityResumes(world);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Learners_do_not_wait_for_members_that_a_recovery_drops(int survivors)
    {
        using var world = Started(3, 20);
        foreach (var node in world.Nodes)
            node.Kill();
        world.Genesis = world.Genesis with
        {
            Recovery = new Recovery(
                world.Genesis.Filter, 26, [.. world.Nodes.Take(survivors).Select(node => node.Identity.PublicKey)]),
        };
        foreach (var node in world.Nodes.Take(survivors))
            node.Start(Learner with { Check = StateCheck.Local });
        Assert.True(world.Run(60, () => world.Nodes[0].Head > 26));
        foreach (var node in world.Running)
            RollbackStatus.Of(node.System!).Publish(StateVerdict.Intact);
        AssertFinalityResumes(world);
    }

    [Fact]
    public void Of_four_members_with_one_lost_a_learner_votes_again_only_after_a_recovery()
    {
        using var world = Started(4, 12);
        var survivors = world.Nodes.Take(3).ToArray();
        world.Nodes[3].Kill();
        Restore(survivors[0], new WatchedJournal());
        Assert.False(world.Run(40, () => !IsLearner(survivors[0])));
        world.Genesis = world.Genesis with
        {
            Recovery = new Recovery(world.Genesis.Filter, survivors[1].Head + 16,
                [.. survivors.Select(node => node.Identity.PublicKey)]),
        };
        foreach (var node in survivors)
            Restore(node, node.Journal.Backup(), node == survivors[0] ? Learner : StateVerdict.Intact);
        AssertFinalityResumes(world);
    }

    [Fact]
    public void The_only_founder_on_an_empty_disk_takes_the_longer_chain_of_its_peer()
    {
        using var world = new ChainWorld(2);
        var (founder, peer) = (world.Nodes[0], world.Nodes[1]);
        world.Genesis = world.Genesis with { MemberKeys = [founder.Identity.PublicKey] };
        world.Start();
        world.Run(30.5);
        Restore(founder, new WatchedJournal(), Learner with { Check = StateCheck.Pending });
        world.Partition([0], [1]);
        world.Run(20);
        peer.Lie = truth => truth is FramesReply ? new FramesReply([]) : truth;
        world.Heal();
        RollbackStatus.Of(founder.System!).Publish(Learner);
        world.Run(2 * FinalityLearner.PatiencePolls);
        Assert.Equal(0UL, founder.Head);
        peer.Lie = null;
        AssertFinalityResumes(world);
    }

    [Fact]
    public void An_unconfirmed_minority_makes_frames_and_casts_no_vote()
    {
        using var world = new ChainWorld(5);
        foreach (var node in world.Nodes.Take(2))
            node.Start(new StateVerdict(StateCheck.Local));
        Assert.True(world.Run(90, () => world.Nodes[0].Head > 18));
        Assert.Empty(world.Votes);
    }

    [Fact]
    public void A_learner_that_is_no_voter_needs_only_one_member()
    {
        using var world = new ChainWorld(4);
        world.Genesis = world.Genesis with
        {
            MemberKeys = [.. world.Nodes.Take(3).Select(node => node.Identity.PublicKey).Order()],
        };
        world.Start(0, 1);
        world.Run(10);
        world.Nodes[3].Start(Learner);
        Assert.True(world.Run(5, () => !IsLearner(world.Nodes[3])));
    }

    [Fact]
    public void A_snapshot_keeps_the_floor()
    {
        var bytes = Canonical.ToArray(new FinalitySnapshot([new VoteFloor(8, 30)]));
        Assert.True(Canonical.TryRead<FinalitySnapshot>(bytes, out var read));
        Assert.Equal(new VoteFloor(8, 30), Assert.Single(read.Stored));
    }

    static ChainWorld Started(int members, int seconds)
    {
        var world = new ChainWorld(members);
        world.Start();
        world.Run(seconds);
        return world;
    }

    static void Restore(ChainNode node, WatchedJournal backup, StateVerdict? verdict = null)
    {
        if (node.IsRunning)
            node.Kill();
        (node.Journal, node.Recovered) = (backup, new RecoveredActors());
        node.Start(verdict ?? Learner);
    }

    static bool IsLearner(ChainNode node) => RollbackStatus.Of(node.System!).Verdict.IsLearner(StateParts.Finality);

    static int SignedBy(ChainWorld world, ChainNode node)
        => world.Published.Keys.Count(key => key.Prover == node.Identity.Address)
            + world.Votes.Where(vote => vote.Voter == node.Identity.Address).DistinctBy(vote => vote.Target).Count();

    static void AssertFinalityResumes(ChainWorld world)
    {
        var head = world.Running.Max(node => node.Head);
        bool IsFinal() => world.Running.All(node => !IsLearner(node) && node.Status().Finality?.Final.Number > head);
        for (var second = 0; second < 120 && !IsFinal(); second++)
            world.Run(1);
        Assert.True(IsFinal(), string.Join("; ", world.Running.Select(node => node.Status().Reason)));
        Assert.All(world.Published.Values, frames => Assert.Single(frames));
        Assert.DoesNotContain(world.Votes, vote => world.Votes.Exists(vote.Contradicts));
    }
}
