using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

public sealed class CatchUpLimitTests
{
    readonly ShardReplica _replica = new(new ShardName(Vocabulary.App, 0), new OsSchema(), static _ => false);

    [Fact]
    public void Each_later_page_of_a_snapshot_can_be_asked_for_again()
    {
        Write(Enumerable.Range(0, 2500).Select(static number => new AddAtom(AtomContent.ChosenVertex(
            Vocabulary.App, Address(number), 0, "t:v", new byte[1000]))));
        var (sender, pages) = (new SnapshotSender(_replica), 0);
        for (var from = 0u; from < 2500; pages++)
        {
            sender.Answer(default, new GetSnapshotPage(0, _replica.Versions, from));
            var reply = Assert.IsType<SnapshotPageReply>(
                sender.Answer(default, new GetSnapshotPage(0, _replica.Versions, from)));
            Assert.True(ShardSnapshot.TryRead(reply.Page, out var page));
            from += (uint)page!.Ops.Count;
        }
        Assert.InRange(pages, 3, 4);
    }

    [Fact]
    public void An_idle_shard_purges_its_tombstones_in_short_passes()
    {
        Write(Enumerable.Range(0, ShardReplica.IdlePurgeMax + 5)
            .Select(static number => new RemoveAtom(AtomKey.Vertex(Vocabulary.App, Address(number)), 0)));
        _replica.Fold(_replica.Versions);
        foreach (var left in (int[])[5, 0])
        {
            _replica.Forget(_replica.Versions);
            Assert.Equal(left, _replica.State.Atoms.Count);
        }
    }

    [Fact]
    public void A_busy_shard_spreads_a_pass_over_frames_and_spares_an_atom_that_changes_meanwhile()
    {
        var addresses = Enumerable.Range(0, 2 * ShardReplica.IdlePurgeMax + 5).Select(Address).ToList();
        Write(addresses.Select(static address => new RemoveAtom(AtomKey.Vertex(Vocabulary.App, address), 0)));
        _replica.Fold(_replica.Versions);
        Write([Vertex(Address(-1))]);
        _replica.Forget(_replica.Past);
        Assert.Equal(ShardReplica.IdlePurgeMax + 6, _replica.State.Atoms.Count);

        var restored = Vertex(
            addresses.Find(address => _replica.State.Find(AtomKey.Vertex(Vocabulary.App, address)) is not null));
        Write([restored]);
        foreach (var left in (int[])[6, 2])
        {
            _replica.Forget(_replica.Past);
            Assert.Equal(left, _replica.State.Atoms.Count);
        }
        Assert.True(_replica.State.IsAlive(restored.Key));

        static AddAtom Vertex(Bytes32 address)
            => new(AtomContent.ChosenVertex(Vocabulary.App, address, 1, "t:v", default));
    }

    [Fact]
    public void A_restart_during_a_mass_deletion_releases_each_block_without_a_sweep()
    {
        var blocks = Enumerable.Range(0, BlobSweeper.StepBlobs + 1).Select(static number
            => FileAtoms.Block(default, (ulong)number, 1, new SealedBlock(Address(number), default, 0))).ToList();
        Write(blocks.Select(static block => new AddAtom(block)));
        Write(blocks.Select(static block => new RemoveAtom(block.Key, 0)));
        var holds = new BlobHolds(_replica.State, new OsSchema(), isCommitted: true);
        holds.OnResumed(_replica.Since([.. _replica.Ends])!, _replica.Versions);
        holds.OnCommitted(_replica.Versions);
        holds.OnHead(1);
        Assert.False(holds.TryTakeReleased(out _));
        Assert.Equal(blocks.Count, holds.LeavingSinceRecovery);

        holds.OnHead(1 + BlobHolds.SettledFrames);
        Assert.Equal(0, holds.LeavingSinceRecovery);
        var released = new HashSet<Bytes32>();
        while (holds.TryTakeReleased(out var hash))
            released.Add(hash);
        Assert.Equal((blocks.Count, false), (released.Count, holds.TakeLeftovers()));
    }

    [Fact]
    public void A_feed_is_full_while_many_facts_have_waited_long()
    {
        var (backlog, late) = (new FeedBacklog(), default(Instant) + FeedBacklog.DelayMax);
        backlog.OnTold(FeedBacklog.FactsPerProbe, [ActorRefs.Nobody], default);
        Assert.False(backlog.IsFull(late));
        backlog.OnTold(2 * FeedBacklog.FactsPerProbe, [ActorRefs.Nobody], default);
        Assert.Equal((false, true), (backlog.IsFull(default), backlog.IsFull(late)));
        backlog.OnDrained(ActorRefs.Nobody);
        Assert.False(backlog.IsFull(late));
    }

    [Fact]
    public void A_catch_up_pauses_as_soon_as_many_facts_wait_while_writes_go_on()
    {
        var backlog = new FeedBacklog();
        backlog.OnTold(FeedBacklog.FactsPerProbe, [ActorRefs.Nobody], default);
        Assert.False(backlog.Refuses(FeedBacklog.CatchUpBatches, default));
        backlog.OnTold(2 * FeedBacklog.FactsPerProbe, [ActorRefs.Nobody], default);
        Assert.True(backlog.Refuses(FeedBacklog.CatchUpBatches, default));
        Assert.False(backlog.Refuses(FeedBacklog.CatchUpBatches - 1, default));
        Assert.False(backlog.Refuses(FeedBacklog.CatchUpBatches, default, isCatchUp: false));
        Assert.True(backlog.Refuses(1, default, isCatchUp: true));
        backlog.OnDrained(ActorRefs.Nobody);
        Assert.False(backlog.IsBehind);
    }

    [Theory]
    [InlineData(100, 100, 40, false)]
    [InlineData(100, 100, 0, true)]
    [InlineData(100, 2, 100, true)]
    [InlineData(2, 2, 0, false)]
    public void A_catch_up_is_a_backlog_for_which_no_write_waits(ulong logged, ulong sent, ulong awaited, bool expected)
    {
        var links = new AppendLinks();
        links.SetPeers([Address(1)]);
        links.OnJournalled(logged);
        links.Wait(ticket: 1, awaited, default);
        Assert.True(links.TryTakeSend(default, out var send));
        Assert.Equal(expected, FeedBacklog.IsCatchUp(send, sent, links.FirstAwaited(send)));
    }

    static Bytes32 Address(int number) => JoinedHash.Of(BitConverter.GetBytes(number));

    void Write(IEnumerable<OpBody> ops)
    {
        foreach (var some in ops.Chunk(500))
            _replica.Apply(_replica.Author(some, [], new OpSigner(new byte[32]), Instant.FromUnixMilliseconds(1)));
    }
}
