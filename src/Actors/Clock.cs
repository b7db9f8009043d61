using Akka.Actor;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>The only place where the engine's clock becomes the time that cores see, and back.</summary>
public static class Clock
{
    /// <summary>The best estimate of the date and time: the wall clock, corrected by what the members last agreed on.
    /// It steps after a start with a wrong clock, and when a majority of the clocks is set.</summary>
    public static Instant Now(ActorSystem system) => NetworkTime.Of(system).Now;

    /// <summary>For irreversible decisions: <see cref="Now"/> while a majority vouches for it, otherwise null.
    /// </summary>
    internal static Instant? Agreed(ActorSystem system) => NetworkTime.Of(system).Agreed;

    /// <summary>For deadlines and durations. It never steps, and must not be stored or compared with a timestamp.
    /// </summary>
    internal static Instant Steady(ActorSystem system) => NetworkTime.Of(system).Steady;

    /// <summary>Stands the one timer of a core.</summary>
    /// <param name="due">What the actor gets then.</param>
    /// <param name="stands">For when it stands; null for no timer.</param>
    internal static void Stand(
        this ITimerScheduler timers, object due, ref Instant? stands, Instant? deadline, Instant now)
    {
        if (stands == deadline)
            return;
        stands = deadline;
        if (deadline is { } at)
            timers.StartSingleTimer(due, due, at > now ? at - now : TimeSpan.Zero);
        else
            timers.Cancel(due);
    }
}
