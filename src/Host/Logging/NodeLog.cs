using System.Text.Encodings.Web;
using System.Text.Json;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host;

/// <summary>The log of a node: one JSON object per line with time, level, source and message.</summary>
sealed class NodeLog(TextWriter output) : ILogSink
{
    const int FramesMax = 12;

    static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    readonly Lock _gate = new();

    public void Write(LogEvent logEvent)
    {
        ArgumentNullException.ThrowIfNull(logEvent);
        Write(logEvent.Timestamp.Ticks, logEvent.LogLevel().Word(), logEvent.SourceName(),
            logEvent.Message.ToString(), logEvent.Cause);
    }

    /// <summary>Logs a line without the actor system.</summary>
    public void Info(string message) => Write(DateTime.UtcNow.Ticks, "info", "quil", message, null);

    internal void Warning(string message)
        => Write(DateTime.UtcNow.Ticks, LogLevel.WarningLevel.Word(), "quil", message, null);

    /// <summary>Shortens an exception to its messages, its innermost stack frames and this program's frames, without
    /// duplicates. In full, a lost database connection takes 30 kB, which log collectors truncate or drop.</summary>
    static string TextOf(Exception cause)
    {
        var frames = 0;
        return string.Join('\n', cause.ToString().ReplaceLineEndings("\n").Split('\n').Distinct().Where(line
            => !line.StartsWith("   at ", StringComparison.Ordinal) || ++frames <= FramesMax
                || line.StartsWith($"   at {nameof(QuilActors)}.", StringComparison.Ordinal)));
    }

    void Write(long utcTicks, string level, string source, string? message, Exception? cause)
    {
        using var line = new MemoryStream();
        using (var json = new Utf8JsonWriter(line, Options))
        {
            json.WriteStartObject();
            json.WriteString("time", InstantConverter.ToText(new Instant(utcTicks)));
            json.WriteString("level", level);
            json.WriteString("source", source);
            json.WriteString("message", message);
            if (cause is not null)
                json.WriteString("cause", TextOf(cause));
            json.WriteEndObject();
        }
        lock (_gate)
        {
            try
            {
                output.WriteLine(System.Text.Encoding.UTF8.GetString(line.ToArray()));
            }
            catch (IOException)
            {
                // The disk is full or the reader is gone: keep running without the log.
            }
        }
    }
}
