using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Admin;

/// <summary>/user/usage: tells members the <see cref="ServerUsage"/> of this machine, and its
/// <see cref="StackSupport"/>.</summary>
sealed class UsageActor : ReceiveActor
{
    readonly IActorRef _net;

    UsageActor(IActorRef net, Func<ServerUsage> measure, AppPorts apps)
    {
        _net = net;
        Receive<RequestReceived>(request => request.ProtocolId == PeerProtocols.Stacks.Id, _ => Background.Pipe(
            () => apps.FindStackSupportAsync(Background.Stopping), Sender,
            success: static found => new SendResponse(found.Encode()),
            failure: static _ => new SendResponse(default)));
        Receive<RequestReceived>(_ => Sender.Tell(new SendResponse(measure().Encode())));
    }

    public static Props Props(IActorRef net, Func<ServerUsage> measure, AppPorts apps)
        => NodeProps.Of(() => new UsageActor(net, measure, apps));

    protected override void PreStart()
    {
        _net.Tell(PeerProtocols.Usage.ServedBy(Self));
        _net.Tell(PeerProtocols.Stacks.ServedBy(Self));
    }
}
