using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The retention policy for chain history: by frames, age or size. With none set, everything is
/// kept.</summary>
/// <param name="Frames">Keep at least this many frames below the head.</param>
/// <param name="Age">Keep at least the frames younger than this.</param>
/// <param name="Bytes">Keep at most this many bytes of frames, pulses and related events.</param>
sealed record KeepRule(ulong? Frames = null, TimeSpan? Age = null, long? Bytes = null)
{
    /// <summary>Enough for a peer that was offline for an hour to catch up.</summary>
    public const ulong FramesMin = 4_096;

    public const long BytesMin = 16L * 1024 * 1024;

    public static readonly TimeSpan AgeMin = TimeSpan.FromHours(1);

    public static KeepRule All { get; } = new();

    public bool IsAll => this == All;

    /// <summary>Whether the oldest frames may be pruned.</summary>
    /// <param name="bytes">The size of everything that is kept.</param>
    /// <param name="next">The oldest frame that would remain.</param>
    /// <param name="head">Number of the head.</param>
    public bool LetsGo(long bytes, FrameHeader next, ulong head, Instant now)
        => Frames is { } frames ? next.Number + frames <= head
            : Age is { } age ? now - next.Timestamp >= age
            : Bytes is { } most && bytes > most;
}
