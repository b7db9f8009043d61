using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Shards;

public sealed class ReshardRequestTests : VirtualTest
{
    [Fact]
    public void A_refused_request_is_not_pending_and_can_be_repeated()
    {
        var settings = new ShardSettings
        {
            Signer = new OpSigner(new byte[32]),
            Blobs = new MemoryBlobs(),
            Leases = new MemoryPlacement((_, _) => { }),
            Net = ActorRefs.Nobody,
            Chain = Sys.ActorOf(NodeProps.Of(static () => new RefusesOnce())),
            Members = [],
        };
        var request = new ReshardRequest(settings);

        Assert.IsType<ShardsStay>(Split());
        Assert.Equal(ShardChangeStep.Steady, State().Step);
        Assert.IsType<ShardChange>(Split());
        Assert.Equal(ShardChangeStep.Asked, State().Step);

        ShardChange State() => request.Progress(settings.Placement(), default, head: 1);

        object Split() => Await<object>(() => request.AskAsync(new(true, null), State(), isMember: true, head: 1));
    }

    sealed class RefusesOnce : ReceiveActor
    {
        int _requests;

        public RefusesOnce() => Receive<SubmitRequest>(_ => Sender.Tell(
            _requests++ == 0 ? new RequestRefused(default, "the pool is full") : (object)new RequestAccepted(default)));
    }
}
