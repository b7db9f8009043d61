namespace QuilActors.Protocols.Hypergraph.Changeover;

/// <summary>How far a member is with a new generation of shards. The numbers are on the wire.</summary>
public enum ChangeoverStage : byte
{
    /// <summary>It serves the old ones, and has not all of them in the new ones yet.</summary>
    Copying = 1,

    /// <summary>The new ones lack only the latest writes.</summary>
    Ready = 2,

    /// <summary>It begins no write, and none of its own is open.</summary>
    Quiet = 3,

    /// <summary>It serves the new ones, and never the old ones again.</summary>
    Serving = 4,

    /// <summary>And it knows an entry of each: they have all that was acknowledged in the old ones.</summary>
    Settled = 5,
}

/// <summary>When a member takes the next step. A majority of the old shards and one of the new shards never exist at
/// the same time, so any pace is safe; this one has all members change over together, with no write open, so that no
/// request fails.</summary>
public static class ChangeoverPace
{
    /// <summary>For a member that answers and is still copying.</summary>
    public static readonly TimeSpan CopyingMax = TimeSpan.FromMinutes(10);

    /// <summary>For open writes, own ones and those of others. New ones wait meanwhile.</summary>
    public static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(3);

    /// <param name="own">Ready or Quiet.</param>
    /// <param name="others">Of those who answered.</param>
    /// <param name="needed">Others that make a majority.</param>
    /// <param name="waited">Since it is at its stage.</param>
    public static ChangeoverStage Next(
        ChangeoverStage own, IReadOnlyList<ChangeoverStage> others, int needed, TimeSpan waited)
    {
        var isLed = others.Any(other => other > own);
        if (!others.Any(static other => other >= ChangeoverStage.Serving)
            && others.Count(static other => other >= ChangeoverStage.Ready) < needed)
            return ChangeoverStage.Ready;
        // One that was left behind is not waited for a second time.
        var isWaitedFor = others.Any(other => other == own - 1);
        var patience = own == ChangeoverStage.Ready ? CopyingMax : QuietMax;
        return isLed || !isWaitedFor || waited >= patience ? own + 1 : own;
    }
}
