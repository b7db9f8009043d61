using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Logs;

/// <summary>/user/logs/export: follows this node's logs, and sends each line to the collector at least once. The logs
/// are its queue, so an outage costs no memory, and no app waits for it.</summary>
sealed class LogExportActor : ReceiveActor, IWithTimers
{
    const int BatchLines = 2_000;

    /// <summary>Fewer are no reason for a warning, since a connection may just have been closed.</summary>
    const int FailuresReported = 3;

    /// <summary>Older lines are given up, so that one which the collector always refuses cannot block the rest.
    /// </summary>
    const long AgeMsMax = TimeSpan.MillisecondsPerHour;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    static readonly ExponentialBackoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    /// <summary>With any cursor, a page has the oldest lines after the position.</summary>
    static readonly AppLogQuery NextPage = new("") { Cursor = "", Limit = BatchLines };

    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly NodePorts _ports;
    readonly LogArchive _archive;
    readonly ILogCollector _collector;

    /// <summary>What the collector has accepted.</summary>
    Dictionary<SeriesId, long> _positions = [];

    /// <summary>The lines that were given up since the last warning.</summary>
    long _expired;

    int _failures;

    LogExportActor(NodePorts ports, LogArchive archive)
    {
        (_ports, _archive, _collector) = (ports, archive, ports.LogCollector!);
        ReceiveAsync(Background.Handler<ExportLogs>(async _ =>
        {
            var (sender, self) = (Sender, Self);
            var pause = _archive.IsLoaded ? await ExportAsync() : Interval;
            Timers.StartSingleTimer(nameof(ExportLogs), new ExportLogs(), pause);
            if (!sender.IsNobody() && !sender.Equals(self))
                sender.Tell(_failures == 0);
        }));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, LogArchive archive)
        => NodeProps.Of(() => new LogExportActor(ports, archive));

    protected override void PreStart() => Timers.StartSingleTimer(nameof(ExportLogs), new ExportLogs(), Interval);

    /// <summary>Sends a page of each log, so that a flood delays no other.</summary>
    /// <returns>The pause before the next round.</returns>
    async Task<TimeSpan> ExportAsync()
    {
        var (logs, lines, hasMore, expired) = (OwnSeries(), new List<ExportedLine>(), false, 0);
        _positions = logs.ToDictionary(
            static one => one.Id, one => _positions.GetValueOrDefault(one.Id, _archive.Own.Start));
        var read = new Dictionary<SeriesId, long>();
        foreach (var (id, app, part) in logs)
        {
            if (await TryReadAsync(id) is not { } page)
                continue;
            var oldest = _archive.Now - AgeMsMax;
            foreach (var line in page.Entries.SelectMany(one => one.Lines(_ports.Identity.Name)))
            {
                if (line.Time < oldest)
                    expired++;
                else
                    lines.Add(new(app, line with { Part = part }));
            }
            (read[id], hasMore) = (page.Next, hasMore || page.HasMore);
            if (lines.Count >= BatchLines && !await SendAsync())
                return Retries.At(_failures - 1);
        }
        if (!await SendAsync())
            return Retries.At(_failures - 1);
        if (hasMore)
            return TimeSpan.FromMilliseconds(1);
        if (_expired > 0)
            _log.Warning("{0} lines were not sent to {1}, because they were an hour old", _expired, _collector.Address);
        _expired = 0;
        return Interval;

        async Task<bool> SendAsync()
        {
            if (lines is not [] && !Report(await _collector.SendAsync([.. lines])))
                return false;
            foreach (var (id, position) in read)
                _positions[id] = position;
            (_expired, expired) = (_expired + expired, 0);
            read.Clear();
            lines.Clear();
            return true;
        }
    }

    /// <returns>Null if the journal fails, which the store reports.</returns>
    async Task<AppLogSlice?> TryReadAsync(SeriesId id)
    {
        try
        {
            return await _archive.ReadAsync(new ArchiveRequest.ReadLines(id, NextPage, _positions[id]));
        }
        catch (Exception e) when (e is IOException or IStoreFault)
        {
            return null;
        }
    }

    List<(SeriesId Id, string? App, LogPart Part)> OwnSeries() =>
    [
        (_archive.Own.IdOf(SeriesId.Node, SeriesKind.Lines), null, LogPart.Output),
        .. from part in Enum.GetValues<LogPart>()
           from app in _ports.Apps?.Directory.All() ?? []
           select (_archive.Own.IdOf(app.Serial, SeriesId.KindOf(part)), (string?)app.Name, part),
    ];

    bool Report(bool isAccepted)
    {
        _failures = isAccepted ? 0 : _failures + 1;
        _archive.ExportProblem = _failures < FailuresReported ? null : $"{_collector.Address} does not accept logs";
        if (_failures == FailuresReported)
            _log.Warning("{0}; lines wait for up to an hour; check quil.logs.endpoint", _archive.ExportProblem);
        return isAccepted;
    }
}
