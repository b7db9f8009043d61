using System.Globalization;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Tests.Chain;

public sealed class ChainSnapshotTests
{
    const string Parts = "qa.branch.part/2";
    const string Proposals = "qa.frame.proposed/2";

    static ChainWorld World(int members, int reelFrames = 16)
        => new(members) { ReelFrames = reelFrames, SnapshotFrames = 8 };

    /// <summary>Ends the node between two frames and starts it again.</summary>
    /// <returns>The first event that the new process read of the chain.</returns>
    static long Restart(ChainWorld world, int index)
    {
        var node = world.Nodes[index];
        world.Run(0.1);
        node.Kill();
        return Start(world, index);
    }

    static long Start(ChainWorld world, int index)
    {
        var node = world.Nodes[index];
        var recovered = node.Facts.OfType<ChainRecovered>().Count();
        node.Journal.Replayed.Clear();
        node.Start();
        Assert.True(world.Run(5, () => node.Facts.OfType<ChainRecovered>().Count() > recovered));
        return node.Journal.Replayed[node.ChainId].Min;
    }

    [Fact]
    public void A_node_that_ran_long_reads_only_what_came_behind_its_snapshot()
    {
        using var world = World(2);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(120, () => node.Changes.Count >= 70));
        var first = Restart(world, 0);
        var snapshots = node.Snapshots.NumbersOf(node.ChainId);
        Assert.Equal((2, snapshots[^1] + 1), (snapshots.Length, first));
        // Its frame is up to a reel and a snapshot behind the head, at two events for an own frame.
        Assert.InRange(node.Journal.Replayed[node.ChainId].Count, 1, 2 * (16 + 8));
        // The first and the last part of the index.
        Assert.Equal(2, node.Journal.Replayed[$"branch/{world.Genesis.ShortFilter}"].Count);
        Assert.Contains(node.ChainId, node.Recovered.Same);
        // Ledger and scores have one of every 64 events.
        Assert.All(["ledger", "scores"], name => Assert.Equal(65,
            node.Journal.Replayed[$"{name}/{world.Genesis.ShortFilter}"].Min));
        world.Run(20);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.True(Restart(world, 0) > first);
        Assert.Equal(2, node.Snapshots.NumbersOf(node.ChainId).Length);
    }

    [Fact]
    public void The_clock_holds_and_reads_only_the_pulses_that_a_frame_may_still_need()
    {
        using var world = World(2);
        world.Start();
        var node = world.Nodes[0];
        var clock = $"master/{world.Genesis.ShortFilter}";
        Assert.True(world.Run(120, () => node.Changes.Count >= 70));
        var held = node.Wait(() => Inspector.Of(node.System!).Details(
            "/user/consensus/master-clock", TimeSpan.FromSeconds(1)))!.State.Single(one => one.Name == "held").Value;
        Restart(world, 0);
        Assert.Equal((2, node.Snapshots.NumbersOf(clock)[^1] + 1),
            (node.Snapshots.NumbersOf(clock).Length, node.Journal.Replayed[clock].Min));
        // As many as frames in the reel, and those until the next snapshot.
        Assert.InRange(int.Parse(held, CultureInfo.InvariantCulture), 16, 16 + 2 * 8 + 4);
        Assert.InRange(node.Journal.Replayed[clock].Count, 16, 16 + 2 * 8 + 4);
        Assert.Contains(clock, node.Recovered.Same);
        world.Run(10);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void A_chain_that_stood_still_while_its_clock_went_on_goes_on_behind_a_restart_too()
    {
        using var world = World(2);
        world.Start();
        Assert.True(world.Run(120, () => world.Nodes[0].Changes.Count >= 50));
        world.Partition([0], [1]);
        world.Run(2);
        var (head, pulse) = (world.Nodes[0].Status().Head!.Number, world.Nodes[0].Status().MasterNumber);
        world.Run(60);
        Restart(world, 0);
        Assert.Equal(head, world.Nodes[0].Status().Head!.Number);
        Assert.True(world.Nodes[0].Status().MasterNumber > pulse + 25);
        world.Heal();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= head + 5));
        Restart(world, 0);
        world.Run(10);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.Contains(world.Nodes[0].ChainId, world.Nodes[0].Recovered.Same);
    }

    [Fact]
    public void Behind_a_snapshot_branches_may_still_fork()
    {
        using var world = World(4, reelFrames: 40);
        world.Start();
        Assert.True(world.Run(120, () => world.Nodes.All(node => node.Changes.Count >= 60)));
        world.Partition([0, 1], [2, 3]);
        world.Run(15);
        Assert.True(Restart(world, 0) > 1);
        Assert.True(Restart(world, 2) > 1);
        Assert.NotEqual(world.Nodes[0].Status().HeadSelector, world.Nodes[2].Status().HeadSelector);
        world.Heal();
        world.Run(8);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.Contains([0, 2], i => world.Nodes[i].Changes.Any(change => change.Undone.Count > 5));
        // What was undone is in the journal behind the snapshot, or before a newer one.
        world.Run(60);
        Assert.All([0, 1, 2, 3], i => Assert.True(Restart(world, i) > 1));
        Assert.All(world.Nodes, node => Assert.Contains(node.ChainId, node.Recovered.Same));
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void Nodes_that_began_with_snapshots_give_all_frames_to_one_without_any()
    {
        using var world = World(3);
        world.Start(0, 1);
        Assert.True(world.Run(120, () => world.Nodes[0].Changes.Count >= 70));
        Assert.True(Restart(world, 0) > 1);
        Assert.True(Restart(world, 1) > 1);
        var before = world.Nodes[0].Head;
        world.Start(2);
        Assert.True(world.Run(30, () => world.Nodes[2].Head >= before), world.Nodes[2].Status().ToString());
        world.Run(5);
        ChainNetworkTests.AssertLedgersAgree(world);
        var parent = Bytes32.Zero;
        foreach (var number in Enumerable.Range(0, (int)before).Select(i => (ulong)i))
        {
            var frames = world.Nodes.Select(node => node.Ask<ChainFrame>(new GetFrame(number))).ToArray();
            Assert.All(frames, frame => Assert.Equal((number, frames[0].Selector, parent),
                (frame.Header.Number, frame.Selector, frame.Header.ParentSelector)));
            parent = frames[0].Selector;
        }
    }

    /// <summary>Crashes before the old part of the index is stored, between it and the snapshot, and behind both.
    /// </summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_crash_while_a_snapshot_is_made_costs_nothing_but_time(bool withoutPart, bool withoutSnapshot)
    {
        using var world = World(3);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(120, () => node.Changes.Count >= 40));
        var (parts, snapshot) = (node.Journal.Stored[Parts], node.Snapshots.NumbersOf(node.ChainId)[^1]);
        node.Journal.Broken = withoutPart ? "branch/" : null;
        node.Snapshots.IsBroken = withoutSnapshot;
        Assert.True(world.Run(30, () => withoutPart ? node.Facts.OfType<ChainStopped>().Any()
            : withoutSnapshot ? node.Journal.Stored[Parts] > parts
            : node.Snapshots.NumbersOf(node.ChainId)[^1] > snapshot));
        node.Kill();
        (node.Journal.Broken, node.Snapshots.IsBroken) = (null, false);
        Assert.Equal(withoutPart ? parts : parts + 1, node.Journal.Stored[Parts]);
        Assert.Equal(withoutPart || withoutSnapshot, node.Snapshots.NumbersOf(node.ChainId)[^1] == snapshot);
        var newest = node.Snapshots.NumbersOf(node.ChainId)[^1];
        Assert.Equal(newest + 1, Start(world, 0));
        // What the crash left out is there before the next frame.
        world.Run(0.1);
        Assert.Equal(parts + 1, node.Journal.Stored[Parts]);
        Assert.True(node.Snapshots.NumbersOf(node.ChainId)[^1] > snapshot);
        world.Run(30);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.All(world.Published, made => Assert.Single(made.Value));
    }

    [Fact]
    public void A_node_that_crashes_with_each_frame_it_makes_makes_one_on_a_parent()
    {
        using var world = new ChainWorld(3) { ReelFrames = 3, SnapshotFrames = 2 };
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(30, () => node.Changes.Count >= 10));
        for (var crash = 0; crash < 12; crash++)
        {
            var before = node.Journal.Stored.GetValueOrDefault(Proposals);
            Assert.True(world.Run(30, () => node.Journal.Stored.GetValueOrDefault(Proposals) > before));
            node.Kill();
            Assert.True(Start(world, 0) > 1);
            world.Run(1);
        }
        world.Run(5);
        ChainNetworkTests.AssertLedgersAgree(world);
        Assert.All(world.Published, made => Assert.Single(made.Value));
        Assert.True(world.Published.Keys.Count(made => made.Prover == node.Identity.Address) > 8);
    }

    [Fact]
    public void From_a_damaged_snapshot_a_node_falls_back_and_makes_it_anew()
    {
        using var world = World(2);
        world.Start();
        var node = world.Nodes[0];
        Assert.True(world.Run(120, () => node.Changes.Count >= 50));
        world.Run(0.1);
        node.Kill();
        var snapshots = node.Snapshots.NumbersOf(node.ChainId);
        node.Snapshots.Damage(node.ChainId, snapshots[1]);
        Assert.Equal(snapshots[0] + 1, Start(world, 0));
        Assert.Contains(node.ChainId, node.Recovered.Same);
        world.Run(0.1);
        node.Kill();
        Assert.Equal(snapshots, node.Snapshots.NumbersOf(node.ChainId));
        Assert.Equal(snapshots[1] + 1, Start(world, 0));
        world.Run(0.1);
        node.Kill();
        snapshots = node.Snapshots.NumbersOf(node.ChainId);
        Assert.All(snapshots, number => node.Snapshots.Damage(node.ChainId, number));
        Assert.Equal(1, Start(world, 0));
        world.Run(10);
        ChainNetworkTests.AssertLedgersAgree(world);
    }

    [Fact]
    public void The_snapshot_of_a_chain_can_be_taken_and_looked_at_from_outside()
    {
        using var world = World(1);
        world.Start();
        var node = world.Nodes[0];
        var actors = PersistentActors.Of(node.System!);
        Assert.True(world.Run(20, () => node.Changes.Count >= 3));
        Task<SnapshotRow?> Take() => actors.TakeSnapshot(node.ChainId, TimeSpan.FromSeconds(1));
        Assert.Contains("16 frames behind", Assert.Throws<NotSupportedException>(() => node.Wait(Take)).Message,
            StringComparison.Ordinal);
        Assert.True(world.Run(120, () => node.Changes.Count >= 50));
        world.Run(0.1);
        var stored = node.Snapshots.Newest(node.ChainId);
        var taken = node.Wait(Take)!;
        Assert.Equal(stored.SequenceNumber, taken.SequenceNumber);
        Assert.Equal(stored.Snapshot, taken.Snapshot);
        var path = actors.Paths()[node.ChainId];
        var own = node.Wait(() => Inspector.Of(node.System!).Details(path, TimeSpan.FromSeconds(1)))!;
        var rebuilt = node.Rebuild(node.ChainId, long.MaxValue);
        Assert.Equal(stored.SequenceNumber, rebuilt.Snapshot);
        Assert.Equal(own.State, rebuilt.State);
    }
}
