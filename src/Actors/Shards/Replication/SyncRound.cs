using Akka.Actor;
using Akka.Event;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A caller that waits for a round, and the write that follows it, if any.</summary>
sealed record RoundWaiter(IActorRef Sender, WriteOps? Write, Instant Deadline)
{
    /// <summary>It has sent <see cref="SyncUnlessLagging"/>.</summary>
    public bool CanForward { get; init; }
}

/// <summary>The shards should have caught up with this round's quorum by now.</summary>
sealed record CatchUpLate(long Round) : IDeadLetterSuppression;

/// <summary>See <see cref="ReadFanOut.HedgeAfter"/>. One timer serves all rounds that begin while it runs.</summary>
sealed record HedgeRead : IDeadLetterSuppression;

/// <summary>A member reported what it holds of each shard.</summary>
/// <param name="Round">The round that asked; 0 for none.</param>
/// <param name="State">Null when it did not answer.</param>
/// <param name="Generation">Of the shards that it was asked about.</param>
sealed record ReplicaStateReceived(long Round, Bytes32 Member, ReplicaState? State, uint Generation = 0)
{
    /// <summary>How long the request took; null if that was not measured.</summary>
    public TimeSpan? Took { get; init; }
}

/// <summary>The members at the last successful round before the start; empty if they are not known.</summary>
sealed record BaselineRead(IReadOnlyList<Bytes32> Members);

/// <summary>One quorum read: collects the versions of a quorum, then catches up with them. A round answers all callers
/// that arrived before it began.</summary>
/// <param name="Members">The active members when it began.</param>
/// <param name="Episode">Of the rollback verdict when it began.</param>
sealed record SyncRound(
    long Number, List<RoundWaiter> Askers, QuorumRead Read, IReadOnlyList<Bytes32> Members, ulong Episode)
{
    /// <summary>Shards that are still behind the quorum.</summary>
    public HashSet<uint> CatchingUp { get; } = [];

    /// <summary>See <see cref="CatchUpLate"/>.</summary>
    public bool IsLate { get; set; }

    public bool IsDone => Read.IsReached && CatchingUp.Count == 0;
}

/// <summary>To /user/shards: who were the members at this replica's newest quorum read? Answer:
/// <see cref="BaselineRead"/>, which is empty if that is unknown.</summary>
sealed record GetBaseline;
