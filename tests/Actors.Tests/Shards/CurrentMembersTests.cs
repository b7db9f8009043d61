using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.TestKit;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>The only founder of a network that has grown to three members is cut off. Its actors start again from their
/// settings, as under a supervisor, and must not take the founder alone for a majority.</summary>
public sealed class CurrentMembersTests
{
    static readonly OpSigner[] Signers =
        [.. Enumerable.Range(1, 3).Select(i => new OpSigner(Enumerable.Repeat((byte)i, 32).ToArray()))];

    [Theory]
    [InlineData("region")]
    [InlineData("shard")]
    [InlineData("blobs")]
    [InlineData("claims")]
    public void A_restarted_actor_keeps_the_current_members(string actor)
    {
        var (clock, journal) = (new VirtualClock(), new MemoryJournal());
        var system = VirtualSystems.Start(clock, "node", new EventStoresSetup(journal, new MemorySnapshots()),
            new NodeSystemSetup { Random = new SimRandom(0, "node"), MeasuresTimes = false }, throughput: 100);
        var answer = clock.Await(async () =>
        {
            ShardCodecs.Register(system);
            var settings = new ShardSettings
            {
                Signer = Signers[0],
                Blobs = new MemoryBlobs(),
                Leases = new MemoryPlacement(journal.SetLease),
                Net = system.ActorOf(NodeProps.Of(static () => new Disconnected())),
                Members = [Signers[0].PublicKey],
                ShardBits = 0,
            };
            var region = system.ActorOf(ShardManager.Props(settings));
            region.Tell(new SetMembers([.. Signers.Select(static signer => signer.PublicKey)]));
            await system.Delay(TimeSpan.FromSeconds(1));
            system.Stop(region);
            await system.Delay(TimeSpan.FromSeconds(1));

            byte[] data = [1];
            (Props Props, object Request) restarted = actor switch
            {
                "region" => (ShardManager.Props(settings), new SyncShards()),
                "shard" => (ShardActor.Props(
                        settings, 0, await settings.Leases.Acquire(new ShardId(0), default), ActorRefs.Nobody),
                    new WriteOps(0, [new RemoveAtom(AtomKey.Vertex(Vocabulary.App, Vocabulary.App), 0)], [])),
                "blobs" => (BlobManager.Props(settings), new StoreBlob(new(SHA256.HashData(data)), data)),
                _ => (AtomLockActor.Props(settings), new LockAtom(Vocabulary.App)),
            };
            return await system.ActorOf(restarted.Props).Ask<object>(restarted.Request, Deadlines.Files);
        }, TimeSpan.FromMinutes(5));
        Assert.Equal(ShardFault.NoQuorum, Assert.IsType<ShardFailed>(answer).Fault);
    }

    sealed class Disconnected : ReceiveActor
    {
        public Disconnected()
        {
            Receive<SendRequest>(request => Sender.Tell(new RequestFailed(request.To, "not connected")));
            ReceiveAny(_ => { });
        }
    }
}
