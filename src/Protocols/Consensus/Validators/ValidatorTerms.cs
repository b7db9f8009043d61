using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>The constants of open consensus.</summary>
sealed record ValidatorTerms
{
    public const int SeatsMax = FrameLimits.VotersMax;

    /// <summary>The draws of an epoch use the power at the start of the epoch this far before it.</summary>
    public const ulong LookbackEpochs = 2;

    /// <summary>The votes from a checkpoint are tallied this many checkpoints later.</summary>
    public const ulong TallyCheckpoints = 4;

    /// <summary>The reporter of an equivocation gets the bond divided by this.</summary>
    public const uint ReporterDivisor = 32;

    /// <summary>With 3k + 2 seats, two quorums share a third of them even if one seat has changed.</summary>
    public required int Seats { get; init; }

    public required ulong EpochFrames { get; init; }

    /// <summary>From the deciding vote until consensus opens.</summary>
    public required ulong NoticeFrames { get; init; }

    /// <summary>The time in which the winner of a draw must confirm.</summary>
    public required ulong ConfirmFrames { get; init; }

    /// <summary>The rotation reaches the next seat after this many frames.</summary>
    public required ulong RotationFrames { get; init; }

    /// <summary>A seat that misses this many final checkpoints in a row is drawn again.</summary>
    public required uint MissedVotesMax { get; init; }

    /// <summary>How long a bond stays locked, and a key liable, after its last seat.</summary>
    public required ulong LockFrames { get; init; }

    /// <summary>The handover follows the lowest total power of this many frames.</summary>
    public required ulong HandoverHoldFrames { get; init; }

    /// <summary>The founders release at most one seat in this many frames.</summary>
    public required ulong HandoverStepFrames { get; init; }

    /// <summary>A handover takes about two minutes from the first draw.</summary>
    public static ValidatorTerms Devnet { get; } = new()
    {
        Seats = 8,
        EpochFrames = 16,
        NoticeFrames = 16,
        ConfirmFrames = 48,
        RotationFrames = 64,
        MissedVotesMax = 8,
        LockFrames = 600,
        HandoverHoldFrames = 0,
        HandoverStepFrames = 4,
    };

    /// <summary>All seats rotate within a day. The handover waits for three terms, and then takes a fourth.</summary>
    public static ValidatorTerms Mainnet { get; } = new()
    {
        Seats = SeatsMax,
        EpochFrames = 1_024,
        NoticeFrames = 259_200,
        ConfirmFrames = 1_024,
        RotationFrames = 64,
        MissedVotesMax = 45,
        LockFrames = 259_200,
        HandoverHoldFrames = 3 * 259_200,
        HandoverStepFrames = 2_048,
    };

    public ulong EpochOf(ulong frame) => frame / EpochFrames;
}
