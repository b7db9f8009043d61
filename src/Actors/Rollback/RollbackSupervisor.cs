using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Rollback;

/// <summary>/user/rollback: restarts the <see cref="RollbackGuard"/> with backoff after a failed journal write.
/// </summary>
sealed class RollbackSupervisor : BackoffSupervisor
{
    const string Guard = "guard";

    RollbackSupervisor(GuardSettings ports, IActorRef net, IActorRef consensus)
    {
        net.Tell(PeerProtocols.Witness.ServedBy(Self));
        Keep(Guard, () => RollbackGuard.Props(ports, net, consensus));
        Receive<RequestReceived>(request =>
        {
            if (Find(Guard) is { } guard)
                guard.Forward(request);
            else
                Sender.Tell(new RefuseRequest("the journal cannot be written"));
        });
    }

    public static Props Props(GuardSettings ports, IActorRef net, IActorRef consensus)
        => NodeProps.Of(() => new RollbackSupervisor(ports, net, consensus));
}
