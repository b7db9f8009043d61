namespace QuilActors.Protocols.BlossomSub;

/// <summary>Message counts of one key since it was joined. A multi-bit mask counts for each of its bits.</summary>
/// <param name="Delivered">Accepted from others.</param>
sealed record KeyTraffic(
    long Delivered, long Duplicates, long Rejected, long Ignored, long Throttled, long Published)
{
    public static readonly KeyTraffic None = new(0, 0, 0, 0, 0, 0);
}

/// <summary>One series of the metrics by key.</summary>
/// <param name="Bitmask">A joined topic or one-bit mask; <see cref="Multi"/> for messages of masks of several bits.
/// </param>
/// <param name="Reason">Why messages were rejected; empty for other counts.</param>
sealed record TrafficSeries(RouterCount Count, string Bitmask, string Reason, long Total)
{
    public const string Multi = "multi";
}

/// <summary>What became of a message or a mesh peer, by key.</summary>
enum Traffic
{
    Delivered,
    Duplicate,
    Rejected,
    Ignored,
    Throttled,
    Published,
    Validated,
    Grafted,
    Pruned,
}

/// <summary>Counts by joined key.</summary>
sealed class TrafficCounters
{
    const int Kinds = (int)Traffic.Pruned + 1;

    static readonly (Traffic What, RouterCount Count)[] Exported =
    [
        (Traffic.Grafted, RouterCount.Graft), (Traffic.Pruned, RouterCount.Prune),
        (Traffic.Delivered, RouterCount.DeliverMessage), (Traffic.Duplicate, RouterCount.DuplicateMessage),
        (Traffic.Validated, RouterCount.ValidateMessage),
    ];

    readonly Dictionary<Key, KeyCounts> _byKey = [];
    readonly KeyCounts _multi = new();

    public void Join(Key key) => _byKey.TryAdd(key, new KeyCounts());

    public void Leave(Key key) => _byKey.Remove(key);

    public KeyTraffic Of(Key key) => _byKey.TryGetValue(key, out var t)
        ? new KeyTraffic(
            t[Traffic.Delivered], t[Traffic.Duplicate], t[Traffic.Rejected], t[Traffic.Ignored], t[Traffic.Throttled],
            t[Traffic.Published])
        : KeyTraffic.None;

    /// <summary>Ignores keys that are not joined.</summary>
    public void Count(Key key, Traffic what)
    {
        if (!key.IsMultiBit)
        {
            if (_byKey.TryGetValue(key, out var counts))
                counts.Own[(int)what]++;
            return;
        }
        _multi.Own[(int)what]++;
        foreach (var slice in key.Slices)
        {
            if (_byKey.TryGetValue(slice, out var counts))
                counts.Shared[(int)what]++;
        }
    }

    public void Rejected(Key key, string reason)
    {
        Count(key, Traffic.Rejected);
        if ((key.IsMultiBit ? _multi : _byKey.GetValueOrDefault(key)) is { } counts)
            counts.Reasons[reason] = counts.Reasons.GetValueOrDefault(reason) + 1;
    }

    /// <summary>The metric series, in which each message counts under one key only.</summary>
    public IReadOnlyList<TrafficSeries> Series()
        => [.. _byKey.SelectMany(pair => SeriesOf(pair.Key.Name, pair.Value)),
            .. SeriesOf(TrafficSeries.Multi, _multi)];

    static IEnumerable<TrafficSeries> SeriesOf(string bitmask, KeyCounts counts)
        => Exported.Select(e => new TrafficSeries(e.Count, bitmask, "", counts.Own[(int)e.What]))
            .Concat(counts.Reasons.Select(
                r => new TrafficSeries(RouterCount.RejectMessage, bitmask, r.Key, r.Value)));

    sealed class KeyCounts
    {
        public long[] Own { get; } = new long[Kinds];

        /// <summary>Counts of multi-bit masks that include this bit.</summary>
        public long[] Shared { get; } = new long[Kinds];

        /// <summary>Bounded, because the reasons are our own constants.</summary>
        public SortedDictionary<string, long> Reasons { get; } = new(StringComparer.Ordinal);

        public long this[Traffic what] => Own[(int)what] + Shared[(int)what];
    }
}
