using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A market's consensus at a final frame (experimental).</summary>
/// <param name="State">One of: closed, scheduled, open.</param>
/// <param name="OpensAt">The frame in which the notice ends; 0 while it is closed.</param>
/// <param name="TargetUnits">The total power at which the founders keep no seat.</param>
/// <param name="BondMinUnits">The least bond of a validator.</param>
sealed record SeatsView(string State, ulong Frame, ulong OpensAt, UInt128 TargetUnits, UInt128 BondMinUnits)
{
    internal const string Closed = "closed", Scheduled = "scheduled", Open = "open";

    public int SlotMilliseconds { get; init; }

    /// <summary>The power of all validators. Only a node that follows the chain knows it.</summary>
    public UInt128? PowerUnits { get; init; }

    /// <summary>The owner of each seat.</summary>
    public IReadOnlyList<Bytes32> Seats { get; init; } = [];

    public int FounderSeats { get; init; }

    /// <summary>Those with a seat and, at a node that follows the chain, those that have won one.</summary>
    public IReadOnlyList<ValidatorView> Validators { get; init; } = [];

    /// <summary>The members' votes to open consensus, until they agree.</summary>
    public IReadOnlyList<ConsensusVoteView> Votes { get; init; } = [];

    /// <summary>Null until consensus is open, or if no node that was asked reports it.</summary>
    public SeatLevelView? Upgrade { get; init; }
}

/// <summary>The level of an open ledger, and the vote for the next one, as one node reports them.</summary>
/// <param name="Highest">The highest level that the answering program supports.</param>
/// <param name="Seats">The seats that vote for the next level.</param>
/// <param name="Supporters">The owners of those seats.</param>
/// <param name="RisesAt">The frame in which the notice ends; 0 if it has not begun.</param>
sealed record SeatLevelView(
    int Level, int Highest, int Seats, int SeatsNeeded, IReadOnlyList<Bytes32> Supporters, ulong RisesAt);

/// <summary>The chain's record of a validator. The counts and the pay are lifetime totals.</summary>
/// <param name="Owner">The address of its holder.</param>
/// <param name="Key">Its public signing key.</param>
/// <param name="Draws">Seats that it has won and not yet taken.</param>
/// <param name="LockedUntil">Without a seat, its bond is locked until this frame.</param>
/// <param name="Votes">One for each seat and checkpoint.</param>
sealed record ValidatorView(
    Bytes32 Owner, Bytes32 Key, IReadOnlyList<string> Addresses, int Seats, int Draws, UInt128 BondUnits,
    ulong ProvedBytes, UInt128 PowerUnits, ulong LockedUntil, UInt128 SlashedUnits, ulong MissedVotes,
    ValidatorPayView Votes, ValidatorPayView Frames)
{
    /// <summary>The owner's address with its chain's id.</summary>
    public string? ChainAddress { get; init; }
}

/// <summary>The pay for votes or frames: their score times the mean unit reward.</summary>
sealed record ValidatorPayView(ulong Count, double Score, UInt128 Units);

/// <summary>A member's vote to open consensus.</summary>
/// <param name="IsOwn">Whether it is this node's.</param>
sealed record ConsensusVoteView(Bytes32 Member, bool IsOwn, UInt128 TargetUnits, UInt128 BondMinUnits);

/// <summary>Votes to open consensus.</summary>
/// <param name="TargetUnits">The total power at which the founders keep no seat.</param>
/// <param name="BondMinUnits">The least bond of a validator.</param>
sealed record OpenConsensusRequest(
    [property: JsonRequired] UInt128 TargetUnits, [property: JsonRequired] UInt128 BondMinUnits);

/// <summary>A holder's part in open consensus.</summary>
/// <param name="State">One of: off, connecting, closed, registering, unproved, candidate, drawn, seated, leaving, left,
/// slashed, suspended.</param>
/// <param name="Frame">The newest final frame that it has read; 0 if none.</param>
sealed record ValidatorProcessView(string State, ulong Frame)
{
    /// <summary>Null until its registration is final.</summary>
    public ValidatorView? Record { get; init; }

    /// <summary>Null unless it follows the chain.</summary>
    public LedgerView? Ledger { get; init; }

    /// <summary>When its checkpoint expires, unless it reads the market before.</summary>
    public Instant? TrustedUntil { get; init; }

    /// <summary>The level for which its operator has voted; null for none.</summary>
    public int? VotesForLevel { get; init; }

    public string? Problem { get; init; }
}

/// <summary>What a command has done to the signing key, and what to do next.</summary>
sealed record SigningKeyView(string Report);

/// <summary>Asks for a market file that gives all seats to the survivors.</summary>
/// <param name="Survivors">The first digits of each one's address or signing key.</param>
/// <param name="Frames">The frames until it takes effect.</param>
sealed record SeatRecoveryRequest(
    [property: JsonRequired] IReadOnlyList<string> Survivors, [property: JsonRequired] int Frames)
{
    internal const int FramesMin = 16, FramesMax = 1_000_000;
}

/// <summary>A validator's copy of the chain.</summary>
/// <param name="Phase">As at a member.</param>
sealed record LedgerView(string Phase, string Reason, ulong Head, ulong Final, int Peers);

/// <summary>The values of <see cref="ValidatorProcessView.State"/>.</summary>
static class ValidatorStates
{
    public const string Off = "off", Connecting = "connecting", Closed = "closed", Registering = "registering",
        Unproved = "unproved", Candidate = "candidate", Drawn = "drawn", Seated = "seated", Leaving = "leaving",
        Left = "left", Slashed = "slashed", Suspended = "suspended";
}
