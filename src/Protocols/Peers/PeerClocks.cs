using System.Buffers.Binary;
using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Peers;

/// <summary>How this node's clock compares with its peers' clocks.</summary>
/// <param name="Ahead">The smallest offset consistent with the samples; negative if this clock is behind.</param>
/// <param name="Peers">How many it was compared with.</param>
/// <param name="IsOff">The offset exceeds the tolerance.</param>
readonly record struct ClockVerdict(TimeSpan Ahead, int Peers, bool IsOff)
{
    /// <summary>How far the members' clocks differ when no majority agrees on the time; otherwise null.</summary>
    internal TimeSpan? Dispute { get; init; }

    /// <summary>Requests that need the time are refused. A node whose clock is merely outvoted still serves.</summary>
    internal bool IsDisputed => Dispute is not null;

    /// <summary>A description for the operator, with the remedy if one is needed.</summary>
    public string Text
    {
        get
        {
            if (Dispute is { } spread)
                return string.Create(
                        CultureInfo.InvariantCulture, $"disputed: clocks differ by {spread.TotalSeconds:0} s")
                    + " and no majority agrees, so writes and expiry are paused; set the members' clocks (NTP)";
            var others = Peers == 1 ? "1 peer" : $"{Peers} peers";
            if (!IsOff)
                return Peers == 0 ? "not compared yet" : $"right, as {others} say";
            var seconds = Ahead.Duration().TotalSeconds;
            return seconds.ToString(seconds < 10 ? "0.#" : "0", CultureInfo.InvariantCulture)
                + $" s {(Ahead > TimeSpan.Zero ? "ahead of" : "behind")} {others}; set it (NTP)";
        }
    }
}

/// <summary>Estimates this node's clock offset as the median over its peers and itself, so a minority of clocks cannot
/// skew it. A peer reads its clock between request and reply, so a slow connection or busy machine makes a sample
/// imprecise, but never wrong.</summary>
/// <param name="aheadMax">How far a clock may be off, ahead or behind.</param>
sealed class PeerClocks(TimeSpan aheadMax)
{
    /// <summary>A clock drifts by less than a tenth of a second meanwhile.</summary>
    static readonly TimeSpan _ageMax = TimeSpan.FromMinutes(10);

    readonly Dictionary<PeerId, Reading> _readings = [];

    /// <summary>Records a sample.</summary>
    /// <param name="told">The peer's time.</param>
    /// <param name="asked">When the request was sent, on our monotonic clock.</param>
    /// <param name="answered">When the answer came, on the same clock.</param>
    public void Take(PeerId peer, Instant told, TimeSpan asked, TimeSpan answered)
        => _readings[peer] = new Reading(told - answered, told - asked, answered);

    public void Forget(PeerId peer) => _readings.Remove(peer);

    /// <summary>Evaluates the wall clock as it is now, including any step since the samples were taken.</summary>
    /// <param name="now">What this node's clock says.</param>
    /// <param name="counted">The same moment on the monotonic clock.</param>
    public ClockVerdict Judge(Instant now, TimeSpan counted)
    {
        var zero = now - counted;
        var ahead = _readings.Values.Where(reading => counted - reading.Answered <= _ageMax)
            .Select(reading => Least(zero - reading.ZeroMax, zero - reading.ZeroMin))
            .Append(TimeSpan.Zero).Order().ToArray();
        var (low, high) = (ahead[(ahead.Length - 1) / 2], ahead[ahead.Length / 2]);
        var median = Least(low, high);
        return new ClockVerdict(median, ahead.Length - 1, median.Duration() > aheadMax);
    }

    /// <summary>How far this clock is ahead of one peer's, at least; null without a sample.</summary>
    internal TimeSpan? AheadOf(PeerId peer, Instant now, TimeSpan counted)
        => _readings.TryGetValue(peer, out var reading) && counted - reading.Answered <= _ageMax
            ? Least(now - counted - reading.ZeroMax, now - counted - reading.ZeroMin) : null;

    /// <summary>The value in the interval that is closest to zero.</summary>
    static TimeSpan Least(TimeSpan min, TimeSpan max)
        => min > TimeSpan.Zero ? min : max < TimeSpan.Zero ? max : TimeSpan.Zero;

    /// <param name="ZeroMin">The lower bound of the peer's time when our monotonic clock was at zero.</param>
    /// <param name="ZeroMax">The upper bound.</param>
    readonly record struct Reading(Instant ZeroMin, Instant ZeroMax, TimeSpan Answered);
}

/// <summary>The message of <c>/quilactors/clock/1</c>: an empty request, answered with the time as i64 milliseconds
/// since 1970-01-01 UTC.</summary>
static class ClockMessage
{
    public const string ProtocolId = "/quilactors/clock/1";

    public const int Bytes = sizeof(long);

    /// <summary>The year 9999.</summary>
    const long MillisecondsMax = 253_402_300_799_999;

    public static byte[] Write(Instant now)
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, now.UnixMilliseconds);
        return bytes;
    }

    public static bool TryRead(ReadOnlySpan<byte> bytes, out Instant told)
    {
        var milliseconds = bytes.Length == Bytes ? BinaryPrimitives.ReadInt64BigEndian(bytes) : -1;
        var isTime = milliseconds is >= 0 and <= MillisecondsMax;
        told = isTime ? Instant.FromUnixMilliseconds(milliseconds) : default;
        return isTime;
    }
}
