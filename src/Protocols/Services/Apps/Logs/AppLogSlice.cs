namespace QuilActors.Protocols.Services.Apps;

/// <summary>One member's part of an <see cref="AppLogPage"/>.</summary>
/// <param name="Next">The position from which to continue after all of these entries.</param>
/// <param name="HasGap">Whether entries after the requested position have been dropped.</param>
sealed record AppLogSlice(IReadOnlyList<AppLogEntry> Entries, long Next, bool HasMore, bool HasGap)
{
    /// <summary>Keeps a slice within one peer message even if JSON escapes every character.</summary>
    public const int BytesMax = 2 << 20;

    /// <summary>The time at which a search for the newest entries reached its limit; null if it did not.</summary>
    public long? SearchedFrom { get; init; }

    /// <summary>Joins the answers to one query from several copies of a log, each of which may lack entries.</summary>
    public static AppLogSlice Union(IReadOnlyList<AppLogSlice> slices)
    {
        var cut = slices.Where(static one => one.HasMore).Min(static one => (long?)one.Next);
        var entries = slices.SelectMany(static one => one.Entries).Where(entry => !(entry.Sequence > cut))
            .DistinctBy(static entry => entry.Sequence).OrderBy(static entry => entry.Sequence);
        return new([.. entries], cut ?? slices.Max(static one => one.Next), HasMore: cut is not null,
            slices.Any(static one => one.HasGap))
        { SearchedFrom = slices.Max(static one => one.SearchedFrom) };
    }

    /// <summary>The entries that match a query and fit into a page.</summary>
    public AppLogSlice Select(AppLogQuery query, long now)
    {
        var matches = Entries.Where(entry => query.Matches(entry, now)).ToList();
        if (query.WantsNewest)
            return this with { Entries = matches[^CountFitting(Enumerable.Reverse(matches), query.Limit)..] };
        var count = CountFitting(matches, query.Limit);
        return count == matches.Count ? this with { Entries = matches }
            : new AppLogSlice(matches[..count], matches[count].Sequence - 1, HasMore: true, HasGap);
    }

    /// <summary>How many of the first entries make up a page; at least one if there is any.</summary>
    public static int CountFitting(IEnumerable<AppLogEntry> entries, int limit)
    {
        var (count, lines, bytes) = (0, 0, 0);
        foreach (var entry in entries)
        {
            (count, lines, bytes) = (count + 1, lines + entry.LineCount, bytes + entry.Bytes);
            if (lines >= Math.Min(limit, AppLogQuery.LimitMax) || bytes >= BytesMax)
                break;
        }
        return count;
    }
}
