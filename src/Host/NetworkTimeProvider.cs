using Akka.Actor;
using QuilActors.Actors;

namespace QuilActors.Host;

/// <summary>Gives gateways and queries the time that the node's actors use, so that a wrong local clock neither
/// rejects valid signatures nor revives expired ones.</summary>
sealed class NetworkTimeProvider(ActorSystem system) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => new(Clock.Now(system).Ticks, TimeSpan.Zero);
}
