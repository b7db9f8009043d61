using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Tests.Chain;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Ledger;

public sealed class RewardLedgerTests
{
    /// <summary>A snapshot as version 2 had it: without claims, of which there are none, and without the sum at the
    /// end.</summary>
    static byte[] AsSecond(byte[] snapshot)
    {
        var read = Canonical.TryRead<LedgerSnapshot>(snapshot, out var ledger);
        Assert.True(read);
        var end = snapshot.Length - 16;
        var reasons = end - ledger!.History.Sum(entry => 4 + entry.Reason.Length);
        return [.. snapshot[..(reasons - 4)], .. snapshot[reasons..end]];
    }

    static UInt128 Sum(IEnumerable<FrameRewardEntry> entries, Func<FrameRewardEntry, UInt128> units)
        => entries.Aggregate(UInt128.Zero, (sum, entry) => sum + units(entry));

    [Fact]
    public void What_final_frames_emitted_is_minted_and_what_a_reorg_took_is_reverted()
    {
        using var world = new ChainWorld(5);
        world.Start();
        world.Run(12);
        world.Partition([0, 1, 2], [3, 4]);
        world.Run(40);
        Assert.Equal(UInt128.Zero, world.Nodes[3].Earnings().RevertedUnits);
        world.Heal();
        world.Run(40);
        foreach (var node in world.Nodes)
        {
            var earnings = node.Earnings(1_000);
            var final = earnings.History.Where(entry => entry.State == FrameRewardEntry.Confirmed).ToArray();
            Assert.Equal(node.Status().Finality!.Final.Number, (ulong)final.Length);
            Assert.Equal(Sum(final, entry => entry.EmissionUnits), earnings.MintedUnits);
            var reverted = earnings.History.Where(entry => entry.State == FrameRewardEntry.Reverted).ToArray();
            var gone = earnings.History.Reverse().DistinctBy(entry => entry.Selector).Where(entry => entry.IsReverted);
            Assert.Equal(Sum(gone, entry => entry.Units), earnings.RevertedUnits);
            Assert.All(reverted, entry => Assert.Contains("left the chain", entry.Reason, StringComparison.Ordinal));
        }
        // Neither side had the votes: the one with the lighter branch lost.
        Assert.Single((int[][])[[0, 1, 2], [3, 4]], side => side.Any(i => world.Nodes[i].Earnings().RevertedUnits > 0));
    }

    /// <summary>With the snapshot of this version, and with one as the version before wrote it.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void What_was_reverted_outlives_a_restart_from_a_snapshot(bool isOld)
    {
        using var world = new ChainWorld(5);
        world.Start();
        world.Run(10);
        world.Partition([0, 1, 2], [3, 4]);
        world.Run(12);
        world.Heal();
        world.Run(10);
        var node = world.Nodes.First(node => node.Earnings().RevertedUnits > 0);
        var reverted = node.Earnings().RevertedUnits;
        var id = $"ledger/{world.Genesis.ShortFilter}";
        var taken = node.Wait(() => PersistentActors.Of(node.System!).TakeSnapshot(id, TimeSpan.FromSeconds(1)))!;
        Assert.True(node.Snapshots.Save(taken).AsTask().IsCompletedSuccessfully);
        node.Kill();
        if (isOld)
            node.Snapshots.Change(id, row => row with
            {
                Manifest = "qa.ledger.snapshot/2",
                Snapshot = AsSecond(row.Snapshot),
            });
        node.Start();
        world.Run(5);
        Assert.Equal(reverted, node.Earnings().RevertedUnits);
        ChainNetworkTests.AssertLedgersAgree(world);
    }
}
