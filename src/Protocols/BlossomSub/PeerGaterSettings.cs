using QuilActors.Protocols.Scoring;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>When and how an overloaded node chooses whose messages it takes. Decays are factors per second.</summary>
sealed record PeerGaterSettings
{
    const double ToZero = 0.01;

    /// <summary>Off by default, because good peers that share an address with bad ones would suffer too.</summary>
    public bool Enabled { get; init; }

    /// <summary>The ratio of throttled to validated messages that activates the gater.</summary>
    public double Threshold { get; init; } = 0.33;

    /// <summary>The gater deactivates after this long without throttling.</summary>
    public TimeSpan Quiet { get; init; } = TimeSpan.FromSeconds(60);

    public double RejectWeight { get; init; } = 16;

    public double IgnoreWeight { get; init; } = 1;

    public double DuplicateWeight { get; init; } = 0.125;

    /// <summary>Decays the node's own counts to zero in 2 minutes.</summary>
    public double GlobalDecay { get; init; }
        = Decay.Factor(TimeSpan.FromMinutes(2), TimeSpan.FromSeconds(1), ToZero);

    /// <summary>Decays a source's counts to zero in an hour.</summary>
    public double SourceDecay { get; init; } = Decay.Factor(TimeSpan.FromHours(1), TimeSpan.FromSeconds(1), ToZero);

    public double DecayToZero { get; init; } = ToZero;

    /// <summary>How long a source is remembered without a connection.</summary>
    public TimeSpan Retain { get; init; } = TimeSpan.FromHours(6);

    /// <summary>The most sources tracked; the one disconnected longest is evicted first.</summary>
    public int SourcesMax { get; init; } = 4096;
}
