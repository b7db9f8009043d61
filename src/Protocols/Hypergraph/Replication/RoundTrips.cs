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

    public MajorityDistance ToMajority(Bytes32 self, IReadOnlyList<Bytes32> members)
    {
        var steady = members.Select(one => one == self ? TimeSpan.Zero : SteadyOf(_samples.GetValueOrDefault(one)))
            .ToList();
        return new(By(static samples => samples[^1]).GetValueOrDefault(), By(SteadyOf))
        {
            HasFarMember = steady.Max() >= MajorityDistance.Far,
            Farthest = steady.Contains(null) ? null : steady.Max(),
        };

        TimeSpan? By(Func<List<TimeSpan>, TimeSpan?> estimate) => members
            .Select(one => one == self ? TimeSpan.Zero : _samples.TryGetValue(one, out var all) ? estimate(all) : null)
            .Where(static time => time is not null).Order().ElementAtOrDefault(members.Count / 2);
    }

    static TimeSpan? SteadyOf(List<TimeSpan>? samples) => samples?.Count == Samples ? samples.Min() : null;
}
