using System.Text.Json;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Logs;

/// <summary>What this node has in memory for the store: its apps' lines, requests and samples, and its own
/// warnings. One task stores them, and any may read.</summary>
/// <param name="hasRequests">See <see cref="LogArchive.HasRequests"/>. Until then, their lines wait.</param>
sealed class OwnLogs(NodePorts ports, Func<bool> hasRequests)
{
    /// <summary>Per app and flush. It exceeds what one process may print meanwhile.</summary>
    const int FlushBytesMax = 2 << 20;

    const int WarningCharsMax = 8_192, SequenceBitsPerMillisecond = 20;

    /// <summary>More entries than a reader can have seen beyond the stored ones.</summary>
    const long RestartGap = 1L << 30;

    readonly AppLogs _warnings = new(origin: 0);
    volatile AppRuntime? _apps;
    ulong _lastWarning;
    long _base, _minute;

    public bool HasApps => _apps is not null;

    public bool HasBacklog => Storable().Any(static one => one.Logs.HasBacklog);

    /// <summary>The position that all entries of this run follow.</summary>
    public long Start => _base;

    /// <param name="onBacklog">See <see cref="AppLogs.OnBacklog"/>.</param>
    public void Attach(AppRuntime runtime, Action onBacklog)
    {
        _apps = runtime;
        foreach (var (_, logs) in OfApps())
            logs.OnBacklog = onBacklog;
    }

    /// <summary>Makes this run's sequence numbers exceed the stored ones. After the loss of the disk, the time makes
    /// them exceed those of the copies.</summary>
    public void Begin(LogStore store, long now)
    {
        if (_base != 0)
            return;
        _minute = now / TimeSpan.MillisecondsPerMinute;
        _base = store.Streams.Keys.Where(id => id.Author == ports.Identity.PublicKey)
            .Select(id => store.EndOf(id) + RestartGap).Append(now << SequenceBitsPerMillisecond).Max();
    }

    public bool HasNews(long now) => now / TimeSpan.MillisecondsPerMinute != _minute
        || ports.Feed.Logs.Last != _lastWarning || Storable().Any(static one => one.Logs.HasUnstored);

    /// <summary>The entries in memory that follow a stored position.</summary>
    public AppLogSlice After(SeriesId series, long position)
    {
        var logs = series.App == SeriesId.Node ? _warnings : Array.Find(OfApps(), one => one.Kind == series.Kind).Logs;
        if (logs is null)
            return new([], position, HasMore: false, HasGap: false);
        var slice = logs.After(series.App, position - _base + logs.Origin);
        return slice with { Entries = Renumber(logs, slice.Entries), Next = slice.Next - logs.Origin + _base };
    }

    /// <summary>The sample of the minute that is not stored yet; null if the app has used nothing in it.</summary>
    public AppSample? SampleOf(long app)
    {
        _apps?.MeasureUsage();
        return _apps?.Activity.PeekSample(app) is { } sample ? sample with { Minute = _minute } : null;
    }

    /// <summary>The same for its requests.</summary>
    public RequestSummary? SummaryOf(long app) => _apps?.Requests.Summarize(app, _minute);

    /// <param name="store">Null if there is no room. Lines then wait in memory for as long as they fit.</param>
    public async Task FlushAsync(LogStore? store, long now)
    {
        CollectWarnings();
        _apps?.Requests.WriteNotes();
        var samples = TakeSamples(store, now);
        if (store is null)
            return;
        var parts = Storable().SelectMany(static one => one.Logs.Unstored(FlushBytesMax),
            static (one, lines) => (one.Kind, one.Logs, lines)).ToList();
        await store.AppendAsync(samples.Concat(parts.Select(part => LogBatch.Of(
            IdOf(part.lines.App, part.Kind), ports.Identity.Name, Renumber(part.Logs, part.lines.Entries)))));
        parts.ForEach(static part => part.Logs.MarkStored(part.lines));
    }

    public SeriesId IdOf(long app, SeriesKind kind) => new(ports.Identity.PublicKey, app, kind);

    (SeriesKind Kind, AppLogs Logs)[] OfApps() => _apps is not { } apps ? [] :
    [
        (SeriesKind.Lines, apps.Activity.Logs), (SeriesKind.Requests, apps.Requests.LinesOf(LogPart.Requests)),
        (SeriesKind.Problems, apps.Requests.LinesOf(LogPart.Problems)),
    ];

    IEnumerable<(SeriesKind Kind, AppLogs Logs)> Storable()
        => OfApps().Where(one => one.Kind == SeriesKind.Lines || hasRequests()).Prepend((SeriesKind.Lines, _warnings));

    AppLogEntry[] Renumber(AppLogs logs, IEnumerable<AppLogEntry> entries)
        => [.. entries.Select(one => one with { Sequence = one.Sequence - logs.Origin + _base })];

    LogBatch[] TakeSamples(LogStore? store, long now)
    {
        (var ended, _minute) = (_minute, now / TimeSpan.MillisecondsPerMinute);
        if (ended == _minute || _apps is not { } apps)
            return [];
        apps.MeasureUsage();
        var samples = apps.Activity.TakeSamples().Select(
            one => (Id: IdOf(one.Key, SeriesKind.Samples), Payload: (one.Value with { Minute = ended }).Encode()));
        var summaries = apps.Requests.EndMinute(ended).Where(_ => hasRequests()).Select(
            one => (Id: IdOf(one.Serial, SeriesKind.RequestSummaries), Payload: LogBatch.PayloadOf(one.Summary)));
        return store is null ? [] :
        [
            .. samples.Concat(summaries).Select(one => new LogBatch(
                one.Id, ports.Identity.Name, Math.Max(now, store.EndOf(one.Id) + 1), now, one.Payload)),
        ];
    }

    /// <summary>Other members read these, so the lines about this node's chats are left out.</summary>
    void CollectWarnings()
    {
        var ring = ports.Feed.Logs;
        _lastWarning = Math.Max(_lastWarning, ring.Oldest - 1);
        foreach (var item in ring.Last == _lastWarning ? [] : ring.Read(_lastWarning).Events)
        {
            _lastWarning = item.Id;
            var line = JsonSerializer.Deserialize(item.Data.Span, AdminJson.Default.LogLine)!;
            var text = $"[{line.Level}] {line.Source}: {line.Message}\n{line.Cause}";
            if (line.Level is "warning" or "error" && !PrivateActors.AreNamedIn(text))
                _warnings.Add(SeriesId.Node, line.Time.UnixMilliseconds, string.Concat(text.Take(WarningCharsMax)));
        }
    }
}
