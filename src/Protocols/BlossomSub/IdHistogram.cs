namespace QuilActors.Protocols.BlossomSub;

/// <summary>A histogram of the number of message ids per received RPC.</summary>
sealed class IdHistogram
{
    readonly long[] _counts = new long[IdCounts.Limits.Count + 1];
    long _sum;

    /// <summary>Ignores an RPC without ids.</summary>
    public void Add(int ids)
    {
        if (ids == 0)
            return;
        var bucket = 0;
        while (bucket < IdCounts.Limits.Count && ids > IdCounts.Limits[bucket])
            bucket++;
        _counts[bucket]++;
        _sum += ids;
    }

    public IdCounts Read() => new([.. _counts], _sum);
}

/// <summary>A histogram at one moment.</summary>
/// <param name="Counts">RPCs with at most <see cref="Limits"/>[i] ids and more than the limit before; the last count is
/// of all that have more.</param>
/// <param name="Sum">Ids in all.</param>
sealed record IdCounts(IReadOnlyList<long> Counts, long Sum)
{
    public static IReadOnlyList<int> Limits { get; } = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000];
}

/// <summary>The ids in IHAVE, IWANT and IDONTWANT that peers sent.</summary>
sealed record ControlIds(IdCounts IHave, IdCounts IWant, IdCounts IDontWant);
