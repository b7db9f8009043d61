using Akka.Actor;
using QuilActors.Actors;

namespace QuilActors.Host.Setup;

/// <summary>Gives gateways and queries the time that the node's actors use, so that a wrong local clock neither
/// rejects valid signatures nor revives expired ones.</summary>
sealed class NetworkTimeProvider(ActorSystem system) : TimeProvider
{
    public override DateTimeOffset GetUtcNow()
    {
        // The monotonic clock stops while a machine is suspended, so without a quorum the later time counts.
        var time = NetworkTime.Of(system);
        return new(time.Agreed?.Ticks ?? Math.Max(time.Now.Ticks, time.Wall.Ticks), TimeSpan.Zero);
    }
}
