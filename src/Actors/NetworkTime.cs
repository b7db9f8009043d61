using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>The state behind <see cref="Clock"/>: the newest result of the node's <see cref="QuorumClock"/>, readable
/// from any thread. In an actor system that is not a whole node, the wall clock counts as agreed.</summary>
sealed class NetworkTime : IExtension
{
    static readonly TimeSpan WakeInterval = TimeSpan.FromMilliseconds(200);

    readonly IScheduler _scheduler;
    readonly Instant _steadyOrigin;
    volatile Reading? _reading;
    long _nextWake;

    NetworkTime(IScheduler scheduler)
    {
        _scheduler = scheduler;
        _steadyOrigin = Wall - Monotonic;
    }

    public Instant Wall => new(_scheduler.Now.UtcTicks);

    public TimeSpan Monotonic => _scheduler.HighResMonotonicClock;

    public Instant Steady => _steadyOrigin + Monotonic;

    /// <inheritdoc cref="QuorumClock.Origin"/>
    public Instant? Origin => _reading?.Origin;

    public Instant Now => Read().Time;

    public Instant? Agreed
    {
        get
        {
            if (Read() is (var time, true))
                return time;
            Wake();
            return null;
        }
    }

    public static NetworkTime Of(ActorSystem system) => Id.Instance.Apply(system);

    /// <summary>From now on the time is unknown until a result is published. Call it before any actor starts.
    /// </summary>
    public void RequireQuorum() => Publish(null, isAgreed: false, Wall - Monotonic, ActorRefs.Nobody);

    /// <param name="wallOrigin">Wall time minus monotonic time when the result was derived.</param>
    /// <param name="source">Is sent <see cref="Wanted"/>.</param>
    public void Publish(Instant? origin, bool isAgreed, Instant wallOrigin, IActorRef source)
        => _reading = new Reading(origin, isAgreed, wallOrigin, source);

    (Instant Time, bool IsAgreed) Read()
    {
        var (reading, wall) = (_reading, Wall);
        if (reading?.Origin is not { } origin)
            return (wall, reading is null);
        var monotonic = Monotonic;
        var (time, jump) = (origin + monotonic, (wall - monotonic - reading.WallOrigin).Duration());
        if (jump > QuorumClock.Slack)
            Wake();
        // Either the wall clock was set or the machine was suspended. Only the other members can tell which.
        return ((wall - time).Duration() <= QuorumClock.Slack ? wall : time,
            reading.IsAgreed && jump <= QuorumClock.Tolerance);
    }

    void Wake()
    {
        var (now, next) = (Monotonic.Ticks, Volatile.Read(ref _nextWake));
        if (now >= next && Interlocked.CompareExchange(ref _nextWake, now + WakeInterval.Ticks, next) == next)
            _reading?.Source.Tell(new Wanted(), ActorRefs.NoSender);
    }

    /// <summary>The wall clock has jumped, or the agreed time was needed and is unknown.</summary>
    public sealed record Wanted : IDeadLetterSuppression;

    sealed record Reading(Instant? Origin, bool IsAgreed, Instant WallOrigin, IActorRef Source);

    sealed class Id : ExtensionIdProvider<NetworkTime>
    {
        public static readonly Id Instance = new();

        public override NetworkTime CreateExtension(ExtendedActorSystem system) => new(system.Scheduler);
    }
}
