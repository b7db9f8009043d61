using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Topics;

/// <summary>The settings of /user/topics and its children.</summary>
sealed record TopicsSettings
{
    public RouterSettings Router { get; init; } = new();

    /// <summary>Where to find the router's direct peers, each with its /p2p/ id.</summary>
    public IReadOnlyList<Multiaddr> DirectAddresses { get; init; } = [];

    /// <summary>A validation that takes longer counts as a local fault.</summary>
    public TimeSpan ValidationTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The frames of busy peers are held while this many messages await signature checks or validators.
    /// </summary>
    public int ChecksPendingHigh { get; init; } = 512;

    /// <summary>The longest that a frame is held. Long enough to ride out a brief lack of processor time.</summary>
    public TimeSpan FrameHeldMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A heartbeat that takes a larger share of its interval logs a warning.</summary>
    public double SlowHeartbeatShare { get; init; } = 0.1;

    /// <summary>How often all scores are read and published.</summary>
    public TimeSpan ScoresInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How messages are signed and checked.</summary>
    public SignatureScheme Signatures { get; init; } = SignatureScheme.Ed25519;

    /// <summary>Actors that check signatures side by side.</summary>
    public int Verifiers { get; init; } = 2;
}
