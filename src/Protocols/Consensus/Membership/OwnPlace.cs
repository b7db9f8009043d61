using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>A node's desired membership state. Only its operator changes it; an eviction, for example, does
/// not.</summary>
enum MemberAim : byte
{
    /// <summary>It follows the chain without being a member.</summary>
    Out = 0,

    /// <summary>It leads, votes and stores.</summary>
    Member = 1,

    /// <summary>It is a paused member.</summary>
    Away = 2,
}

/// <summary>Reconciles a node's actual membership state with its desired state.</summary>
static class OwnPlace
{
    /// <summary>The next request to send; null if the desired state is reached or the node must wait.</summary>
    /// <param name="state">Null if the node has never been a member.</param>
    /// <param name="hasData">The node has copied the members' data.</param>
    public static MemberWish? Next(MemberAim aim, MemberState? state, bool hasData) => (aim, state) switch
    {
        (_, MemberState.Leaving) => MemberWish.ConfirmLeave,
        (MemberAim.Member, null or MemberState.Left or MemberState.Kicked or MemberState.Evicted) => MemberWish.Join,
        (MemberAim.Member, MemberState.Joining) when hasData => MemberWish.ConfirmJoin,
        (MemberAim.Member, MemberState.Paused) when hasData => MemberWish.Resume,
        (MemberAim.Away, MemberState.Active) => MemberWish.Pause,
        (MemberAim.Out, MemberState.Joining or MemberState.Active or MemberState.Paused) => MemberWish.Leave,
        _ => null,
    };

    /// <summary>The aim of a node whose journal was lost or rolled back: to stay what the chain says it is.</summary>
    internal static MemberAim AimOf(MemberState state, MemberAim stored) => state switch
    {
        MemberState.Paused => MemberAim.Away,
        MemberState.Leaving or MemberState.Left => MemberAim.Out,
        MemberState.Evicted when stored == MemberAim.Away => stored,
        _ => MemberAim.Member,
    };

    /// <summary>Whether the node must copy the members' data before its next request.</summary>
    public static bool NeedsData(MemberAim aim, MemberState? state)
        => aim == MemberAim.Member && state is MemberState.Joining or MemberState.Paused;
}
