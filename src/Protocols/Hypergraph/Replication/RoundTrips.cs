using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph.Replication;

/// <summary>The round trip from this node to its nearest majority. It affects speed, but never correctness.</summary>
/// <param name="Latest">By the newest answers, so it includes queueing; zero if unknown.</param>
/// <param name="Steady">By the fastest of the recent answers; null until there are enough of them.</param>
sealed record MajorityDistance(TimeSpan Latest, TimeSpan? Steady)
{
    public static readonly MajorityDistance Unknown = new(TimeSpan.Zero, null);

    /// <summary>From this round trip on, the network costs more than the disks.</summary>
    public static readonly TimeSpan Far = TimeSpan.FromMilliseconds(20);

    public bool IsFar => Steady >= Far;

    /// <summary>Some member is far, though perhaps none of the nearest majority.</summary>
    public bool HasFarMember { get; init; }

    /// <summary>The steady round trip to the farthest member; null unless all have answered enough.</summary>
    public TimeSpan? Farthest { get; init; }

    /// <summary>The time for so many round trips, but at least <paramref name="least"/>.</summary>
    public TimeSpan TimeFor(int roundTrips, TimeSpan least)
        => roundTrips * Steady is { } time && time > least ? time : least;
}

/// <summary>Measures the round trips to the other members by the requests of quorum reads and anti-entropy, so that it
/// needs no messages of its own.</summary>
sealed class RoundTrips
{
    public const int Samples = 8;

    readonly List<TimeSpan> _own = [.. new TimeSpan[Samples]];
    readonly Dictionary<Bytes32, List<TimeSpan>> _samples = [];

    /// <param name="took">Null if the member did not answer.</param>
    public void Add(Bytes32 member, TimeSpan? took)
    {
        if (took is not { } time)
        {
            _samples.Remove(member);
            return;
        }
        if (!_samples.TryGetValue(member, out var samples))
            _samples.Add(member, samples = []);
        if (samples.Count == Samples)
            samples.RemoveAt(0);
        samples.Add(time);
    }

    public IReadOnlyList<Bytes32> NearestFirst(IEnumerable<Bytes32> members)
        => [.. members.OrderBy(member => _samples.GetValueOrDefault(member)?[^1] ?? TimeSpan.MaxValue)];

    /// <summary>Called for every answer to a quorum read.</summary>
    public MajorityDistance ToMajority(Bytes32 self, IReadOnlyList<Bytes32> members)
    {
        var (latest, steady) = (new List<TimeSpan>(members.Count), new List<TimeSpan>(members.Count));
        foreach (var member in members)
        {
            if ((member == self ? _own : _samples.GetValueOrDefault(member)) is not { } samples)
                continue;
            latest.Add(samples[^1]);
            if (samples.Count == Samples)
                steady.Add(samples.Min());
        }
        latest.Sort();
        steady.Sort();
        var middle = members.Count / 2;
        return new(latest.ElementAtOrDefault(middle), middle < steady.Count ? steady[middle] : null)
        {
            HasFarMember = steady.LastOrDefault() >= MajorityDistance.Far,
            Farthest = steady.Count == members.Count && steady is [.., var farthest] ? farthest : null,
        };
    }
}
