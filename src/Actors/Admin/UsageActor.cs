using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Admin;

/// <summary>/user/usage: tells members the <see cref="ServerUsage"/> of this machine.</summary>
sealed class UsageActor : ReceiveActor
{
    readonly IActorRef _net;

    UsageActor(IActorRef net, Func<ServerUsage> measure)
    {
        _net = net;
        Receive<RequestReceived>(_ => Sender.Tell(new SendResponse(measure().Encode())));
    }

    public static Props Props(IActorRef net, Func<ServerUsage> measure)
        => NodeProps.Of(() => new UsageActor(net, measure));

    protected override void PreStart() => _net.Tell(PeerProtocols.Usage.ServedBy(Self));
}
