using System.Buffers.Binary;
using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Peers;

/// <summary>This node's clock among those of others.</summary>
/// <param name="Ahead">How far it is ahead of them at least; below zero when it is behind.</param>
/// <param name="Peers">How many it was compared with.</param>
/// <param name="IsOff">By more than a clock may be.</param>
public readonly record struct ClockVerdict(TimeSpan Ahead, int Peers, bool IsOff)
{
    /// <summary>How far the members' clocks differ when no majority agrees on the time; otherwise null.</summary>
    internal TimeSpan? Dispute { get; init; }

    /// <summary>Requests that need the time are refused. A node whose clock is merely outvoted still serves.</summary>
    internal bool IsDisputed => Dispute is not null;

    /// <summary>For people; with the mend where one is needed.</summary>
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

/// <summary>Compares this node's clock with those of its peers. The verdict is the median, with this node's own clock
/// as one of them: less than half of all clocks cannot move it, whatever they tell. A peer reads its clock at some
/// moment between question and answer, so a slow line or a busy machine makes a reading vague, never wrong.</summary>
/// <param name="aheadMax">How far a clock may be off, ahead or behind.</param>
public sealed class PeerClocks(TimeSpan aheadMax)
{
    /// <summary>A clock drifts by less than a tenth of a second meanwhile.</summary>
    static readonly TimeSpan _ageMax = TimeSpan.FromMinutes(10);

    readonly Dictionary<PeerId, Reading> _readings = [];

    /// <summary>Takes an answer.</summary>
    /// <param name="told">The peer's time.</param>
    /// <param name="asked">When it was asked, on a clock of ours that only counts up.</param>
    /// <param name="answered">When the answer came, on the same clock.</param>
    public void Take(PeerId peer, Instant told, TimeSpan asked, TimeSpan answered)
        => _readings[peer] = new Reading(told - answered, told - asked, answered);

    public void Forget(PeerId peer) => _readings.Remove(peer);

    /// <summary>Holds for the clock as it is at this moment: one that was set since is judged anew.</summary>
    /// <param name="now">What this node's clock says.</param>
    /// <param name="counted">The same moment on the clock that only counts up.</param>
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

    /// <summary>What is nearest to zero between the two.</summary>
    static TimeSpan Least(TimeSpan min, TimeSpan max)
        => min > TimeSpan.Zero ? min : max < TimeSpan.Zero ? max : TimeSpan.Zero;

    /// <param name="ZeroMin">The peer's time when our counting clock was at zero, at least.</param>
    /// <param name="ZeroMax">The same, at most.</param>
    readonly record struct Reading(Instant ZeroMin, Instant ZeroMax, TimeSpan Answered);
}

/// <summary>The message of <c>/quilactors/clock/1</c>: an empty request, answered with the time as i64 milliseconds
/// since 1970-01-01 UTC.</summary>
public static class ClockMessage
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
