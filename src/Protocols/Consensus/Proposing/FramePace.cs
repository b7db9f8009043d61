using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>Decides when a server may make frames slowly, because nothing waits for them. It is a policy of each
/// leader and no rule of validity: one member that needs frames makes them for all.</summary>
sealed class FramePace(Genesis genesis)
{
    /// <summary>The spacing of idle frames. It stays well within the age up to which a head counts as recent.</summary>
    public const int IdleSlots = 10;

    /// <summary>How long the full pace outlasts its cause, so that the result becomes final.</summary>
    const ulong BusyFrames = 48;

    ulong _busyUntil;

    /// <summary>Apps write all the time, and no client waits for the entries of shards.</summary>
    public static bool IsUrgent(Request request) => request.Kind != (byte)RequestKind.ShardUpdate;

    /// <summary>Pruning resumes, and a changed retention takes effect, at the first snapshot after a start.</summary>
    public void OnStart(FrameNode head) => _busyUntil = head.Number + ConsensusLimits.SnapshotFrames;

    public void Wake(FrameNode head) => _busyUntil = Math.Max(_busyUntil, head.Number + BusyFrames);

    public bool IsIdle(FrameNode head) => head.Number >= _busyUntil && !IsBusy(head);

    public void OnFrame(FrameNode node)
    {
        if (IsBusy(node) || node.Frame.Body.Requests.Any(IsUrgent))
            Wake(node);
    }

    bool IsBusy(FrameNode node) => node.State is var state && (state.Level < ChainLevel.Longevity
        || state.Market.IsOpen || state.Resharding is { IsSteady: false } || !state.PendingChanges.Waiting.IsEmpty
        || node.Number > state.Final + BusyFrames || genesis.Recovery?.From > state.Final
        || state.Successions.HasTimelockAt(node.Number)
        || state.Ring.All.Any(static one => one.Member.State is MemberState.Joining or MemberState.Leaving));
}
