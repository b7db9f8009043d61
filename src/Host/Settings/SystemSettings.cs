using Akka.Configuration;

namespace QuilActors.Host.Settings;

/// <summary>Derives the Akka.NET configuration from a node's settings.</summary>
static class SystemSettings
{
    public static Config Of(NodeSettings settings) => ConfigurationFactory.ParseString($$"""
        akka.loglevel = {{Level(settings.Node.LogLevel)}}
        quil.dispatchers.prover.dedicated-thread-pool.thread-count = {{settings.Vdf.Threads}}
        """);

    /// <summary>A holder has no short timers, and the scheduler's ticks would be most of its idle work.</summary>
    public static Config OfHolder(NodeSettings settings)
        => ConfigurationFactory.ParseString("akka.scheduler.tick-duration = 250ms").WithFallback(Of(settings));

    static string Level(LogLevelSetting level) => level switch
    {
        LogLevelSetting.Debug => "DEBUG",
        LogLevelSetting.Info => "INFO",
        LogLevelSetting.Warning => "WARNING",
        _ => "ERROR",
    };
}
