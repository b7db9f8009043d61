using QuilActors.Protocols.Frames;

namespace QuilActors.Protocols.Consensus;

/// <summary>What a node wants to be in its chain. It stays so until its operator says otherwise, whatever the others
/// make of it meanwhile.</summary>
public enum MemberAim : byte
{
    /// <summary>It follows the chain and has no part in it.</summary>
    Out = 0,

    /// <summary>It leads, votes and stores.</summary>
    Member = 1,

    /// <summary>It is a member that is away for a while.</summary>
    Away = 2,
}

/// <summary>How a node comes from where it stands to where it wants to be.</summary>
public static class OwnPlace
{
    /// <summary>What it asks for next; null when it is there, or has to wait.</summary>
    /// <param name="state">Null for one that never was a member.</param>
    /// <param name="hasData">It has what the members have.</param>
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

    /// <summary>Whether it must have what the members have to go on.</summary>
    public static bool NeedsData(MemberAim aim, MemberState? state)
        => aim == MemberAim.Member && state is MemberState.Joining or MemberState.Paused;
}
