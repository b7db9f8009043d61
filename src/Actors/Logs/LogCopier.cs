using QuilActors.Actors.Apps;
using QuilActors.Protocols.Logs;

namespace QuilActors.Actors.Logs;

/// <summary>Sends this node's batches to one other member.</summary>
sealed class LogCopier(LogArchive archive)
{
    const int RequestBytesMax = 512 << 10;

    /// <summary>Where the member's copies end; null if that is unknown.</summary>
    Dictionary<SeriesId, long>? _ends;

    long _minute;

    /// <summary>Ends when the copy is complete, or makes no progress.</summary>
    public async Task RunAsync(AppMember member)
    {
        // It may have lost its disk, so even a complete copy is checked once a minute.
        (var last, _minute) = (_minute, archive.Now / TimeSpan.MillisecondsPerMinute);
        if (last != _minute && Lacking() is [])
            _ends = null;
        while (Lacking() is [_, ..] streams)
        {
            var (before, appends) = (_ends, _ends is null ? [] : await ReadAsync(streams));
            _ends = (await archive.AskAsync(member, new ArchiveRequest.Copy(appends)))?.Ranges?
                .ToDictionary(static one => one.Series, static one => one.Last);
            if (_ends is null || (before is not null && appends.All(one => EndOf(one.Series) == one.After)))
                return;
        }
    }

    long EndOf(SeriesId series) => _ends?.GetValueOrDefault(series) ?? 0;

    /// <summary>The smallest come first, so that a flood delays no other app.</summary>
    LogStream[] Lacking() => [.. archive.Store.Streams.Values
        .Where(one => one.Series.Author == archive.Members.Self && one.Last.Batch.Sequence > EndOf(one.Series))
        .OrderBy(static one => one.Bytes)];

    async Task<LogAppend[]> ReadAsync(LogStream[] streams)
    {
        var (appends, bytes) = (new List<LogAppend>(), 0);
        foreach (var stream in streams.TakeWhile(_ => bytes < RequestBytesMax))
        {
            var (after, batches) = (EndOf(stream.Series), new List<LogBatch>());
            await foreach (var batch in stream.FromAsync(one => one.Sequence > after))
            {
                batches.Add(batch);
                if ((bytes += batch.Bytes) >= RequestBytesMax)
                    break;
            }
            appends.Add(new(stream.Series, after, [.. batches]));
        }
        return [.. appends];
    }
}
