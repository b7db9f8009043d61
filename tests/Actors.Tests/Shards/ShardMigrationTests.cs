using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>One shard is split in two. The test plays the region.</summary>
public sealed class ShardMigrationTests : VirtualTest
{
    static readonly OsSchema Rules = new();
    static readonly OpSigner Signer = new(new byte[32]);
    static readonly ShardPlacement From = new(Vocabulary.App, 0), To = new(Vocabulary.App, 1, 1);

    readonly ShardReplica _parent = new(new ShardName(Vocabulary.App, 0), Rules, static _ => false);
    readonly List<(uint Shard, AtomKey Key)> _carried = [];
    int _pages;

    [Fact]
    public void Writes_after_the_last_entry_reach_the_new_shards_although_a_fork_repair_replaced_their_batches()
    {
        Write(0, 1);
        var lastCuts = new Dictionary<uint, VersionVector> { [0] = _parent.Versions };
        var merged = Write(1, 40);
        _parent.Merge(_parent.PastAt(_parent.Versions), AtomMap.Empty());
        var later = Write(41, 1);

        var work = new ShardMigration(Sys.ActorOf(NodeProps.Of(() => new Region(this))), Rules, From, To, lastCuts);
        Assert.Equal(42, Await(() => work.CarryAsync()));
        Assert.InRange(_pages, 2, 40);
        Assert.All(merged.Concat(later), key => Assert.Contains((To.ShardOf(key.Id.Data), key), _carried));
        Assert.Equal(0, Await(() => work.CarryAsync()));
    }

    AtomKey[] Write(int first, int count)
    {
        AddAtom[] ops = [.. Enumerable.Range(first, count).Select(static i => new AddAtom(AtomContent.Addressed(
            AtomKind.Vertex, Vocabulary.App, "urn:test", Enumerable.Repeat((byte)i, 40_000).ToArray(), [], 0)))];
        _parent.Apply(_parent.Author(ops, [], Signer, default));
        return [.. ops.Select(static op => op.Key)];
    }

    sealed class Region : ReceiveActor
    {
        public Region(ShardMigrationTests test)
        {
            var (parent, teller) = (test._parent, new SnapshotSender(test._parent));
            Receive<ToShard>(message =>
            {
                switch (message.Question)
                {
                    case GetShardLogState:
                        Sender.Tell(new ShardLogState(parent.Versions, parent.Past, 0));
                        break;
                    case RemoteRequest { Request: GetSnapshotPage get }:
                        test._pages++;
                        Sender.Tell(new SendResponse(teller.Answer(Bytes32.Zero, get).Encode()));
                        break;
                    case RemoteRequest { Request: GetBatches get }:
                        var batches = parent.Batches(get.Author, get.From, int.MaxValue);
                        Sender.Tell(new SendResponse(new BatchesReply([.. batches.Select(one => one.Bytes)]).Encode()));
                        break;
                    case CarryOps carry:
                        test._carried.AddRange(carry.Page.Ops.Select(op => (message.Shard, op.Key)));
                        Sender.Tell(new MigrationAck());
                        break;
                }
            });
        }
    }
}
