using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

public sealed class ShardRpcCodecTests
{
    static readonly Bytes32 One = Vocabulary.App;
    static readonly AtomKey Atom = AtomKey.Vertex(One, One);
    static readonly VersionVector Cut = VersionVector.Of([(One, 7)]);

    static readonly ShardEntry Entry = new(One, One, One, 3, 4, One, 5);

    public static TheoryData<object> Words => new(
        new WriteOps(
            3, [new SetValue(Atom, 2, One, Value.OfText("x")), new RemoveAtom(Atom, 1)], [new BlobRef(One, 9)]),
        new WriteOps(3, [], [], Expires: TimeSpan.FromMilliseconds(-5)),
        new WriteExpired(),
        new DescribeAtoms([Atom]),
        new VerifyLogs([new LogEnd(One, 7, One)], TimeSpan.FromSeconds(3)),
        new RemoteRequest(One, new GetBatches(1, One, 5, 100)),
        new EntryCommitted(null, 0),
        new EntryCommitted(new EntryProposal(Entry, Cut, 8), 9),
        new ProveStorage(1, One, new byte[] { 1, 2 }, Entry, [new AuthorCut(One, 4)], One, One, 6),
        new SendRequest(PeerId.FromEd25519(One.ToArray()), "/x", new byte[] { 3 }, TimeSpan.FromSeconds(2)),
        new BlobStandings([BlobStanding.Gone, BlobStanding.Held], new Instant(5)),
        new BlobStandings([], null),
        new AtomHolders(1, [[One], []]),
        new AtomList([new AtomInfo(1, "vertex", One, "t", 2, true, 0,
            new Dictionary<string, string> { ["a"] = "b" })], true),
        new ShardInfo(1, One, 2, 3, 4, 5, One, One, 6, [new AuthorVersion(One, 7)], [One], 8),
        new CatchUp(1, [new LogEnd(One, 7, One)], TimeSpan.FromSeconds(3)),
        new PeerVersions(One, new LogTips([new LogEnd(One, 7, One)]), 9),
        new SweepSoon());

    [Theory]
    [MemberData(nameof(Words))]
    public void What_is_said_to_another_machine_comes_to_it_as_it_was(object word)
    {
        var bytes = ShardRpcCodec.Write(ShardRpcKind.Told, 5, word);
        Assert.True(ShardRpcCodec.TryRead(bytes, out var kind, out var ticket, out var read));
        Assert.Equal((ShardRpcKind.Told, 5ul), (kind, ticket));
        Assert.IsType(word.GetType(), read);
        Assert.Equal(bytes, ShardRpcCodec.Write(kind, ticket, read));
        for (var length = 0; length < bytes.Length; length++)
            Assert.False(ShardRpcCodec.TryRead(bytes.AsSpan(0, length), out _, out _, out _));
    }

    [Theory]
    [MemberData(nameof(Words))]
    public void A_damaged_length_causes_no_exception_and_no_large_allocation(object message)
    {
        var intact = ShardRpcCodec.Write(ShardRpcKind.Told, 5, message);
        Assert.True(ShardRpcCodec.TryRead(intact, out _, out _, out _));
        for (var offset = 0; offset + 4 <= intact.Length; offset++)
        {
            byte[] damaged = [.. intact[..offset], 1, 0, 0, 0, .. intact[(offset + 4)..]];
            var before = GC.GetAllocatedBytesForCurrentThread();
            _ = ShardRpcCodec.TryRead(damaged, out _, out _, out _);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        }
    }

    [Fact]
    public void Lists_nested_deeper_than_their_type_are_rejected()
    {
        // The message ends with two counts: one list, which has no items.
        var intact = ShardRpcCodec.Write(ShardRpcKind.Told, 0, new AtomHolders(1, [[]]));
        Assert.True(ShardRpcCodec.TryRead(Nested(1), out _, out _, out _));
        Assert.False(ShardRpcCodec.TryRead(Nested(100_000), out _, out _, out _));

        byte[] Nested(int depth)
            => [.. intact[..^8], .. Enumerable.Repeat(intact[^8..^4], depth).SelectMany(count => count), 0, 0, 0, 0];
    }

    [Fact]
    public void Fields_are_written_in_constructor_order_without_names()
        => Assert.Equal([1, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 4],
            ShardRpcCodec.Write(ShardRpcKind.Told, 0, new Written(Shard: 3, Sequence: 4))[10..]);

    [Fact]
    public void An_unlisted_message_number_is_rejected()
    {
        var bytes = ShardRpcCodec.Write(ShardRpcKind.Told, 0, new SweepSoon());
        bytes[9] = (byte)ShardRpcCodec.Layouts.Count();
        Assert.False(ShardRpcCodec.TryRead(bytes, out _, out _, out _));
    }

    [Fact]
    public void What_is_not_on_the_list_is_not_said()
        => Assert.Throws<NotSupportedException>(()
            => ShardRpcCodec.Write(ShardRpcKind.Told, 0, new BlobBytes(One, default)));
}
