using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

public sealed class WriteGroupTests
{
    static readonly Instant Now = Instant.FromUnixMilliseconds(1_000_000);

    readonly ShardReplica _replica = new(new ShardName(Vocabulary.App, 0), new OsSchema(), static _ => false);
    readonly WriteGroup _group;

    public WriteGroupTests() => _group = new WriteGroup(new ShardSettings
    {
        Signer = new OpSigner(new byte[32]),
        Blobs = new MemoryBlobs(),
        Leases = new MemoryPlacement((_, _) => { }),
        Net = ActorRefs.Nobody,
        Members = [],
        ShardBits = 0,
    }, _replica);

    [Fact]
    public void Writes_that_wait_become_one_batch_in_their_order()
    {
        Assert.Null(_group.TryTake(Now));
        for (var i = 0; i < 10; i++)
            _group.Add(Write(i), ActorRefs.Nobody, Now + TimeSpan.FromMilliseconds(i));
        Assert.Equal(Now + WriteGroup.WaitMax, _group.Deadline);
        var (batch, senders) = _group.TryTake(Now)!.Value;
        Assert.Equal(Enumerable.Range(0, 10).Select(Key), batch.Ops.Select(op => op.Key));
        Assert.Equal(10, senders.Count);
        Assert.Equal(10, batch.Blobs.Count);
        Assert.Equal(OpRefusal.None,
            StaticChecks.Check(batch, new ShardPlacement(Vocabulary.App, 0), new OsSchema()));
        Assert.Equal((0, null), (_group.Count, _group.Deadline));
    }

    [Fact]
    public void A_batch_names_no_more_blobs_than_a_replica_gets_at_once()
    {
        for (var i = 0; i < 2 * BatchPage.BlobsMax + 1; i++)
            _group.Add(Write(i), ActorRefs.Nobody, Now);
        foreach (var count in (int[])[BatchPage.BlobsMax, BatchPage.BlobsMax, 1])
        {
            var batch = _group.TryTake(Now)!.Value.Batch;
            Assert.Equal(count, batch.Blobs.Count);
            _replica.Apply(batch);
        }
    }

    [Fact]
    public void A_write_that_no_replica_would_take_spoils_no_other()
    {
        _group.Add(Write(1), ActorRefs.Nobody, Now);
        var large = AtomContent.ChosenVertex(
            Vocabulary.App, Bytes32.Zero, 0, "t:v", new byte[HypergraphLimits.BodyBytesMax + 1]);
        _group.Add(new WriteOps(0, [new AddAtom(large)], []), ActorRefs.Nobody, Now);
        _group.Add(Write(2), ActorRefs.Nobody, Now);
        Assert.Equal([Key(1), Key(2)], _group.TryTake(Now)!.Value.Batch.Ops.Select(op => op.Key));
    }

    static AtomKey Key(int number) => AtomKey.Vertex(Vocabulary.App, Address(number));

    static WriteOps Write(int number)
    {
        var file = new FileBody("k", 7, "", "docs", 0, false, 1, new byte[ObjectKey.WrappedBytes],
            [new Attempt(1, 7)], [])
        { OnlyBlock = Address(number) };
        return new WriteOps(0, [new AddAtom(FileAtoms.File(Address(number), file))], [file.Blob!.Value]);
    }

    static Bytes32 Address(int number)
        => Vocabulary.FileAddress(new Bytes32([.. new byte[28], .. BitConverter.GetBytes(number)]));
}
