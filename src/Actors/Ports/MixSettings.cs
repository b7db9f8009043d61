using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Actors.Ports;

enum MixRun
{
    /// <summary>For a while after any member had something to send.</summary>
    OnDemand,
    Always,
    Off,
}

/// <summary><c>quil.mix</c>.</summary>
sealed record MixSettings
{
    public MixRun Run { get; init; }

    /// <summary>How long rounds continue after the last demand.</summary>
    public TimeSpan Awake { get; init; } = TimeSpan.FromMinutes(5);

    public MixRules Rules { get; init; } = new() { BoxBytes = SendMixed.BoxBytes };

    public MixMetrics? Metrics { get; init; }
}
