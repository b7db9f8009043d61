using Microsoft.AspNetCore.Http.Features;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Gateways.Http;

/// <summary>A request feature: who sent an admin request. It is set as soon as the credential is recognized, so a
/// refused request can have it too.</summary>
/// <param name="Name">Contains no secret.</param>
sealed record AdminCaller(string Name)
{
    public static readonly AdminCaller Socket = new("socket"), NodeToken = new("admin-token"), Session = new("session");

    /// <summary>Null for the node's own credentials, which may do everything.</summary>
    public AdminToken? Token { get; init; }

    /// <summary>Null unless it is a build's command.</summary>
    public BuildClaim? Build { get; init; }

    /// <summary>Whether it may reach this node's chats, identities and coins.</summary>
    public bool IsNodeOperator { get; init; } = true;

    /// <summary>For the handler of a route that needs an administrator.</summary>
    public static AdminCaller Of(HttpContext http) => http.Features.GetRequiredFeature<AdminCaller>();
}
