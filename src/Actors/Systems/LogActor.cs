using Akka.Actor;
using Akka.Event;

namespace QuilActors.Actors.Systems;

/// <summary>Where the log of a node goes. Called by one thread at a time.</summary>
interface ILogSink
{
    /// <summary>Whether repeated warnings and errors are delivered individually instead of counted per
    /// minute.</summary>
    bool WantsRepeats => false;

    /// <summary>Takes one event; must not throw.</summary>
    void Write(LogEvent logEvent);
}

/// <summary>Forwards log events to a sink. Repeats of a warning or error within a minute are reported as a
/// count.</summary>
sealed class LogActor : ReceiveActor, IWithTimers
{
    readonly ILogSink _sink;
    readonly RepeatedErrors _repeated = new();

    public LogActor(ILogSink sink)
    {
        _sink = sink;
        Receive<LogEvent>(line =>
        {
            if (!_sink.WantsRepeats && !_repeated.LetsThrough(line))
                return;
            _sink.Write(line);
            if (!_repeated.IsEmpty && !Timers!.IsTimerActive(nameof(FlushRepeats)))
                Timers.StartSingleTimer(nameof(FlushRepeats), new FlushRepeats(), RepeatedErrors.Window);
        });
        Receive<FlushRepeats>(_ =>
        {
            var now = Context.System.Scheduler.Now.UtcDateTime;
            foreach (var line in _repeated.EndBefore(now - RepeatedErrors.Window))
                _sink.Write(line);
            if (!_repeated.IsEmpty)
                Timers!.StartSingleTimer(nameof(FlushRepeats), new FlushRepeats(), RepeatedErrors.Window);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    sealed record FlushRepeats;
}

/// <summary>Formats log sources and levels.</summary>
static class LogNames
{
    const string OfSystem = "ActorSystem(";

    /// <summary>The log source's name. Actor paths have the scheme quil://.</summary>
    public static string SourceName(this LogEvent line)
        => line.LogSource.StartsWith("akka://", StringComparison.Ordinal)
            ? $"quil{line.LogSource["akka".Length..]}"
            : line.LogSource.StartsWith(OfSystem, StringComparison.Ordinal) && line.LogSource[^1] == ')'
                ? line.LogSource[OfSystem.Length..^1]
                : line.LogSource;

    /// <summary>debug, info, warning or error.</summary>
    public static string Word(this LogLevel level) => level switch
    {
        LogLevel.DebugLevel => "debug",
        LogLevel.InfoLevel => "info",
        LogLevel.WarningLevel => "warning",
        _ => "error",
    };
}
