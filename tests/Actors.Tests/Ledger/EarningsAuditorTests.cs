using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Tests.Chain;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Ledger;

public sealed class EarningsAuditorTests
{
    static IReadOnlyList<FrameAccountView> Explain(
        ChainNode node, ulong? from = null, ulong? to = null, ulong? epoch = null)
        => [.. EarningsAuditor.Of(node.System!)!.ExplainAsync(new AccountQuery(from, to, epoch, RewardProfile.Others),
            address => address == node.Identity.Address ? "me" : "", []).ToBlockingEnumerable()];

    static UInt128 Sum<T>(IEnumerable<T> items, Func<T, UInt128> units)
        => items.Aggregate(UInt128.Zero, (sum, item) => sum + units(item));

    static void AssertAddsUp(IEnumerable<FrameAccountView> frames) => Assert.All(frames, frame =>
    {
        Assert.Equal(frame.EmissionUnits, frame.RuleUnits);
        Assert.Equal(frame.EmissionUnits, Sum(frame.Shares, share => share.Units));
        Assert.All(frame.Shares, share =>
        {
            Assert.Equal(share.Score, share.Storage + share.Index + share.Network + share.Leader);
            Assert.Equal(share.Units, share.FloorUnits + share.RemainderUnits);
            Assert.InRange(share.RemainderUnits, UInt128.Zero, UInt128.One);
        });
    });

    [Fact]
    public void Every_unit_of_every_frame_is_accounted_for()
    {
        using var world = new ChainWorld(5);
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 2));
        world.Nodes[0].Ask<RequestAccepted>(new SubmitRequest(world.ShardRequest(20, 1, 1, 60)));
        world.Nodes[1].ProvesStorage = false;
        world.Run(20);
        world.Partition([0, 1, 2], [3, 4]);
        world.Run(12);
        world.Heal();
        world.Run(30);
        foreach (var node in world.Nodes)
        {
            var (earnings, frames) = (node.Earnings(1_000), Explain(node, 1, ulong.MaxValue));
            AssertAddsUp(frames);
            Assert.Equal(frames.Select(frame => frame.Frame).Order(), frames.Select(frame => frame.Frame));
            var stays = frames.Where(frame => frame.State != "reverted").ToArray();
            Assert.Equal(earnings.TotalEmittedUnits, Sum(stays, frame => frame.EmissionUnits));
            Assert.Equal(earnings.MintedUnits,
                Sum(stays.Where(frame => frame.State == "confirmed"), frame => frame.EmissionUnits));
            var own = frames.SelectMany(frame => frame.Shares.Where(share => share.Name == "me")).ToArray();
            Assert.Equal(earnings.RevertedUnits,
                Sum(own.Where(share => share.State == "reverted"), share => share.Units));
        }
        var all = Explain(world.Nodes[4], 1, ulong.MaxValue);
        Assert.All(all.Where(frame => frame.State == "reverted"),
            frame => Assert.Contains("left the chain", frame.Reason, StringComparison.Ordinal));
        var lazy = world.Nodes[1].Identity.Address;
        Assert.Contains(all.SelectMany(frame => frame.Faults), fault => fault.Prover == lazy && !fault.IsRejected);
        Assert.Contains(all, frame => frame.Profiles.Single(profile => profile.Name == "v2.1").Paid is { Count: > 0 });
    }

    [Fact]
    public void A_range_an_epoch_and_the_newest_frames_can_be_asked_for()
    {
        using var world = new ChainWorld(2);
        world.Start();
        Assert.True(world.Run(120, () => world.Nodes[0].Head >= 70));
        var node = world.Nodes[0];
        var epoch = (ulong)world.Profile.MeshEpochFrames;
        Assert.Equal([5UL, 6, 7], Explain(node, 5, 7).Select(frame => frame.Frame));
        Assert.Equal(epoch, (ulong)Explain(node, epoch: 2).Count);
        Assert.Equal(2 * epoch, Explain(node, epoch: 2)[0].Frame);
        var newest = Explain(node);
        Assert.Equal((epoch, node.Head), ((ulong)newest.Count, newest[^1].Frame));
        Assert.Empty(Explain(node, 1_000, 2_000));
        var own = node.Wait(() => EarningsAuditor.Of(node.System!)!.HistoryAsync(
            node.Identity.Address, TimeSpan.FromSeconds(10)));
        Assert.InRange(own.Count, 5, 11);
        Assert.Equal(node.Earnings(own.Count).History.Select(entry => (entry.Frame, entry.Units, entry.ProofsAccepted)),
            own.Select(entry => (entry.Frame, entry.Units, (int)entry.ProofsAccepted)));
    }

    [Fact]
    public void What_was_claimed_is_told_apart_from_what_can_be()
    {
        var claimed = new Bytes32([.. Enumerable.Repeat((byte)1, 32)]);
        var waits = new Bytes32([.. Enumerable.Repeat((byte)2, 32)]);
        var final = new RewardsConfirmed(4, [new(claimed, 40), new(waits, 40)], [new(claimed, 30)]);
        var pages = new FrameAccountBuilder(3, 5, final);
        pages.Add(new RewardsConfirmed(2, [new(claimed, 20), new(waits, 20)], []));
        for (ulong frame = 3; frame <= 5; frame++)
            pages.Add(new EmissionComputed(frame, new Bytes32([.. Enumerable.Repeat((byte)frame, 32)]), 0,
                new(0, 0, 0, 20, 0, [new(claimed, 0, 0, 0, 0, 10), new(waits, 0, 0, 0, 0, 10)])));
        Assert.Equal(["claimed", "confirmed", "accrued"], pages.All().Select(page => page.StateOf(claimed)));
        Assert.Equal(["confirmed", "confirmed", "accrued"], pages.All().Select(page => page.StateOf(waits)));
    }
}
