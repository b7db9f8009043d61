using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>How the members agree on frames: <c>GET /api/v1/consensus</c>.</summary>
sealed record ConsensusView
{
    public ulong Head { get; init; }

    /// <summary>Up to eight candidate leaders of the next frame, in priority order.</summary>
    public IReadOnlyList<LeaderView> Next { get; init; } = [];

    /// <summary>The newest frames, newest first.</summary>
    public IReadOnlyList<RoundView> Rounds { get; init; } = [];

    public VotesView? Votes { get; init; }

    /// <summary>Competing branches that could still become the head, newest first.</summary>
    public IReadOnlyList<ForkView> Forks { get; init; } = [];

    /// <summary>Recent reorganisations since the node started, newest first.</summary>
    public IReadOnlyList<ReorgView> Reorgs { get; init; } = [];

    /// <summary>Requests that wait for a frame.</summary>
    public int RequestsWaiting { get; init; }
}

/// <param name="Prover">Consensus address.</param>
/// <param name="Name">The node's name; empty if unknown.</param>
/// <param name="OpensMilliseconds">When its slot opens, relative to the head's timestamp.</param>
sealed record LeaderView(Bytes32 Prover, string Name, int OpensMilliseconds);

/// <param name="Prover">Who made it.</param>
/// <param name="Name">The node's name; empty if unknown.</param>
/// <param name="Position">The prover's position in the leader order, from 0; null if no longer known.</param>
/// <param name="SpacingMilliseconds">The time since the parent's timestamp.</param>
sealed record RoundView(ulong Frame, Bytes32 Prover, string Name, int? Position, long SpacingMilliseconds);

/// <summary>The state of finality voting: the justified checkpoint, which over two thirds voted for, and the final one,
/// which no reorganisation can undo.</summary>
sealed record VotesView
{
    public ulong Final { get; init; }

    public ulong Justified { get; init; }

    /// <summary>Members whose votes count.</summary>
    public int Voters { get; init; }

    /// <summary>The quorum size.</summary>
    public int Needed { get; init; }

    /// <summary>Names or addresses of those who did not vote on the last two checkpoints, or are
    /// unreachable.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>Names or addresses of members that equivocated.</summary>
    public IReadOnlyList<string> Breaches { get; init; } = [];

    /// <summary>The number of frames between checkpoints.</summary>
    public int CheckpointFrames { get; init; }

    /// <summary>Why finality is stalled; empty if it is not.</summary>
    public string Reason { get; init; } = "";
}

/// <param name="From">The newest frame that it has in common with the head's branch.</param>
/// <param name="To">Its last frame.</param>
/// <param name="Selector">The selector of its last frame.</param>
/// <param name="Prover">The prover of its last frame.</param>
/// <param name="Name">That node's name; empty if unknown.</param>
/// <param name="PreferredBy">Releases of Quilibrium that would follow it: <c>v2.0.1</c>, <c>v2.1</c>.</param>
sealed record ForkView(
    ulong From, ulong To, Bytes32 Selector, Bytes32 Prover, string Name, IReadOnlyList<string> PreferredBy);

/// <param name="Undone">Frames that left the chain.</param>
/// <param name="Applied">Frames that came in their place.</param>
/// <param name="Head">Number of the new head.</param>
/// <param name="Selector">The new head's selector.</param>
sealed record ReorgView(Instant At, int Undone, int Applied, ulong Head, Bytes32 Selector);
