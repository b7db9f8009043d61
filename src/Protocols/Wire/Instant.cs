namespace QuilActors.Protocols.Wire;

/// <summary>A timestamp in UTC ticks of 100 ns since 0001-01-01; the only time type in the protocol cores. Actors
/// obtain it only through <c>src/Actors/Clock.cs</c>.</summary>
public readonly record struct Instant(long Ticks) : IComparable<Instant>
{
    const long UnixEpochTicks = 621_355_968_000_000_000;

    /// <summary>Milliseconds since 1970-01-01 UTC, rounded down.</summary>
    public long UnixMilliseconds => (Ticks - UnixEpochTicks) / TimeSpan.TicksPerMillisecond;

    /// <summary>For code that takes a monotonic time.</summary>
    internal TimeSpan SinceOrigin => new(Ticks);

    public static Instant FromUnixMilliseconds(long milliseconds)
        => new(UnixEpochTicks + milliseconds * TimeSpan.TicksPerMillisecond);

    public int CompareTo(Instant other) => Ticks.CompareTo(other.Ticks);

    public static Instant operator +(Instant instant, TimeSpan span) => new(instant.Ticks + span.Ticks);

    public static Instant operator -(Instant instant, TimeSpan span) => new(instant.Ticks - span.Ticks);

    public static TimeSpan operator -(Instant left, Instant right) => new(left.Ticks - right.Ticks);

    public static bool operator <(Instant left, Instant right) => left.Ticks < right.Ticks;

    public static bool operator >(Instant left, Instant right) => left.Ticks > right.Ticks;

    public static bool operator <=(Instant left, Instant right) => left.Ticks <= right.Ticks;

    public static bool operator >=(Instant left, Instant right) => left.Ticks >= right.Ticks;
}
