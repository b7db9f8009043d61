using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Groups;

/// <summary>A message that /user/comms routes to <c>groups</c>. The reply may be <see cref="CommsRefused"/>.</summary>
interface IGroupsMessage;

/// <summary>A request that concerns one group.</summary>
interface IGroupRequest : IGroupsMessage
{
    Bytes32 Group { get; }
}

/// <summary>Answered by <see cref="GroupInfo"/> once it is stored, before the members have a key.</summary>
/// <param name="Route">The route of all traffic between the members.</param>
sealed record CreateGroup(string Name, IReadOnlyList<IdentityRecord> Others, Route Route) : IGroupsMessage
{
    /// <summary>Under <see cref="GroupPolicy.Majority"/>, a request to add or remove someone is a vote.</summary>
    public GroupPolicy Policy { get; init; }
}

/// <summary>Answered by <see cref="GroupInfo"/> once the request is stored, as are the next three.</summary>
sealed record AddToGroup(Bytes32 Group, IdentityRecord Member) : IGroupRequest;

/// <summary>Removes a member. A member leaves by naming itself.</summary>
sealed record RemoveFromGroup(Bytes32 Group, IdentityAddress Member) : IGroupRequest;

/// <summary>Starts a new epoch, which cannot be decrypted with previously stolen state.</summary>
sealed record HealGroup(Bytes32 Group) : IGroupRequest;

/// <summary>Sends up to <see cref="Padding.DataBytesMax"/> to all other members; queued until there is a key.</summary>
[Secret]
sealed record SendToGroup(Bytes32 Group, ReadOnlyMemory<byte> Data) : IGroupRequest;

/// <summary>The Sender gets a <see cref="GroupInfo"/> of each group.</summary>
sealed record ListGroups : IGroupsMessage;

/// <summary>A group's status. Also sent to /user/comms when the group's actor starts and on every change.</summary>
/// <param name="Trouble">Whom the group waits for, or who misbehaved and how; null if all is well.</param>
sealed record GroupInfo(
    Bytes32 Id, string Name, Route Route, IReadOnlyList<IdentityRecord> Members, IReadOnlyList<IdentityAddress> Admins,
    uint Epoch, bool HasKey, bool IsMember, string? Trouble)
{
    /// <inheritdoc cref="Group.Unsent"/>
    internal int Unsent { get; init; }
}

/// <summary>A received group message, redelivered to /user/comms until the Sender gets <see cref="GroupTaken"/>. Only
/// then is the next one delivered. Each member's messages arrive in order.</summary>
[Secret]
sealed record GroupReceived(Bytes32 Group, IdentityAddress From, ReadOnlyMemory<byte> Data, long Number);

sealed record GroupTaken(long Number) : Akka.Event.IDeadLetterSuppression;
