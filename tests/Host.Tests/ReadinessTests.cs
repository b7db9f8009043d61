using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests;

public sealed class ReadinessTests
{
    [Theory]
    [InlineData(100, 5, 1)]
    [InlineData(100, 6, 0)]
    [InlineData(1000, 50, 1)]
    [InlineData(1000, 51, 0)]
    public async Task A_disk_with_5_percent_free_is_too_full(long total, long free, int reasons)
    {
        await using var node = new FakeNode();
        await Until(() => node.Feed.AreShardsRead);
        var readiness = new Readiness(node.Feed, Of([]), "self", () => (free, total));
        Assert.Equal(reasons, readiness.Reasons().Count);
    }

    [Fact]
    public async Task A_majority_of_the_members_must_be_here()
    {
        await using var node = new FakeNode();
        await Until(() => node.Feed.AreShardsRead);
        var self = node.Identity.PeerId.ToString();
        var alone = new Readiness(node.Feed, Of([node.Identity.PublicKey]), self, () => (1, 1));
        Assert.Empty(alone.Reasons());
        // The fake node is connected with the peers of two of these keys.
        var four = new Readiness(
            node.Feed, Of([node.Identity.PublicKey, .. new[] { 2, 3, 4 }.Select(FakeNode.Hash)]), self, () => (1, 1));
        await Until(() => node.Feed.Peers.Count == 2);
        Assert.Empty(four.Reasons());
    }

    [Fact]
    public async Task A_node_that_has_heard_neither_shards_nor_members_says_both_and_counts_itself()
    {
        await using var node = new FakeNode();
        var four = new Readiness(new(), Of([node.Identity.PublicKey, .. new[] { 2, 3, 4 }.Select(FakeNode.Hash)]),
            node.Identity.PeerId.ToString(), () => (1, 1));
        Assert.Equal(["the shards are starting", "no quorum: 1 of 4 members are here, 3 are needed"], four.Reasons());
    }

    [Fact]
    public void A_member_that_cannot_be_heard_is_not_here()
        => Assert.Equal(1, Readiness.HeardOf(
            [new PeerView { Id = "a" }, new PeerView { Id = "b", SilentSeconds = 12 }, new PeerView { Id = "c" }],
            ["a", "b"]));

    [Fact]
    public void The_disk_of_a_folder_is_read() => Assert.True(Readiness.DiskOf(Path.GetTempPath())().Total > 0);

    static Genesis Of(IReadOnlyList<Bytes32> members)
        => new(ConsensusProfile.Devnet, FakeNode.Hash(1), 0, new byte[] { 1 }, FakeNode.Hash(2), 2, members);

    static async Task Until(Func<bool> holds)
    {
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var limit = new CancellationTokenSource(Hang.Limit);
        while (!holds())
            await tick.WaitForNextTickAsync(limit.Token);
    }
}
