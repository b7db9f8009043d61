using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Stripes;

/// <summary>The steward's intervals and limits. None of them affects safety.</summary>
sealed record StorageTuning
{
    public static StorageTuning Mainnet { get; } = new();

    public static StorageTuning Devnet { get; } = new()
    {
        RoundInterval = TimeSpan.FromSeconds(2),
        StripeAfter = TimeSpan.FromSeconds(10),
        AuditInterval = TimeSpan.FromSeconds(5),
        LostAfter = TimeSpan.FromSeconds(30),
        DeleteAfter = TimeSpan.FromSeconds(60),
        RecoveryInterval = TimeSpan.FromSeconds(30),
    };

    /// <summary>Bytes per second that repairs, drains, rewrites and verification may transfer together.</summary>
    public long Rate { get; init; } = 32 << 20;

    /// <summary>How long a block waits for others to fill its stripe.</summary>
    public TimeSpan StripeAfter { get; init; } = TimeSpan.FromMinutes(10);

    public TimeSpan AuditInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long a holder may be silent before its pieces are rebuilt elsewhere.</summary>
    public TimeSpan LostAfter { get; init; } = TimeSpan.FromHours(24);

    /// <summary>How long pieces are kept after nothing needs them.</summary>
    public TimeSpan DeleteAfter { get; init; } = TimeSpan.FromHours(24);

    /// <summary>The least time between two automatic recovery points.</summary>
    public TimeSpan RecoveryInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>The pause after a round that found nothing to do.</summary>
    public TimeSpan RoundInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The length of a piece of a full stripe. Simulations use less than the format allows.</summary>
    public int PieceBytes { get; init; } = ErasureCode.PieceBytesMax;

    /// <summary>Bytes of pieces that one step keeps in memory, unless a single stripe has more.</summary>
    public long BatchBytes { get; init; } = 48 << 20;

    /// <summary>How often each holder is asked for its state, and failed work is tried again.</summary>
    public TimeSpan PollInterval => TimeSpan.FromTicks(Math.Min(AuditInterval.Ticks, TimeSpan.TicksPerMinute));

    public static StorageTuning Of(ConsensusProfile profile)
        => profile.Name == ConsensusProfile.Mainnet.Name ? Mainnet : Devnet;
}
