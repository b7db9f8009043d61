using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Keys;

/// <summary>/user/keys: restarts the <see cref="KeysActor"/> with backoff after a failed journal write.</summary>
sealed class KeysSupervisor : BackoffSupervisor
{
    const string Child = "history", Stopped = "this node cannot use its journal now; ask another, and see `quil log`";

    KeysSupervisor(NodePorts ports, IActorRef net, IActorRef consensus)
    {
        net.Tell(PeerProtocols.Keys.ServedBy(Self));
        Keep(Child, () => KeysActor.Props(ports, net, consensus));
        Pass<RequestReceived>(static () => new RefuseRequest(Stopped));
        Pass<ChangeKeys>(static () => new KeyOutcome(KeyResult.Unavailable, Stopped));
        Pass<GetKeyStatus>(() => new KeyStatus(ports.Keys.Current.History, []));
    }

    public static Props Props(NodePorts ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new KeysSupervisor(ports, net, consensus));

    void Pass<T>(Func<object> whileStopped) => Receive<T>(message =>
    {
        if (Find(Child) is { } child)
            child.Forward(message);
        else
            Sender.Tell(whileStopped());
    });
}
