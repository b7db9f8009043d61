namespace QuilActors.Actors.Ports;

/// <summary><c>quil.files.scrub</c>: the background verification of stored blocks.</summary>
sealed record ScrubSettings
{
    public bool IsEnabled { get; init; } = true;

    public long BytesPerSecond { get; init; } = 4 << 20;

    /// <summary>From the end of one pass to the start of the next.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromDays(1);
}
