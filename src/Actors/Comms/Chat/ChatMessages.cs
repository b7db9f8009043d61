using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;

namespace QuilActors.Actors.Comms.Chat;

/// <summary>A message that /user/comms routes to <c>chat</c>. The reply may be <see cref="CommsRefused"/>.</summary>
interface IChatMessage;

/// <summary>Answered by a list of <see cref="ConversationView"/>.</summary>
sealed record ListConversations : IChatMessage;

/// <summary>Creates a group. Answered by <see cref="ChatDone"/>.</summary>
sealed record FoundGroup(
    string Name, IReadOnlyList<string> Members, Route Route, GroupPolicy Policy = GroupPolicy.Admin) : IChatMessage;

/// <summary>A command for one conversation. Answered by <see cref="ChatDone"/> unless stated otherwise.</summary>
/// <param name="With">The conversation's name (case-insensitive), a node's address, or an id.</param>
abstract record ChatOrder(string With) : IChatMessage;

/// <summary>Answered by its <see cref="ConversationView"/>.</summary>
sealed record ShowConversation(string With) : ChatOrder(With);

/// <summary>Answered by <see cref="ChatLines"/> with the new line, once that is stored.</summary>
/// <param name="Route">Null for the conversation's usual route.</param>
[Secret]
sealed record Say(string With, string Text, Route? Route) : ChatOrder(With);

/// <summary>Answered by <see cref="ChatLines"/>.</summary>
/// <param name="After">Null for the newest ones.</param>
sealed record ReadLines(string With, long? After, int Limit) : ChatOrder(With)
{
    public const int LimitMax = 500;
}

sealed record MarkRead(string With, long Line) : ChatOrder(With);

sealed record VerifyPeer(string With, string SafetyNumber) : ChatOrder(With);

sealed record ClearHistory(string With) : ChatOrder(With);

sealed record AddMember(string With, string Member) : ChatOrder(With);

/// <param name="Member">Null for this node.</param>
sealed record RemoveMember(string With, string? Member) : ChatOrder(With);

sealed record Heal(string With) : ChatOrder(With);

[Secret]
sealed record ChatLines(IReadOnlyList<ChatLineView> Items);

/// <param name="Id">Names the conversation.</param>
sealed record ChatDone(string Id);
