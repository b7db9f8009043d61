using Akka.Actor;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>Converts between the actor system's clock and the time that protocol cores see.</summary>
static class Clock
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

    /// <summary>Sets, moves or cancels a protocol core's single timer.</summary>
    /// <param name="due">The message to deliver at the deadline.</param>
    /// <param name="stands">The currently scheduled deadline; null if there is no timer.</param>
    internal static void SetDeadline(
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
