using System.Text.Json.Serialization;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>A participant in a conversation.</summary>
/// <param name="Name">The name, with a prefix of the node's key if it is ambiguous.</param>
/// <param name="IsHere">Whether its node is connected to this one.</param>
/// <param name="SafetyNumber">Null for this node itself.</param>
sealed record PersonView(
    string Name, string Address, bool IsHere, bool IsAdmin, Trust Trust, string? SafetyNumber);

/// <summary>A node or a group that this node can talk to, or has talked to.</summary>
/// <param name="Id">The key of the node or the id of the group.</param>
/// <param name="People">The other participant, or all members of a group.</param>
/// <param name="Last">The number of the newest message.</param>
/// <param name="Waiting">The count of undelivered outgoing messages.</param>
/// <param name="Epoch">The key epoch, for a group that has a key.</param>
/// <param name="Trouble">Why delivery is stalled.</param>
sealed record ConversationView(
    Bytes32 Id, string Name, bool IsGroup, Route Route, IReadOnlyList<PersonView> People, long Last, long Unread,
    int Waiting, uint? Epoch, string? Trouble);

/// <param name="IsWaiting">Whether this is an undelivered outgoing message.</param>
sealed record ChatLineView(
    long Number, LineKind Kind, Route Route, Instant At, string From, string Text, bool IsWaiting);

/// <summary>The body of every POST under /api/v1/chat.</summary>
/// <param name="With">Name, address or id of a node or a group.</param>
/// <param name="Text">A message, or a safety number.</param>
/// <param name="Line">The number of the newest message that the user has read.</param>
/// <param name="ByMajority">For a new group: whether membership changes need a majority vote.</param>
sealed record ChatRequest(
    string? With = null, string? Text = null, Route? Route = null, IReadOnlyList<string>? Members = null,
    long? Line = null, bool ByMajority = false);

/// <summary>JSON serialisation for chat, with the conventions of <see cref="AdminJson"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    Converters = [typeof(HexConverter), typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<ConversationView>), TypeInfoPropertyName = "Conversations")]
[JsonSerializable(typeof(ItemList<ChatLineView>), TypeInfoPropertyName = "Lines")]
[JsonSerializable(typeof(ChatRequest))]
sealed partial class ChatJson : JsonSerializerContext;
