using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Logs;

/// <summary>Selects one page of lines from a stored series. It reads a bounded amount, so a page may be empty although
/// more follow.</summary>
static class LogSearch
{
    const int ScannedBytesMax = 64 << 20, RowCostBytes = 4 << 10;

    public static async Task<AppLogSlice> ReadAsync(LogStream? stream, AppLogQuery query, long position, long now)
    {
        if (stream is null)
            return new([], position, HasMore: false, HasGap: false);
        var (found, lines, bytes, scanned) = (new List<AppLogEntry>(), 0, 0, 0);
        var (next, hasMore) = (Math.Max(position, stream.Last.Batch.Sequence), false);
        long? searchedFrom = null;
        var end = await stream.FindAsync(one => one.Time > query.Until) ?? stream.Last;
        var batches = query.WantsNewest ? stream.BackwardsAsync(end.Number).Select(static row => row.Batch)
            : stream.FromAsync(one => one.Sequence > position && one.Time >= query.OldestAt(now));
        await foreach (var batch in batches.TakeWhile(one => one.Sequence <= end.Batch.Sequence))
        {
            var entries = batch.Entries();
            scanned += RowCostBytes + entries.Sum(static one => one.Bytes);
            foreach (var entry in entries.Where(one => one.Sequence > position && query.Matches(one, now)))
            {
                found.Add(entry);
                (lines, bytes) = (lines + entry.LineCount, bytes + entry.Bytes);
            }
            if (lines < query.Limit && bytes < AppLogSlice.BytesMax && scanned < ScannedBytesMax)
                continue;
            if (!query.WantsNewest && batch.Sequence < end.Batch.Sequence)
                (next, hasMore) = (batch.Sequence, true);
            if (query.WantsNewest && scanned >= ScannedBytesMax)
                searchedFrom = entries.Min(static one => one.Time);
            break;
        }
        var slice = new AppLogSlice([.. found.OrderBy(static one => one.Sequence)], next, hasMore, HasGap: false);
        return slice.Select(query, now) with { SearchedFrom = searchedFrom };
    }
}
