namespace QuilActors.Protocols.Routes;

/// <summary>What a caller needs for a route. The server checks it before the handler runs.</summary>
sealed record AdminRight
{
    /// <summary>The admin token, a dashboard session or the Unix socket.</summary>
    public static readonly AdminRight Admin = new();

    /// <summary>As <see cref="Admin"/>, or an access key, whose policies then apply.</summary>
    public static readonly AdminRight AccessKey = new() { AcceptsAccessKey = true };

    /// <summary>No credentials, but the Host header must name loopback.</summary>
    public static readonly AdminRight Anonymous = new() { IsAnonymous = true };

    /// <summary>No credentials, and any host name if the port listens beyond loopback. The route must reveal no secrets
    /// to an unauthenticated caller.</summary>
    public static readonly AdminRight Public = new() { IsAnonymous = true, AcceptsAnyHost = true };

    public bool IsAnonymous { get; private init; }

    public bool AcceptsAnyHost { get; private init; }

    public bool AcceptsAccessKey { get; private init; }

    /// <summary>What the node refuses without <c>--allow-write</c>; null if the flag is not needed.</summary>
    public string? GuardedChange { get; private init; }

    /// <summary>As <see cref="Admin"/>, and the node must run with <c>--allow-write</c>.</summary>
    /// <param name="change">Completes the error "this node does not allow clients to".</param>
    public static AdminRight AllowWrite(string change) => new() { GuardedChange = change };
}
