using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace QuilActors.Host.Logging;

/// <summary>Forwards the logs of HTTP servers and gateways to the node's log, so that <c>quil log</c> shows
/// them.</summary>
sealed class ServerLog(ActorSystem system) : ILoggerProvider
{
    /// <param name="categoryName">A full type name; only its last part is logged.</param>
    public ILogger CreateLogger(string categoryName)
        => new Source(system.EventStream, categoryName[(categoryName.LastIndexOf('.') + 1)..]);

    public void Dispose()
    {
    }

    sealed class Source(EventStream events, string name) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Warning and < LogLevel.None;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            var text = formatter(state, exception);
            events.Publish(logLevel == LogLevel.Warning
                ? new Warning(exception, name, typeof(ServerLog), text)
                : new Error(exception, name, typeof(ServerLog), text));
        }
    }
}
