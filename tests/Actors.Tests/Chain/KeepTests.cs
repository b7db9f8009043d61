using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>A node keeps as much of its past as it is told to, and what is kept is whole.</summary>
public class KeepTests
{
    const int ReelFrames = 16;
    const int SnapshotFrames = 8;

    static readonly KeepRule Frames = new(Frames: 40);

    static ChainWorld World(int members, KeepRule keep)
        => new(members) { ReelFrames = ReelFrames, SnapshotFrames = SnapshotFrames, Keep = keep };

    static ulong FirstOf(ChainNode node) => node.Ask<ChainFrameMissing>(new GetFrame(1)).KeptFrom!.Value;

    /// <summary>All frames that the node says to have can be read. Old ones may go meanwhile.</summary>
    static void AssertWhole(ChainNode node)
    {
        Assert.Equal(0UL, node.Ask<ChainFrame>(new GetFrame(0)).Header.Number);
        var parent = default(Bytes32);
        for (var number = FirstOf(node); number <= node.Head; number++)
        {
            if (node.Ask<object>(new GetFrame(number)) is not ChainFrame frame)
            {
                Assert.InRange(FirstOf(node), number + 1, node.Head);
                parent = default;
                continue;
            }
            Assert.Equal((number, parent.IsZero ? frame.Header.ParentSelector : parent),
                (frame.Header.Number, frame.Header.ParentSelector));
            parent = frame.Selector;
        }
    }

    [Fact]
    public void What_is_older_than_the_rule_says_goes_from_all_streams()
    {
        using var world = World(2, Frames);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(400, () => node.Head >= 200));
        // A part goes when the others have enough without it.
        Assert.InRange(node.Head - FirstOf(node), 40UL, 40UL + 2 * SnapshotFrames);
        AssertWhole(node);
        // Some of them are in the reel, some are read from the journal, some are gone.
        var middle = (node.Head + FirstOf(node)) / 2;
        Assert.Equal([middle, middle - 1, middle - 2],
            node.Ask<ChainFrames>(new ListFrames(middle + 1, 3)).Items.Select(frame => frame.Header.Number));
        Assert.Equal(FirstOf(node), node.Ask<ChainFrames>(new ListFrames(5, 3)).KeptFrom);
        Assert.All(["chain/", "master/", "branch/", "ledger/", "scores/"],
            id => Assert.True(node.Journal.Stream(id).First > 1, id));
        Assert.InRange(node.Journal.Stream("chain/").Events, 40, 3 * (40 + 4 * SnapshotFrames));
        Assert.InRange(node.Journal.Stream("master/").Events, 40, 2 * (40 + 4 * SnapshotFrames));
        Assert.InRange(node.Journal.Stream("ledger/").Events, 64, 2 * 64 + 1);
    }

    [Fact]
    public void A_trimmed_node_starts_again_with_the_same_head_and_earnings()
    {
        using var world = World(3, Frames);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(400, () => node.Head >= 150));
        world.Run(0.1);
        var (head, earnings) = (node.Status().HeadSelector, node.Earnings(10));
        foreach (var one in world.Nodes)
            one.Kill();
        world.Start(0);
        world.Run(1);
        Assert.Equal(head, node.Status().HeadSelector);
        Assert.Equivalent(earnings, node.Earnings(10));
        world.Start(1, 2);
        world.Run(10);
        ChainNetworkTests.AssertLedgersAgree(world);
        AssertWhole(node);
    }

    [Fact]
    public void A_node_that_is_killed_between_two_deletions_keeps_whole_what_it_says_it_has()
    {
        using var world = World(2, Frames);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(400, () => node.Head >= 80));
        for (var deletions = 0; deletions < 12; deletions++)
        {
            node.Journal.DeletionsLeft = deletions;
            world.Run(20, () => node.Journal.DeletionsLeft == 0);
            world.Run(deletions * 0.07);
            node.Kill();
            node.Journal.DeletionsLeft = int.MaxValue;
            world.Start(0);
            world.Run(3);
            AssertWhole(node);
        }
        world.Run(10);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.All(world.Published, made => Assert.Single(made.Value));
    }

    [Fact]
    public void Who_was_away_goes_on_with_a_peer_that_has_what_others_have_not()
    {
        using var world = World(4, Frames);
        world.Nodes[1].Keep = world.Nodes[3].Keep = KeepRule.All;
        world.Start();
        Assert.True(world.Run(60, () => world.Nodes[3].Head >= 5));
        world.Nodes[3].Kill();
        Assert.True(world.Run(400, () => world.Nodes[0].Head >= 150));
        world.Start(3);
        Assert.True(world.Run(60, () => world.Nodes[3].Status().HeadSelector == world.Nodes[0].Status().HeadSelector),
            world.Nodes[3].Status().ToString());
        Assert.Equal(2UL, world.Nodes[3].Ask<ChainFrame>(new GetFrame(2)).Header.Number);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void Of_bytes_and_of_time_as_much_is_kept_as_the_rule_says()
    {
        using var world = World(2, KeepRule.All);
        world.Nodes[0].Keep = new KeepRule(Bytes: 150_000);
        world.Nodes[1].Keep = new KeepRule(Age: TimeSpan.FromSeconds(60));
        world.Start();
        Assert.True(world.Run(400, () => world.Nodes[0].Head >= 200));
        // Of 2,300 bytes each.
        Assert.InRange(world.Nodes[0].Head - FirstOf(world.Nodes[0]), 65UL - 2 * SnapshotFrames, 65UL + SnapshotFrames);
        var first = world.Nodes[1].Ask<ChainFrame>(new GetFrame(FirstOf(world.Nodes[1]))).Header.TimestampMs;
        Assert.InRange(world.Nodes[1].Status().Head!.TimestampMs - first, 60_000, 60_000 + 3_000 * SnapshotFrames);
    }

    [Fact]
    public void A_journal_of_the_first_release_opens_whole_and_is_trimmed_then()
    {
        using var world = World(3, KeepRule.All);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(400, () => node.Head >= 150));
        world.Run(0.1);
        var (head, earnings) = (node.Status().HeadSelector, node.Earnings(10));
        foreach (var one in world.Nodes)
        {
            one.Kill();
            one.Journal = FirstRelease.Rewrite(one.Journal, one.Snapshots, world.Genesis.ShortFilter);
            one.Recovered = new RecoveredActors();
        }
        world.Start(0);
        world.Run(1);
        Assert.Equal(head, node.Status().HeadSelector);
        Assert.Equivalent(earnings, node.Earnings(10));
        for (var number = 0UL; number <= node.Head; number++)
            Assert.Equal(number, node.Ask<ChainFrame>(new GetFrame(number)).Header.Number);
        node.Kill();
        node.Keep = Frames;
        world.Start();
        Assert.True(world.Run(200, () => node.Journal.Stream("chain/").First > 100));
        AssertWhole(node);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void A_journal_of_years_is_trimmed_in_small_steps()
    {
        using var world = World(2, KeepRule.All);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(400, () => node.Head >= 200));
        node.Kill();
        node.Keep = Frames;
        world.Start(0);
        world.Run(3);
        Assert.Equal(1, node.Journal.Stream("branch/").First);
        Assert.True(world.Run(60, () => node.Journal.Stream("branch/").First > 10));
        Assert.True(world.Run(60, () => node.Head - FirstOf(node) < 40 + 2 * SnapshotFrames));
        AssertWhole(node);
    }
}
