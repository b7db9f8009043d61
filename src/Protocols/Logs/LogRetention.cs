namespace QuilActors.Protocols.Logs;

/// <summary>How much of the logs one member keeps, including its copies.</summary>
/// <param name="AppBytesMax">For each kind of series of one app, or for the nodes' warnings.</param>
/// <param name="BytesMax">For all output and samples. Requests have half as much in addition.</param>
sealed record LogRetention(long AppBytesMax = 32 << 20, long BytesMax = 512 << 20)
{
    public const long KeepMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>Rows stay this much longer at most, so that they are deleted in bulk.</summary>
    public const long SlackMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The size to which each series must shrink. The largest ones shrink first, so a flood displaces neither
    /// a quiet app nor the last lines of a lost server.</summary>
    public Dictionary<SeriesId, long> Allot(IEnumerable<(SeriesId Id, long Bytes)> stored)
    {
        var sizes = stored.ToDictionary();
        var limited = sizes.Keys.Where(static id => id.Kind != SeriesKind.Samples);
        foreach (var app in limited.ToLookup(static id => (id.App, id.Kind)))
            Shrink(sizes, [.. app], AppBytesMax);
        foreach (var all in sizes.Keys.ToLookup(static id => id.Kind is SeriesKind.Lines or SeriesKind.Samples))
            Shrink(sizes, [.. all], all.Key ? BytesMax : BytesMax / 2);
        return sizes;
    }

    // It frees an eighth, so that it runs rarely.
    static void Shrink(Dictionary<SeriesId, long> sizes, SeriesId[] group, long bytesMax)
    {
        if (group.Sum(id => sizes[id]) <= bytesMax)
            return;
        var left = bytesMax - (bytesMax / 8);
        foreach (var (index, id) in group.OrderBy(id => sizes[id]).Index())
            left -= sizes[id] = Math.Min(sizes[id], left / (group.Length - index));
    }
}
