namespace QuilActors.Protocols.Services.Apps;

/// <summary>The next entries of an app's log that are not stored yet.</summary>
/// <param name="Count">How many entries the log has had up to the last of them.</param>
sealed record UnstoredLines(long App, IReadOnlyList<AppLogEntry> Entries, long Count);

/// <summary>The recent log entries of a node's apps, by serial. When a limit is reached, the oldest entries of the
/// largest logs are dropped. Thread-safe.</summary>
/// <param name="origin">A random number at which sequence numbers start, so that a cursor from before a restart is
/// recognized.</param>
sealed class AppLogs(long origin)
{
    public const int BytesPerAppMax = 4 << 20, BytesMax = 64 << 20;

    readonly Lock _lock = new();
    readonly Dictionary<long, Log> _logs = [];
    long _count;

    public long Bytes { get; private set; }

    public long Origin => origin;

    public bool HasUnstored
    {
        get
        {
            lock (_lock)
                return _logs.Values.Any(static log => log.HasUnstored);
        }
    }

    public void Add(DeployedApp app, long time, string callId, string text, CallSummary? summary)
    {
        lock (_lock)
            Enqueue(app.Serial, new(origin + ++_count, time, callId, app.Version, text, summary));
    }

    public void Add(long serial, long time, string text)
    {
        lock (_lock)
            Enqueue(serial, new(origin + ++_count, time, "", 0, text, null));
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
            var (log, last) = (_logs.GetValueOrDefault(serial) ?? new Log(), origin + _count);
            var after = position is { } known && known >= origin && known <= last ? known : origin;
            return new AppLogSlice([.. log.Entries.SkipWhile(entry => entry.Sequence <= after)], last,
                HasMore: false, HasGap: position is not null && after < log.LastDropped);
        }
    }

    /// <summary>A note takes the place of the entries that were dropped before they could be stored.</summary>
    /// <param name="bytesMax">For each app. The entry that reaches it is the last.</param>
    public List<UnstoredLines> Unstored(int bytesMax)
    {
        lock (_lock)
            return [.. _logs.Where(static one => one.Value.HasUnstored).Select(one => Next(one.Key, one.Value))];

        UnstoredLines Next(long serial, Log log)
        {
            var (lost, bytes) = (log.Dropped - log.Stored, 0);
            var entries = log.Entries.Skip((int)Math.Max(0, -lost))
                .TakeWhile(entry => (bytes += entry.Bytes) - entry.Bytes < bytesMax).ToList();
            var count = Math.Max(log.Dropped, log.Stored) + entries.Count;
            if (lost > 0)
            {
                entries.Insert(0, new(log.LastDropped, entries[0].Time, "", entries[0].Version,
                    $"{lost} entries were dropped: they came too fast, or the disk was nearly full", null));
            }
            return new(serial, entries, count);
        }
    }

    public void MarkStored(UnstoredLines lines)
    {
        lock (_lock)
            _logs.GetValueOrDefault(lines.App)?.Stored = lines.Count;
    }

    void Enqueue(long serial, AppLogEntry entry)
    {
        if (!_logs.TryGetValue(serial, out var log))
            _logs[serial] = log = new Log();
        log.Entries.Enqueue(entry);
        log.Bytes += entry.Bytes;
        Bytes += entry.Bytes;
        Trim(log, BytesPerAppMax);
        if (Bytes > BytesMax)
            TrimLargest();
    }

    // It frees an eighth of the total, so that it runs rarely.
    void TrimLargest()
    {
        for (var cap = BytesPerAppMax; Bytes > BytesMax - BytesMax / 8; cap = cap * 7 / 8)
        {
            foreach (var log in _logs.Values)
                Trim(log, cap);
        }
        foreach (var log in _logs.Values)
            log.Entries.TrimExcess();
    }

    void Trim(Log log, int bytesMax)
    {
        while (log.Bytes > bytesMax)
        {
            var entry = log.Entries.Dequeue();
            log.LastDropped = entry.Sequence;
            log.Dropped++;
            log.Bytes -= entry.Bytes;
            Bytes -= entry.Bytes;
        }
    }

    sealed class Log
    {
        public Queue<AppLogEntry> Entries { get; } = [];

        public int Bytes { get; set; }

        public long LastDropped { get; set; }

        /// <summary>How many entries have left the queue.</summary>
        public long Dropped { get; set; }

        /// <summary>How many of all its entries are stored, or counted in a note.</summary>
        public long Stored { get; set; }

        public bool HasUnstored => Entries.Count > 0 && Dropped + Entries.Count > Stored;
    }
}
