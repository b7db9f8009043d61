using QuilActors.Query.Sparql.Values;

namespace QuilActors.Query.Sparql.Indexing;

/// <summary>A set of <see cref="ValueKey"/>s, as ascending, disjoint, closed intervals.</summary>
sealed class ValueRanges
{
    /// <summary>Each interval costs a lookup in each index file, so a longer union is widened.</summary>
    const int IntervalsMax = 1024;

    ValueRanges(List<(long Low, long High)> intervals) => Intervals = intervals;

    public IReadOnlyList<(long Low, long High)> Intervals { get; }

    public static ValueRanges Between(ValueFamily family, double low, double high)
        => new([(ValueKey.Of(family, low), ValueKey.Of(family, high))]);

    /// <summary>A set that includes all of these.</summary>
    public static ValueRanges Union(IEnumerable<ValueRanges> sets)
    {
        var merged = new List<(long Low, long High)>();
        foreach (var (low, high) in sets.SelectMany(static set => set.Intervals).Order())
        {
            if (merged.Count == IntervalsMax || (merged.Count > 0 && low <= merged[^1].High))
                merged[^1] = (merged[^1].Low, Math.Max(merged[^1].High, high));
            else
                merged.Add((low, high));
        }
        return new ValueRanges(merged);
    }

    /// <param name="other">Null for no restriction.</param>
    public ValueRanges Intersect(ValueRanges? other)
    {
        if (other is null)
            return this;
        var common = new List<(long Low, long High)>();
        for (int i = 0, j = 0; i < Intervals.Count && j < other.Intervals.Count;)
        {
            var (left, right) = (Intervals[i], other.Intervals[j]);
            var (low, high) = (Math.Max(left.Low, right.Low), Math.Min(left.High, right.High));
            if (low <= high)
                common.Add((low, high));
            if (left.High < right.High) i++;
            else j++;
        }
        return new ValueRanges(common);
    }
}
