using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>A node's desired membership state. Only its operator changes it; an eviction, for example, does
/// not.</summary>
enum DesiredMembership : byte
{
    /// <summary>It follows the chain without being a member.</summary>
    Out = 0,

    /// <summary>It leads, votes and stores.</summary>
    Member = 1,

    /// <summary>It is a paused member.</summary>
    Away = 2,
}

/// <summary>Reconciles a node's actual membership state with its desired state.</summary>
static class MembershipReconciler
{
    /// <summary>The next request to send; null if the desired state is reached or the node must wait.</summary>
    /// <param name="state">Null if the node has never been a member.</param>
    /// <param name="hasData">The node has copied the members' data.</param>
    public static MemberRequestKind? Next(DesiredMembership aim, MemberState? state, bool hasData)
        => (aim, state) switch
        {
            (_, MemberState.Leaving) => MemberRequestKind.ConfirmLeave,
            (DesiredMembership.Member, null or MemberState.Left or MemberState.Kicked or MemberState.Evicted)
                => MemberRequestKind.Join,
            (DesiredMembership.Member, MemberState.Joining) when hasData => MemberRequestKind.ConfirmJoin,
            (DesiredMembership.Member, MemberState.Paused) when hasData => MemberRequestKind.Resume,
            (DesiredMembership.Away, MemberState.Active) => MemberRequestKind.Pause,
            (DesiredMembership.Out, MemberState.Joining or MemberState.Active or MemberState.Paused)
                => MemberRequestKind.Leave,
            _ => null,
        };

    /// <summary>The aim of a node whose journal was lost or rolled back: to stay what the chain says it is.</summary>
    internal static DesiredMembership AimOf(MemberState state, DesiredMembership stored) => state switch
    {
        MemberState.Paused => DesiredMembership.Away,
        MemberState.Leaving or MemberState.Left => DesiredMembership.Out,
        MemberState.Evicted when stored == DesiredMembership.Away => stored,
        _ => DesiredMembership.Member,
    };

    /// <summary>Whether the node must copy the members' data before its next request.</summary>
    public static bool NeedsData(DesiredMembership aim, MemberState? state)
        => aim == DesiredMembership.Member && state is MemberState.Joining or MemberState.Paused;
}
