using System.Text.Json;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Logs;

/// <summary>What this node has in memory for the store: its apps' lines and samples, and its own warnings. One task
/// stores them, and any may read.</summary>
sealed class OwnLogs(NodePorts ports)
{
    /// <summary>Per app and flush. It exceeds what one process may print meanwhile.</summary>
    const int FlushBytesMax = 2 << 20;

    const int WarningCharsMax = 8_192, SequenceBitsPerMillisecond = 20;

    /// <summary>More entries than a reader can have seen beyond the stored ones.</summary>
    const long RestartGap = 1L << 30;

    readonly AppLogs _warnings = new(origin: 0);
    volatile AppLogs? _apps;
    AppSampler? _sampler;
    ulong _lastWarning;
    long _base, _minute;

    public bool HasApps => _apps is not null;

    public bool HasBacklog => _apps?.HasBacklog == true;

    /// <param name="onBacklog">See <see cref="AppLogs.OnBacklog"/>.</param>
    public void Attach(AppRuntime runtime, Action onBacklog)
        => (runtime.Activity.Logs.OnBacklog, _sampler, _apps) = (onBacklog, new(runtime), runtime.Activity.Logs);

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
        || ports.Feed.Logs.Last != _lastWarning || _warnings.HasUnstored || _apps?.HasUnstored == true;

    /// <summary>The entries in memory that follow a stored position.</summary>
    public AppLogSlice After(long app, long position)
    {
        if ((app == SeriesId.Node ? _warnings : _apps) is not { } logs)
            return new([], position, HasMore: false, HasGap: false);
        var slice = logs.After(app, position - _base + logs.Origin);
        return slice with { Entries = Renumber(logs, slice.Entries), Next = slice.Next - logs.Origin + _base };
    }

    /// <param name="store">Null if there is no room. Lines then wait in memory for as long as they fit.</param>
    public async Task FlushAsync(LogStore? store, long now)
    {
        CollectWarnings();
        var samples = TakeSamples(store, now);
        if (store is null)
            return;
        var parts = new[] { _warnings, _apps }.OfType<AppLogs>()
            .SelectMany(static logs => logs.Unstored(FlushBytesMax), static (logs, lines) => (logs, lines)).ToList();
        await store.AppendAsync(samples.Concat(parts.Select(part => LogBatch.Of(
            IdOf(part.lines.App, SeriesKind.Lines), ports.Identity.Name, Renumber(part.logs, part.lines.Entries)))));
        parts.ForEach(static part => part.logs.MarkStored(part.lines));
    }

    SeriesId IdOf(long app, SeriesKind kind) => new(ports.Identity.PublicKey, app, kind);

    AppLogEntry[] Renumber(AppLogs logs, IEnumerable<AppLogEntry> entries)
        => [.. entries.Select(one => one with { Sequence = one.Sequence - logs.Origin + _base })];

    LogBatch[] TakeSamples(LogStore? store, long now)
    {
        (var ended, _minute) = (_minute, now / TimeSpan.MillisecondsPerMinute);
        return ended == _minute || _sampler?.Take() is not { } samples || store is null ? [] :
        [
            .. from sample in samples
               let id = IdOf(sample.Key, SeriesKind.Samples)
               select new LogBatch(id, ports.Identity.Name, Math.Max(now, store.EndOf(id) + 1), now,
                   (sample.Value with { Minute = ended }).Encode()),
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
