using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An invitation of one server.</summary>
/// <param name="State"><c>open</c>, <c>used</c>, <c>expired</c>, <c>revoked</c>, or <c>ended</c> by the rotation or
/// revocation of a key.</param>
/// <param name="CreatedBy">The name of the caller that created it.</param>
/// <param name="Server">The name of the server that has used it.</param>
/// <param name="Token">The secret. Only the response that creates it has this field.</param>
sealed record InvitationView(
    string Id, string State, Instant Created, Instant Expires, string CreatedBy, string? Server = null,
    string? Token = null)
{
    /// <summary>What to run on the new server. It contains the token.</summary>
    public string? Command => Token is null ? null : $"quil server join {Token}";
}

/// <summary>Invites a server.</summary>
/// <param name="Seconds">How long the token is valid, up to seven days.</param>
sealed record InviteRequest(long? Seconds);

/// <summary>Takes the next step in removing lost servers.</summary>
/// <param name="Servers">Their names, addresses or public keys.</param>
/// <param name="Force">Lets the survivor of two continue although it may lack acknowledged writes.</param>
sealed record RemovalRequest(IReadOnlyList<string>? Servers, bool Force = false);

/// <summary>The progress of a removal.</summary>
/// <param name="Members">The active members that remain.</param>
/// <param name="WaitsFor">Absent once the removal is complete. Until then, repeat the request.</param>
sealed record RemovalView(int Members, string? WaitsFor = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<InvitationView>))]
[JsonSerializable(typeof(InviteRequest))]
[JsonSerializable(typeof(RemovalRequest))]
[JsonSerializable(typeof(RemovalView))]
sealed partial class JoinViewJson : JsonSerializerContext;
