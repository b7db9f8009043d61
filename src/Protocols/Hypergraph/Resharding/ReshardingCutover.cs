namespace QuilActors.Protocols.Hypergraph.Resharding;

/// <summary>The resharding stage of a member. The numbers are part of the wire format.</summary>
enum ReshardingStage : byte
{
    /// <summary>The old shards serve while they are copied to the new ones.</summary>
    Copying = 1,

    /// <summary>The new shards lack only the latest writes.</summary>
    Ready = 2,

    /// <summary>New writes are held back, and the member has none in flight.</summary>
    Quiet = 3,

    /// <summary>The new shards serve. The member never returns to the old ones.</summary>
    Serving = 4,

    /// <summary>Every new shard also has a committed entry, so it contains all writes that the old ones
    /// acknowledged.</summary>
    Settled = 5,
}

/// <summary>The resharding cutover policy: decides when a member enters the next stage. The old and the new shards
/// never have a majority at the same time, so any timing is safe. This one makes all members switch together with no
/// write in flight, so that no request fails.</summary>
static class ReshardingCutover
{
    /// <summary>How long to wait for a reachable member that is still copying.</summary>
    public static readonly TimeSpan CopyingMax = TimeSpan.FromMinutes(10);

    /// <summary>How long to wait for all members' writes to drain. New writes are held back meanwhile.</summary>
    public static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(3);

    /// <param name="own">Ready or Quiet.</param>
    /// <param name="others">The stages of the members that answered.</param>
    /// <param name="needed">How many other members complete a majority.</param>
    /// <param name="waited">The time spent in the current stage.</param>
    public static ReshardingStage Next(
        ReshardingStage own, IReadOnlyList<ReshardingStage> others, int needed, TimeSpan waited)
    {
        var isLed = others.Any(other => other > own);
        if (!others.Any(static other => other >= ReshardingStage.Serving)
            && others.Count(static other => other >= ReshardingStage.Ready) < needed)
            return ReshardingStage.Ready;
        // A member that is two stages behind has already timed out once and is not waited for again.
        var isWaitedFor = others.Any(other => other == own - 1);
        var patience = own == ReshardingStage.Ready ? CopyingMax : QuietMax;
        return isLed || !isWaitedFor || waited >= patience ? own + 1 : own;
    }
}
