namespace QuilActors.Protocols.Services.Apps;

/// <summary>The recent log entries of a node's apps, by serial. When a limit is reached, the oldest entries of the
/// largest logs are dropped.</summary>
/// <param name="origin">A random number at which sequence numbers start, so that a cursor from before a restart is
/// recognized.</param>
sealed class AppLogs(long origin)
{
    public const int BytesPerAppMax = 4 << 20, BytesMax = 64 << 20;

    readonly Dictionary<long, Log> _logs = [];
    long _count;

    public long Bytes { get; private set; }

    public void Add(DeployedApp app, long time, string callId, string text, CallSummary? summary)
    {
        if (!_logs.TryGetValue(app.Serial, out var log))
            _logs[app.Serial] = log = new Log();
        var entry = new AppLogEntry(origin + ++_count, time, callId, app.Version, text, summary);
        log.Entries.Enqueue(entry);
        log.Bytes += entry.Bytes;
        Bytes += entry.Bytes;
        Trim(log, BytesPerAppMax);
        if (Bytes > BytesMax)
            TrimLargest();
    }

    public void Remove(long serial)
    {
        if (_logs.Remove(serial, out var log))
            Bytes -= log.Bytes;
    }

    /// <summary>A copy of the entries that follow a position. An unknown position is the start of the log.</summary>
    public AppLogSlice After(long serial, long? position)
    {
        var (log, last) = (_logs.GetValueOrDefault(serial) ?? new Log(), origin + _count);
        var after = position is { } known && known >= origin && known <= last ? known : origin;
        return new AppLogSlice([.. log.Entries.SkipWhile(entry => entry.Sequence <= after)], last,
            HasMore: false, HasGap: position is not null && after < log.LastDropped);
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
            log.Bytes -= entry.Bytes;
            Bytes -= entry.Bytes;
        }
    }

    sealed class Log
    {
        public Queue<AppLogEntry> Entries { get; } = [];

        public int Bytes { get; set; }

        public long LastDropped { get; set; }
    }
}
