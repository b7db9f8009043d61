using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An admin token that is valid on every member.</summary>
/// <param name="Scope"><c>read-only</c>, <c>deploy:APP</c>, <c>app:APP</c> or <c>all</c>.</param>
/// <param name="CreatedBy">The name of the caller that created it.</param>
/// <param name="Token">The secret. Only the response that creates it has this field.</param>
sealed record AdminTokenView(
    string Name, string Scope, Instant Created, Instant Expires, bool Expired, string CreatedBy, string? Token = null);

/// <summary>Creates an admin token.</summary>
/// <param name="Scope"><c>read-only</c>, <c>deploy:APP</c>, <c>app:APP</c> or <c>all</c>.</param>
/// <param name="Seconds">How long it is valid, up to 3,650 days.</param>
sealed record CreateAdminTokenRequest(string? Name, string? Scope, long? Seconds);

/// <summary>The credential of a request.</summary>
/// <param name="Name"><c>socket</c>, <c>admin-token</c> for the node's own, <c>session</c> or <c>token/NAME</c>.
/// </param>
sealed record CallerView(string Name, string Scope, Instant? Expires);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(ItemList<AdminTokenView>))]
[JsonSerializable(typeof(CreateAdminTokenRequest))]
[JsonSerializable(typeof(CallerView))]
sealed partial class AdminTokenViewJson : JsonSerializerContext;
