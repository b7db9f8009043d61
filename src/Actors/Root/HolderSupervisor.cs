using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Stripes;

namespace QuilActors.Actors;

/// <summary>Starts the actors of a holder that is not a member. It has no chain, shards or journal.</summary>
static class HolderSupervisor
{
    /// <summary>A holder never waits for a member, so it need not ping quiet ones often.</summary>
    static readonly TimeSpan SilentAfter = TimeSpan.FromMinutes(2);

    /// <returns>/user/holder.</returns>
    public static IActorRef Start(
        ActorSystem system, NodeIdentity identity, ITransport transport, NetSettings settings, HolderPorts ports)
    {
        var net = system.ActorOf(PeerManager.Props(
            settings with { IsVisitor = true, SilentAfter = SilentAfter, Discovery = new() }, transport, identity),
            "net");
        return system.ActorOf(HolderActor.Props(identity, settings.Signatures, ports, net), "holder");
    }
}
