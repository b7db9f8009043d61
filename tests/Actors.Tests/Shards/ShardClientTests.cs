using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Actors.Tests.Shards;

public sealed class ShardClientTests : VirtualTest
{
    [Fact]
    public void Each_reply_to_a_write_has_its_own_outcome()
    {
        Assert.Equal(new WriteStatus.Done(), Write(new Written(0, 1)));
        Assert.Equal(new WriteStatus.Expired(), Write(new WriteExpired()));
        Assert.Equal(new WriteStatus.OutOfRange(7), Write(new RangePassed(7)));
        Assert.Equal(FilesError.DiskFull, Write(new ShardFailed(ShardFault.DiskFull, "")).ToFailure()?.Error);
        Assert.Equal(FilesError.NoQuorum, Write().ToFailure()?.Error);
    }

    [Fact]
    public void A_redirected_write_is_sent_again() => Assert.Equal(
        new WriteStatus.Done(), Write(new ShardRedirect(new ShardPlacement(Vocabulary.App, 2)), new Written(0, 1)));

    [Fact]
    public void A_reply_of_another_type_is_reported_as_a_bug() => Assert.Equal(
        "WriteOps was answered with ShardsSynced",
        Assert.Throws<InvalidOperationException>(() => Write(new ShardsSynced())).Message);

    WriteStatus Write(params object[] replies)
    {
        var client = new ShardClient(TestActor, new ShardPlacement(Vocabulary.App, 1));
        Task<WriteStatus> written = null!;
        Do(() => written = client.WriteInOrderAsync([new RemoveAtom(AtomKey.Vertex(Vocabulary.App, default), 0)]));
        foreach (var reply in replies)
        {
            Expect<WriteOps>();
            LastSender.Tell(reply);
        }
        return Await(() => written);
    }
}
