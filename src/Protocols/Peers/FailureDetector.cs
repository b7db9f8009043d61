namespace QuilActors.Protocols.Peers;

/// <summary>The failure detector's result for one peer.</summary>
enum Heard
{
    /// <summary>No change.</summary>
    Same,

    /// <summary>Nothing arrived for half the timeout; the peer should be pinged.</summary>
    Quiet,

    /// <summary>Nothing arrived for the whole timeout.</summary>
    Silent,

    /// <summary>An unresponsive peer responds again.</summary>
    Again,
}

/// <summary>A timeout failure detector that finds unresponsive peers long before their connections time out. It polls
/// an activity counter for each peer, and does no work between polls.</summary>
/// <param name="limit">A peer that sends nothing for this long is unresponsive.</param>
sealed class FailureDetector(TimeSpan limit)
{
    /// <summary>The number of polls per timeout.</summary>
    public const int Looks = 8;

    /// <summary>The timeout in slots; healthy peers gossip in every slot.</summary>
    const int SlotsMax = 10;

    static readonly TimeSpan _limitMin = TimeSpan.FromSeconds(10), _limitMax = TimeSpan.FromSeconds(20);

    readonly Dictionary<PeerId, PeerLiveness> _ears = [];
    TimeSpan _looked;

    /// <summary>The time between polls.</summary>
    public TimeSpan Interval => limit / Looks;

    /// <summary>The timeout for a chain's slot length, capped to stay below a connection's own timeout.</summary>
    public static TimeSpan LimitOf(TimeSpan slot)
        => slot * SlotsMax < _limitMin ? _limitMin : slot * SlotsMax > _limitMax ? _limitMax : slot * SlotsMax;

    /// <summary>Starts a poll. If it is more than one interval late, this node was paused or starved, so the excess
    /// does not count as silence.</summary>
    /// <param name="now">The monotonic time.</param>
    public void Begin(TimeSpan now)
    {
        var missed = now - _looked - 2 * Interval;
        _looked = now;
        if (missed <= TimeSpan.Zero)
            return;
        foreach (var ear in _ears.Values)
            ear.Since += missed;
    }

    /// <param name="count">Changes whenever something comes from the peer.</param>
    public Heard Look(PeerId peer, long count)
    {
        if (!_ears.TryGetValue(peer, out var ear))
        {
            _ears.Add(peer, new PeerLiveness { Count = count, Since = _looked });
            return Heard.Same;
        }
        if (ear.Count != count)
        {
            (ear.Count, ear.Since) = (count, _looked);
            return ear.Told is Heard.Silent ? ear.Tell(Heard.Again) : ear.Tell(Heard.Same);
        }
        var silence = _looked - ear.Since;
        return silence >= limit ? ear.TellOnce(Heard.Silent)
            : silence >= limit / 2 ? ear.TellOnce(Heard.Quiet) : Heard.Same;
    }

    /// <summary>How long the peer has been unresponsive; null if it responds.</summary>
    public TimeSpan? SilenceOf(PeerId peer)
        => _ears.TryGetValue(peer, out var ear) && ear.Told == Heard.Silent ? _looked - ear.Since : null;

    /// <summary>Stops tracking a disconnected peer.</summary>
    public void Forget(PeerId peer) => _ears.Remove(peer);

    sealed class PeerLiveness
    {
        public long Count { get; set; }

        public TimeSpan Since { get; set; }

        public Heard Told { get; private set; }

        public Heard Tell(Heard news)
        {
            Told = news;
            return news;
        }

        public Heard TellOnce(Heard news) => Told == news ? Heard.Same : Tell(news);
    }
}
