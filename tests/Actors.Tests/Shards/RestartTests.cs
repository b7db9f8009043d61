using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit;
using QuilActors.Tests.Shared;

namespace QuilActors.Actors.Tests.Shards;

public sealed class RestartTests
{
    [Fact]
    public async Task A_shard_that_is_killed_comes_back_from_its_journal_and_goes_on()
    {
        await using var cluster = new TestCluster(3);
        var node = cluster[0];
        await node.AskAsync<BucketCreated>(new CreateBucket("docs"));
        await node.UploadAsync("docs", "before", new byte[3 * FilesLimits.BlockBytes]);
        for (var shard = 0; shard < 4; shard++)
        {
            var child = await node.System.ActorSelection($"/user/shards/{shard}").ResolveOne(TimeSpan.FromSeconds(30));
            var gone = child.GracefulStop(TimeSpan.FromSeconds(30));
            Assert.True(await gone);
        }
        await node.UploadAsync("docs", "after", [1, 2, 3]);
        Assert.Equal(new byte[3 * FilesLimits.BlockBytes], await node.ReadAsync("docs", "before"));
        Assert.Equal([1, 2, 3], await cluster[1].ReadAsync("docs", "after"));
        var atoms = await node.AskShardsAsync<AtomList>(
            new ListAtoms(null, Protocols.Hypergraph.Schemas.Vocabulary.File, 10));
        Assert.Equal(2, atoms.Items.Count);
    }

    [Fact]
    public async Task Readers_do_not_wait_for_a_shard_that_ends_while_it_catches_up()
    {
        var own = new OpSigner(Enumerable.Repeat((byte)1, 32).ToArray());
        var other = new OpSigner(Enumerable.Repeat((byte)2, 32).ToArray());
        var journal = new MemoryJournal();
        using var system = NodeSystem.Create("node", new EventStoresSetup(journal, new MemorySnapshots()));
        ShardCodecs.Register(system);
        var isAsked = new TaskCompletionSource();
        var shards = system.ActorOf(ShardManager.Props(new ShardSettings
        {
            Signer = own,
            Blobs = new MemoryBlobs(),
            Leases = new MemoryPlacement(journal.SetLease),
            Net = system.ActorOf(NodeProps.Of(() => new Boaster(own.PublicKey, other.PublicKey, isAsked))),
            Members = [own.PublicKey, other.PublicKey],
            SyncDeadline = TimeSpan.FromHours(1),
        }), "shards");
        var synced = shards.Ask<object>(new SyncShards(), Hang.Limit);
        await isAsked.Task.WaitAsync(Hang.Limit);
        system.ActorSelection("/user/shards/0").Tell(PoisonPill.Instance);
        Assert.IsType<ShardsSynced>(await synced);
    }

    /// <summary>A replica that says to have a batch until it is asked for it.</summary>
    sealed class Boaster : ReceiveActor
    {
        public Boaster(Bytes32 asker, Bytes32 author, TaskCompletionSource isAsked) => Receive<SendRequest>(message =>
        {
            Assert.True(HgRequest.TryRead(message.Payload, out var request));
            if (request is GetReplicaState)
            {
                var first = isAsked.Task.IsCompleted ? LogTips.Empty : new LogTips([new LogEnd(author, 1, author)]);
                Sender.Tell(new ResponseReceived(message.To, new ReplicaState(QuorumView.Of([asker, author]),
                    IsTrusted: true, IsCurrent: true, [first, .. Enumerable.Repeat(LogTips.Empty, 3)]).Encode()));
            }
            else if (request is GetBatches)
                isAsked.TrySetResult();
        });
    }
}
