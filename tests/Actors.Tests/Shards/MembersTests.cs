using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Four nodes; who holds the shards is said by the chain, which here is the test.</summary>
public sealed class MembersTests
{
    [Fact]
    public async Task A_member_is_reported_as_a_holder_only_when_it_can_serve_everything_alone()
    {
        await using var cluster = new TestCluster(3);
        using var patience = new CancellationTokenSource(Hang.Limit);
        var check = new CheckReplication(new object());
        async Task<IReadOnlyList<Bytes32>> HoldersAsync(int least)
        {
            for (; ; patience.Token.ThrowIfCancellationRequested())
            {
                var progress = await cluster[0].AskShardsAsync<ReplicationProgress>(check);
                if (progress.Holders.Count >= least)
                    return progress.Holders;
            }
        }

        await cluster[2].StopAsync();
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        for (var i = 0; i < 20; i++)
            await cluster[0].UploadAsync("docs", $"{i}", [(byte)i]);
        Assert.Equal(cluster.Members.Take(2), await HoldersAsync(2));
        cluster[2].Start();
        await HoldersAsync(3);
        await cluster[0].StopAsync();
        await cluster[1].StopAsync();
        cluster[2].Shards.Tell(new SetMembers([cluster.Members[2]]), ActorRefs.NoSender);
        for (var i = 0; i < 20; i++)
            Assert.Equal([(byte)i], await cluster[2].ReadAsync("docs", $"{i}"));
    }

    [Fact]
    public async Task Who_joins_copies_all_first_and_who_leaves_left_nothing_behind()
    {
        await using var cluster = new TestCluster(4);
        IReadOnlyList<Bytes32> Keys(params int[] nodes) => [.. nodes.Select(node => cluster.Members[node])];
        void Say(IReadOnlyList<Bytes32> members, IReadOnlyList<Bytes32> guests, IReadOnlyList<Bytes32> former)
        {
            for (var node = 0; node < 4; node++)
                cluster[node].Shards.Tell(new SetMembers(members, guests, former), ActorRefs.NoSender);
        }

        Say(Keys(0, 1, 2), [], []);
        await cluster[0].AskAsync<BucketCreated>(new CreateBucket("docs"));
        await cluster[0].UploadAsync("docs", "first", new byte[3 * FilesLimits.BlockBytes]);
        var refused = await cluster[3].AskAsync<FilesFailed>(new CreateBucket("mine"));
        Assert.Contains("quil shard join", refused.Message, StringComparison.Ordinal);

        // It joins: the others hear its questions, and do not count on it yet.
        Say(Keys(0, 1, 2), Keys(3), []);
        Assert.IsType<ShardsSynced>(await cluster[3].AskShardsAsync<object>(new SyncShards()));
        Say(Keys(0, 1, 2, 3), [], []);
        await cluster[3].UploadAsync("docs", "second", [2]);
        await cluster[2].AskShardsAsync<ShardsSynced>(new SyncShards());

        // The first one leaves for good; what it wrote is read without it, also by who comes later.
        Say(Keys(1, 2, 3), [], Keys(0));
        await cluster[0].StopAsync();
        await cluster[1].StopAsync();
        cluster[1].LoseDisk();
        cluster[1].Start();
        cluster[1].Shards.Tell(new SetMembers(Keys(1, 2, 3), [], Keys(0)), ActorRefs.NoSender);
        Assert.Equal(new byte[3 * FilesLimits.BlockBytes], await cluster[1].ReadAsync("docs", "first"));
        Assert.Equal([2], await cluster[1].ReadAsync("docs", "second"));
        await cluster[1].UploadAsync("docs", "third", [3]);
        Assert.Equal([3], await cluster[3].ReadAsync("docs", "third"));
    }
}
