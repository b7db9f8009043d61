namespace QuilActors.Protocols.Services.Apps;

/// <summary>The next entries of an app's log that are not stored yet.</summary>
sealed record UnstoredLines(long App, IReadOnlyList<AppLogEntry> Entries);

/// <summary>The recent log entries of a node's apps, by serial. When a limit is reached, the oldest entries of the
/// largest logs and services are dropped. Thread-safe.</summary>
/// <param name="origin">A random number at which sequence numbers start, so that a cursor from before a restart is
/// recognized.</param>
/// <param name="totalBytesMax">For all apps.</param>
sealed class AppLogs(long origin, int totalBytesMax = AppLogs.BytesMax)
{
    /// <summary>For each app. The largest burst that <see cref="OutputLines"/> admits takes about 9 MiB.</summary>
    public const int StoredBytesMax = 4 << 20, WaitingBytesMax = 32 << 20;

    /// <summary>An app with this much waiting should be stored at once.</summary>
    public const int BacklogBytes = 2 << 20;

    public const int BytesMax = 64 << 20;

    readonly Lock _lock = new();
    readonly Dictionary<long, LogBuffer> _logs = [];
    long _count;

    public long Bytes { get; private set; }

    public long Origin => origin;

    /// <summary>Is called when an app reaches <see cref="BacklogBytes"/>, on any thread. It must not block.</summary>
    public Action? OnBacklog { get; set; }

    public bool HasUnstored => HasWaiting(1);

    public bool HasBacklog => HasWaiting(BacklogBytes);

    public void Add(DeployedApp app, long time, string callId, string text, CallSummary? summary)
    {
        lock (_lock)
            Enqueue(app.Serial, new(origin + ++_count, time, callId, app.Version, text, summary));
    }

    /// <param name="host">The name of the host that has sent it, if any.</param>
    public void Add(long serial, long time, string text, string? host = null, int version = 0)
    {
        var source = host is null ? "" : AppLogEntry.HostMark + host;
        lock (_lock)
            Enqueue(serial, new(origin + ++_count, time, source, version, text, null));
    }

    public void Remove(long serial)
    {
        lock (_lock)
        {
            if (_logs.Remove(serial, out var log))
                Bytes -= log.Bytes;
        }
    }

    /// <summary>A copy of the entries that follow a position. An unknown position is the start of the log.</summary>
    public AppLogSlice After(long serial, long? position)
    {
        lock (_lock)
        {
            var (log, last) = (_logs.GetValueOrDefault(serial) ?? new(), origin + _count);
            var after = position is { } known && known >= origin && known <= last ? known : origin;
            return new AppLogSlice([.. log.Entries.SkipWhile(entry => entry.Sequence <= after)], last,
                HasMore: false, HasGap: position is not null && after < log.LastDropped);
        }
    }

    /// <param name="bytesMax">For each app. The entry that reaches it is the last.</param>
    public List<UnstoredLines> Unstored(int bytesMax)
    {
        lock (_lock)
        {
            return [.. _logs.Where(static one => one.Value.WaitingBytes > 0)
                .Select(one => new UnstoredLines(one.Key, one.Value.Take(bytesMax)))];
        }
    }

    public void MarkStored(UnstoredLines lines)
    {
        lock (_lock)
        {
            if (_logs.GetValueOrDefault(lines.App) is not { } log)
                return;
            Bytes -= log.Bytes;
            log.MarkStored(lines.Entries[^1].Sequence);
            log.TrimStored(StoredBytesMax);
            Bytes += log.Bytes;
        }
    }

    bool HasWaiting(int bytes)
    {
        lock (_lock)
            return _logs.Values.Any(log => log.WaitingBytes >= bytes);
    }

    void Enqueue(long serial, AppLogEntry entry)
    {
        if (!_logs.TryGetValue(serial, out var log))
            _logs[serial] = log = new();
        Bytes -= log.Bytes;
        log.Add(entry);
        if (log.WaitingBytes >= BacklogBytes && log.WaitingBytes - entry.Bytes < BacklogBytes)
            OnBacklog?.Invoke();
        // Each trim frees an eighth, so that it runs rarely.
        if (log.WaitingBytes > WaitingBytesMax)
            log.TrimWaiting(WaitingBytesMax - (WaitingBytesMax / 8), sparesTaken: true);
        Bytes += log.Bytes;
        if (Bytes > totalBytesMax)
            TrimLargest(totalBytesMax - (totalBytesMax / 8));
    }

    /// <summary>Stored entries go first, since they are not lost.</summary>
    void TrimLargest(int bytesMax)
    {
        Shrink(StoredBytesMax, static (log, cap) => log.TrimStored(cap));
        Shrink(WaitingBytesMax, static (log, cap) => log.TrimWaiting(cap, sparesTaken: cap > 2 * BacklogBytes));

        void Shrink(int cap, Action<LogBuffer, int> trim)
        {
            while (Bytes > bytesMax && cap > 0)
            {
                cap = cap * 7 / 8;
                foreach (var log in _logs.Values)
                    trim(log, cap);
                Bytes = _logs.Values.Sum(static log => (long)log.Bytes);
            }
        }
    }
}
