using System.Collections.Concurrent;
using System.Security.Cryptography;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Checks the admin tokens of the service table. Like an access key, a revoked token fails everywhere after
/// <see cref="ServicesClient.SignerKept"/>, even on a partitioned node. Thread-safe.</summary>
sealed class AdminTokenGuard(ServicesClient services, TimeProvider time)
{
    const int CachedMax = 4_096;

    /// <summary>How long a running request outlasts a loss of the majority.</summary>
    static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    readonly ConcurrentDictionary<string, Lookup> _lookups = new(StringComparer.Ordinal);

    /// <inheritdoc cref="AdminContext.TrustsNetworkTokens"/>
    public bool TrustsNetworkTokens { get; init; }

    /// <inheritdoc cref="DashboardLinks.SessionKey"/>
    public byte[] SessionKey => DashboardLinks.SessionKey(services.Account);

    /// <returns>The secret of a link for all members.</returns>
    public async Task<string> IssueLinkAsync(AdminToken issuer, CancellationToken cancel)
    {
        var secret = DashboardLinks.NewSecret(services.Account, RandomNumberGenerator.GetBytes);
        var answer = await services.AskAsync(AdminTokenCalls.AddLink(AdminToken.HashOf(secret), issuer.Hash), cancel);
        answer.Open();
        return secret;
    }

    /// <returns>Who has asked for the link; null if it is not valid.</returns>
    public async Task<AdminCaller?> TryUseLinkAsync(string secret, CancellationToken cancel)
        => DashboardLinks.WasIssued(services.Account, secret)
            && AdminTokenCalls.Read(await services.AskAsync(AdminTokenCalls.UseLink(AdminToken.HashOf(secret)), cancel))
                .Tokens is [var issuer] ? CallerOf(issuer) : null;

    /// <inheritdoc cref="AdmitAsync"/>
    public Task AdmitSecretAsync(HttpContext http, string secret) => AdminToken.WasIssued(services.Account, secret)
        ? AdmitAsync(http, AdminToken.HashOf(secret))
        : throw NotValid("the token is mistyped, ended with a key rotation, or belongs to another network");

    /// <summary>Sets the request's <see cref="AdminCaller"/>.</summary>
    /// <exception cref="AdminException">The token is not valid, or its scope lacks the route.</exception>
    public async Task AdmitAsync(HttpContext http, string hash)
    {
        var lookup = await FindAsync(hash, http.RequestAborted);
        var token = lookup.Token ?? throw NotValid("the token was revoked, or has expired");
        http.Features.Set(CallerOf(token));
        if (!IsValid(lookup))
        {
            throw NotValid(
                $"the token '{token.Name}' expired on {DateTimeOffset.FromUnixTimeMilliseconds(token.Expires):u}",
                token);
        }
        if (TokenExpiry.Warning(token, lookup.TableTime) is { } warning)
            http.Response.Headers[AdminTokenRoutes.WarningHeader] = warning;
        if (AdminHandler.RightOf(http).NeedsNodeOperator && !TrustsNetworkTokens)
        {
            throw new AdminException(403, AdminErrors.Denied,
                $"{http.Request.Method} {http.Request.Path} is for this node's own operator, and any member could "
                + $"have issued the token '{token.Name}'",
                "use the node's socket or its admin.token; if you trust every member, set "
                + "quil.admin.trust-network-tokens = on at this node, and use a token with the scope 'all'");
        }
        if (AdminHandler.RightOf(http) is { IsAnonymous: false } right && !right.Allows(token, http.PathValue)
            && !await FollowsPreviewAsync(http, token))
        {
            throw new AdminException(403, AdminErrors.Denied,
                $"the token '{token.Name}' has the scope {token.Scope}, which does not allow "
                + $"{http.Request.Method} {http.Request.Path}",
                right.AcceptsAppToken && AppRequests.Name(http) is [_, ..] app
                    ? $"use a token with the scope 'app:{app}'" : "use a token with the scope 'all'");
        }
    }

    /// <summary>Runs a handler, and aborts its request once the token is no longer valid. Streams and WebSockets would
    /// otherwise outlive it.</summary>
    public async Task WhileValidAsync(HttpContext http, string hash, RequestDelegate handle)
    {
        var handling = handle(http);
        while (!handling.IsCompleted)
        {
            await handling.WaitAsync(ServicesClient.SignerKept, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!handling.IsCompleted && !await IsValidAsync(hash))
            {
                http.Abort();
                break;
            }
        }
        await handling;
    }

    static AdminException NotValid(string why, AdminToken? token = null)
        => new(401, AdminErrors.Denied, why, TokenExpiry.Remedy(token));

    /// <summary>A token that can push a preview may also watch it, and cancel its builds.</summary>
    async Task<bool> FollowsPreviewAsync(HttpContext http, AdminToken token)
        => token.App is not null && AdminHandler.Of(http)?.Route is { Right.AcceptsDeployToken: true } route
            && (HttpMethods.IsGet(route.Method) || route == AppBuildRoutes.Cancel)
            && await services.AskAsync(BuildCalls.Links(AppRequests.Name(http)), http.RequestAborted)
                is { IsRefusal: false } answer && token.Deploys(BuildCalls.Read<SourceLinks>(answer).Parent);

    AdminCaller CallerOf(AdminToken token) => new($"token/{token.Name}")
    {
        Token = token,
        IsNodeOperator = TrustsNetworkTokens && token.Scope == AdminToken.All,
    };

    bool IsValid(Lookup lookup)
        => lookup.TableTime + time.GetElapsedTime(lookup.Asked).TotalMilliseconds < lookup.Token?.Expires;

    async Task<bool> IsValidAsync(string hash)
    {
        try
        {
            return IsValid(await FindAsync(hash, CancellationToken.None));
        }
        catch (AdminException)
        {
            return _lookups.TryGetValue(hash, out var last) && IsValid(last) && time.GetElapsedTime(last.Asked) < Grace;
        }
    }

    async ValueTask<Lookup> FindAsync(string hash, CancellationToken cancel)
    {
        if (_lookups.TryGetValue(hash, out var known) && time.GetElapsedTime(known.Asked) < ServicesClient.SignerKept)
            return known;
        if (_lookups.Count >= CachedMax)
            _lookups.Clear();
        try
        {
            var asked = time.GetTimestamp();
            var found = AdminTokenCalls.Read(await services.AskAsync(AdminTokenCalls.Find(hash), cancel));
            return _lookups[hash] = new(found.Tokens.SingleOrDefault(), asked, found.Now);
        }
        catch (Refusal refusal)
        {
            throw new AdminException(503, AdminErrors.Unavailable, $"the token cannot be checked: {refusal.Message}",
                "without a majority of the members, use the node's socket or its own admin.token");
        }
    }

    sealed record Lookup(AdminToken? Token, long Asked, long TableTime);
}
