using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Groups;

/// <summary>/user/comms hands it to <c>groups</c>. Any of them may be answered by <see cref="CommsRefused"/>.</summary>
public interface IGroupsMessage;

/// <summary>It is about one group.</summary>
public interface IGroupWish : IGroupsMessage
{
    Bytes32 Group { get; }
}

/// <summary>Answered by <see cref="GroupInfo"/> once it is stored, before the members have a key.</summary>
/// <param name="Route">Of all that the members send each other.</param>
public sealed record CreateGroup(string Name, IReadOnlyList<IdentityRecord> Others, Route Route) : IGroupsMessage
{
    /// <summary>Under <see cref="GroupPolicy.Majority"/> a wish to add or remove another is a vote.</summary>
    public GroupPolicy Policy { get; init; }
}

/// <summary>Answered by <see cref="GroupInfo"/> once the wish is stored, as are the next three.</summary>
public sealed record AddToGroup(Bytes32 Group, IdentityRecord Member) : IGroupWish;

/// <summary>Who names itself leaves.</summary>
public sealed record RemoveFromGroup(Bytes32 Group, IdentityAddress Member) : IGroupWish;

/// <summary>Begins a new epoch, which a stolen state does not open.</summary>
public sealed record HealGroup(Bytes32 Group) : IGroupWish;

/// <summary>Up to <see cref="Padding.DataBytesMax"/> for all other members; it waits while the group has no key.
/// </summary>
[Secret]
public sealed record SendToGroup(Bytes32 Group, ReadOnlyMemory<byte> Data) : IGroupWish;

/// <summary>The Sender gets a <see cref="GroupInfo"/> of each group.</summary>
public sealed record ListGroups : IGroupsMessage;

/// <summary>Also told to /user/comms when a group's actor has started, and whenever it differs from the last.</summary>
/// <param name="Trouble">Whom the group waits for, or who was caught at what; null when all is well.</param>
public sealed record GroupInfo(
    Bytes32 Id, string Name, Route Route, IReadOnlyList<IdentityRecord> Members, IReadOnlyList<IdentityAddress> Admins,
    uint Epoch, bool HasKey, bool IsMember, string? Trouble)
{
    /// <inheritdoc cref="Group.Unsent"/>
    internal int Unsent { get; init; }
}

/// <summary>Told to /user/comms, again and again until the Sender has <see cref="GroupTaken"/>; only then comes the
/// next. Those of one member come in its order.</summary>
[Secret]
public sealed record GroupReceived(Bytes32 Group, IdentityAddress From, ReadOnlyMemory<byte> Data, long Number);

public sealed record GroupTaken(long Number) : Akka.Event.IDeadLetterSuppression;
