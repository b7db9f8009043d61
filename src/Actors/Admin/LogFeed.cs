using System.Text.Json;
using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Admin;

/// <summary>A log sink that copies each line to the admin feed before passing it on.</summary>
sealed class LogFeed(ILogSink log, AdminFeed feed) : ILogSink
{
    /// <summary>The type of the events in <see cref="AdminFeed.Logs"/>.</summary>
    public const string EventType = "log";

    public void Write(LogEvent logEvent)
    {
        ArgumentNullException.ThrowIfNull(logEvent);
        var line = new LogLine(new Instant(logEvent.Timestamp.Ticks), logEvent.LogLevel().Word(),
            logEvent.SourceName(), logEvent.Message.ToString() ?? "", logEvent.Cause?.ToString());
        feed.Logs.Add(EventType, JsonSerializer.SerializeToUtf8Bytes(line, AdminJson.Default.LogLine));
        log.Write(logEvent);
    }
}
