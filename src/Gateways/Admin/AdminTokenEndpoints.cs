using System.Security.Cryptography;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that create, list and revoke admin tokens.</summary>
sealed class AdminTokenEndpoints(ServicesClient? services) : ICommandPalette
{
    public string Name => "admin-token";

    public IReadOnlyList<AdminHandler> Handlers => services is null ? [] :
    [
        AdminTokenRoutes.GetCaller.Handle(CallerOf),
        AdminTokenRoutes.List.Handle(
            async http => new ItemList<AdminTokenView>(await AskAsync(http, AdminTokenCalls.List()))),
        AdminTokenRoutes.Create.Handle(CreateAsync),
        AdminTokenRoutes.Revoke.Handle(
            async http => (await AskAsync(http, AdminTokenCalls.Revoke(http.PathValue(AdminTokenRoutes.Name))))[0]),
    ];

    static CallerView CallerOf(HttpContext http)
    {
        var caller = AdminCaller.Of(http);
        return caller.Token is { } token ? new(caller.Name, token.Scope, Instant.FromUnixMilliseconds(token.Expires))
            : new(caller.Name, AdminToken.All, null);
    }

    async Task<AdminTokenView> CreateAsync(HttpContext http)
    {
        if (await AdminTokenRoutes.Create.ReadAsync(http) is not ({ } name, { } scope, { } seconds))
            throw AdminException.BadRequest("""the body must be like {"name":"ci","scope":"all","seconds":3600}""");
        var secret = AdminToken.NewSecret(services!.Account, RandomNumberGenerator.GetBytes);
        var call = AdminTokenCalls.Create(name, AdminToken.HashOf(secret), scope, seconds, AdminCaller.Of(http).Name);
        return (await AskAsync(http, call))[0] with { Token = secret };
    }

    async Task<AdminTokenView[]> AskAsync(HttpContext http, Call call)
    {
        try
        {
            var (tokens, now) = AdminTokenCalls.Read(await services!.AskAsync(call, http.RequestAborted));
            return [.. tokens.Select(one => new AdminTokenView(
                one.Name, one.Scope, Instant.FromUnixMilliseconds(one.Created),
                Instant.FromUnixMilliseconds(one.Expires), one.Expires <= now, one.CreatedBy))];
        }
        catch (Refusal refusal) when (refusal.Code is not (Refusal.Unavailable or Refusal.Failed))
        {
            const string Hint = "see `quil admin-token ls`";
            throw refusal.Code switch
            {
                AdminTokenCalls.NoSuchToken => AdminException.NotFound(refusal.Message, Hint),
                AdminTokenCalls.TokenExists or Refusal.OverLimit
                    => new AdminException(409, AdminErrors.Conflict, refusal.Message, Hint),
                _ => AdminException.BadRequest(refusal.Message),
            };
        }
    }
}
