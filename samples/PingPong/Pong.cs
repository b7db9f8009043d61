using Akka.Actor;

namespace QuilActors.Samples.PingPong;

/// <summary>Returns each ball to its sender.</summary>
sealed class Pong : ReceiveActor
{
    public Pong() => Receive<Ball>(ball => Sender.Tell(ball));
}
