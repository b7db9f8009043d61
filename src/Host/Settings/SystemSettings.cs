using Akka.Configuration;

namespace QuilActors.Host.Settings;

/// <summary>Derives the Akka.NET configuration from a node's settings.</summary>
static class SystemSettings
{
    public static Config Of(NodeSettings settings) => ConfigurationFactory.ParseString($$"""
        akka.loglevel = {{Level(settings.Node.LogLevel)}}
        quil.dispatchers.prover.dedicated-thread-pool.thread-count = {{settings.Vdf.Threads}}
        """);

    static string Level(LogLevelSetting level) => level switch
    {
        LogLevelSetting.Debug => "DEBUG",
        LogLevelSetting.Info => "INFO",
        LogLevelSetting.Warning => "WARNING",
        _ => "ERROR",
    };
}
