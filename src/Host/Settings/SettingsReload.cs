namespace QuilActors.Host.Settings;

/// <summary>How a running node gets new settings.</summary>
/// <param name="Load">Reads the settings that a start would have now.</param>
/// <param name="RestartAsync">Makes the process stop its node in order, and start it with those.</param>
sealed record SettingsReload(Func<NodeSettings> Load, Func<Task> RestartAsync);
