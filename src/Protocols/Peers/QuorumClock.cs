using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Peers;

/// <summary>Derives the time that a majority of the members vouches for; docs/concepts/clocks.md has the rules. Every
/// clock is represented by its origin: what it would have shown when this node's monotonic clock was at zero. An origin
/// stays constant until its clock is set, so a sample remains usable for minutes.</summary>
/// <param name="self">This node. Its own clock counts only while it is a member.</param>
/// <param name="origin">The origin of the time last agreed in this process, if any.</param>
sealed class QuorumClock(PeerId self, Instant? origin = null)
{
    /// <summary>Clocks agree if they differ by no more than this. It is half of the shortest retention period.
    /// </summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    /// <summary>A wall clock that is this close to the agreed time is used as it is.</summary>
    public static readonly TimeSpan Slack = TimeSpan.FromSeconds(1);

    /// <summary>A slower reply says too little about the time.</summary>
    public static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan SampleAgeMax = TimeSpan.FromMinutes(10);

    readonly SortedDictionary<PeerId, Sample> _samples = [];
    Instant? _wallOrigin;

    /// <summary>When a clock was last seen to jump. Older samples do not count: those clocks may have jumped too, or
    /// this machine was suspended and its monotonic clock stood still.</summary>
    TimeSpan _validFrom;

    /// <summary>The active members; empty while they are not known.</summary>
    public IReadOnlySet<PeerId> Members { get; set; } = new HashSet<PeerId>();

    /// <summary>The origin of the last agreed time; null before the first agreement.</summary>
    public Instant? Origin { get; private set; } = origin;

    /// <summary>Whether a majority vouched for <see cref="Origin"/> at the last <see cref="Update"/>.</summary>
    public bool IsAgreed { get; private set; }

    /// <summary>Whether a majority has replied without agreeing.</summary>
    public bool IsDisputed { get; private set; }

    /// <summary>The largest difference between the wall clocks that were compared.</summary>
    public TimeSpan Spread { get; private set; }

    /// <summary>Some clock is wrong, or this node's wall clock has left the agreed time. In the second case the other
    /// clocks may have been set too, which only new samples can show.</summary>
    public bool IsUnsettled => Spread > Tolerance || (Origin is { } agreed && agreed != _wallOrigin);

    int Quorum => (Members.Count / 2) + 1;

    /// <param name="asked">When the request was sent, on the monotonic clock.</param>
    /// <param name="answered">When the reply arrived, on the same clock.</param>
    public void Take(PeerId peer, ClockReply reply, TimeSpan asked, TimeSpan answered)
    {
        if (peer == self || !Members.Contains(peer) || answered - asked > RoundTripMax)
            return;
        var sample = new Sample(OriginOf(reply.Wall), reply.Agreed is { } agreed ? OriginOf(agreed) : null, asked);
        var expected = _samples.TryGetValue(peer, out var previous) ? previous.Wall.Min : Origin;
        if (expected is { } known && !sample.Wall.IsNear(known) && asked > _validFrom)
            _validFrom = asked;
        _samples[peer] = sample;

        Interval OriginOf(Instant time) => new(time - answered, time - asked);
    }

    public void Forget(PeerId peer) => _samples.Remove(peer);

    /// <summary>Whether the peer has a sample that counts and is younger than the given age.</summary>
    public bool HasSample(PeerId peer, TimeSpan ageMax, TimeSpan monotonic)
        => _samples.TryGetValue(peer, out var sample) && sample.Asked >= _validFrom
            && monotonic - sample.Asked < ageMax;

    /// <summary>Evaluates the samples together with this node's wall clock.</summary>
    public void Update(Instant wall, TimeSpan monotonic)
    {
        var own = wall - monotonic;
        if (_wallOrigin is { } before && (own - before).Duration() > Tolerance)
            _validFrom = monotonic;
        _wallOrigin = own;
        var votes = _samples.Where(pair => Members.Contains(pair.Key) && HasSample(pair.Key, SampleAgeMax, monotonic))
            .Select(pair => pair.Value).ToList();
        if (Members.Contains(self))
            votes.Add(new Sample(new(own, own), Origin is { } last ? new Interval(last, last) : null, monotonic));
        var hasQuorum = votes.Count >= Quorum;
        var found = hasQuorum ? FromWallClocks(votes, Origin ?? own) ?? FromHoldover(votes, Origin ?? own) : null;
        (IsAgreed, IsDisputed) = (found is not null, hasQuorum && found is null);
        Spread = votes.Count == 0 ? default : votes.Max(vote => vote.Wall.Min) - votes.Min(vote => vote.Wall.Min);
        if (found is { } agreed)
            Origin = (own - agreed).Duration() <= Slack ? own : agreed;
    }

    /// <summary>Moves the time as little as is needed for it to be neither before nor after a majority of the clocks.
    /// When all of an odd number have replied, that is their median.</summary>
    Instant? FromWallClocks(List<Sample> votes, Instant current)
    {
        var time = new Interval(
            votes.Select(vote => vote.Wall.Min).OrderDescending().ElementAt(Quorum - 1),
            votes.Select(vote => vote.Wall.Max).Order().ElementAt(Quorum - 1)).Clamp(current);
        return votes.Count(vote => vote.Wall.IsNear(time)) >= Quorum ? time : null;
    }

    /// <summary>A member whose wall clock is wrong can still confirm another's, by the time that it last agreed on.
    /// </summary>
    Instant? FromHoldover(List<Sample> votes, Instant current)
        => votes.Select(vote => vote.Wall.Clamp(current)).OrderBy(time => (time - current).Duration())
            .Where(time => votes.Count(vote => vote.Wall.IsNear(time) || vote.Agreed?.IsNear(time) == true) >= Quorum)
            .Select(time => (Instant?)time).FirstOrDefault();

    /// <summary>A peer reads its clock at some moment between request and reply.</summary>
    readonly record struct Interval(Instant Min, Instant Max)
    {
        public Instant Clamp(Instant time) => time < Min ? Min : time > Max ? Max : time;

        public bool IsNear(Instant time) => (Clamp(time) - time).Duration() <= Tolerance;
    }

    readonly record struct Sample(Interval Wall, Interval? Agreed, TimeSpan Asked);
}
