using QuilActors.Protocols.Comms.Groups;

namespace QuilActors.Actors.Ports;

/// <summary>Configurable limits of private messaging.</summary>
sealed record CommsSettings
{
    public int SessionsMax { get; init; } = 10_000;

    /// <summary>Messages that wait for one peer.</summary>
    public int OutboxMax { get; init; } = 1_000;

    /// <summary>An idle session is passivated after this time.</summary>
    public TimeSpan Idle { get; init; } = TimeSpan.FromMinutes(10);

    public GroupSettings Groups { get; init; } = new();
}
