using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Protocols.Routes;

/// <summary>The value of a parameter in a request's path; empty if the path lacks it.</summary>
delegate string PathValues(RouteParameter parameter);

/// <summary>What a caller needs for a route. The server checks it before the handler runs.</summary>
sealed record AdminRight
{
    /// <summary>The Unix socket, the node's own token, a token with the scope <c>all</c>, or a session of theirs.
    /// </summary>
    public static readonly AdminRight Admin = new();

    /// <summary>Only the node's own credentials, since any member can issue a token with the scope <c>all</c>.
    /// </summary>
    public static readonly AdminRight NodeOperator = new() { NeedsNodeOperator = true };

    /// <summary>Also a read-only token. The route must change nothing, and reveal no secret or stored content.
    /// </summary>
    public static readonly AdminRight Read = ReadIf(static _ => true);

    /// <summary>Also the deploy token of the app in the path. If the path names none, the handler must check it.
    /// </summary>
    public static readonly AdminRight Deploy = new() { AcceptsDeployToken = true, AcceptsAppToken = true };

    public static readonly AdminRight ReadOrDeploy = Deploy with { IsRead = Read.IsRead };

    /// <summary>Also a token with the scope <c>app:</c> for the app in the path. The route must not reach beyond that
    /// app: the handler checks any other that it names.</summary>
    public static readonly AdminRight Manage = new() { AcceptsAppToken = true };

    public static readonly AdminRight ReadOrManage = Manage with { IsRead = Read.IsRead };

    /// <summary>As <see cref="Admin"/>, or an access key, whose policies then apply.</summary>
    public static readonly AdminRight AccessKey = new() { AcceptsAccessKey = true };

    /// <summary>No credentials, but the Host header must name loopback.</summary>
    public static readonly AdminRight Anonymous = new() { IsAnonymous = true };

    /// <summary>No credentials, and any host name if the port listens beyond loopback. The route must reveal no secrets
    /// to an unauthenticated caller.</summary>
    public static readonly AdminRight Public = new() { IsAnonymous = true, AcceptsAnyHost = true };

    /// <summary>As <see cref="Public"/>, but another machine needs a read-only token for details on the HTTPS port.
    /// </summary>
    public static readonly AdminRight Probe = Public with { IsRead = static _ => true };

    public bool IsAnonymous { get; private init; }

    public bool NeedsNodeOperator { get; init; }

    public bool AcceptsAnyHost { get; private init; }

    public bool AcceptsAccessKey { get; private init; }

    public bool AcceptsDeployToken { get; private init; }

    public bool AcceptsAppToken { get; private init; }

    /// <summary>Null if no request of the route is open to read-only tokens.</summary>
    public Func<PathValues, bool>? IsRead { get; private init; }

    /// <summary>What the node refuses without <c>--allow-write</c>; null if the flag is not needed.</summary>
    public string? GuardedChange { get; private init; }

    /// <summary>As <see cref="Admin"/>, and the node must run with <c>--allow-write</c>.</summary>
    /// <param name="change">Completes the error "this node does not allow clients to".</param>
    public static AdminRight AllowWrite(string change) => new() { GuardedChange = change };

    /// <summary>As <see cref="Read"/>, for some of the route's paths.</summary>
    public static AdminRight ReadIf(Func<PathValues, bool> isRead) => new() { IsRead = isRead };

    public bool Allows(AdminToken token, PathValues path) => token switch
    {
        { Scope: AdminToken.All } => true,
        { Scope: AdminToken.ReadOnly } => IsRead?.Invoke(path) == true,
        { App: not null } => (token.IsManager ? AcceptsAppToken : AcceptsDeployToken)
            && (path(AppRoutes.App) is "" || token.Deploys(path(AppRoutes.App))),
        _ => false,
    };
}
