using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>The present time, as a device knows it from its own clock and from its relay's. Either may be wrong. So a
/// receipt is dated by the later clock, and something is deleted only by the earlier one.</summary>
/// <param name="Earliest">The earlier clock; the year 1 while the relay has not stated its time.</param>
/// <param name="Relay">The relay's clock, or else the device's.</param>
/// <param name="Latest">The later clock.</param>
readonly record struct TwoClocks(Instant Earliest, Instant Relay, Instant Latest)
{
    /// <summary>A device tells its user about a larger difference.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(5);

    /// <summary>The relay states whole seconds, and its answer takes time.</summary>
    static readonly TimeSpan Precision = TimeSpan.FromSeconds(2);

    /// <summary>Both clocks show this time.</summary>
    public static implicit operator TwoClocks(Instant now) => new(now, now, now);

    /// <param name="device">The device's clock now.</param>
    /// <param name="stated">The time that the relay has stated last.</param>
    /// <param name="lead">How far that was ahead of the device's clock, which may have been set since.</param>
    public static TwoClocks Of(Instant device, Instant? stated, TimeSpan lead) => stated is { } relay
        ? new(relay < device ? relay : device, device + lead, ((Instant[])[device, device + lead, relay]).Max())
        : new(default, device, device);

    /// <summary>The date for a new data entry. It follows the relay, since a later one would keep a message visible,
    /// unless the relay's clock is behind a time that has certainly passed.</summary>
    public Instant DateAfter(Instant passed)
        => Relay + Tolerance >= passed && Relay + Precision < Latest ? Relay + Precision : Latest;

    /// <summary>Whether a chat no longer shows a message. One clock suffices, since this can be undone.</summary>
    public bool Hides(Instant written, Instant received, TimeSpan keep)
        => Relay - written > keep || Latest - received > keep;

    /// <summary>Whether both clocks say that both dates are older than an age. A date in the future is wrong, and does
    /// not count.</summary>
    /// <returns>Null if neither date counts.</returns>
    public bool? HasExpired(Instant written, Instant received, TimeSpan age)
    {
        var (older, newer) = written < received ? (written, received) : (received, written);
        var future = Latest + Tolerance;
        return older > future ? null : Earliest - (newer > future ? older : newer) > age;
    }

    /// <summary>How many of a log's first elements have expired. One without a date expires with a later one.</summary>
    public static int CountExpired(IEnumerable<bool?> verdicts)
        => verdicts.TakeWhile(static one => one != false).ToList().LastIndexOf(true) + 1;
}
