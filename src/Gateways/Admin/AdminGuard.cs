using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Marks a connection over the node's Unix socket, which only the file's owner can open.</summary>
sealed class LocalSocketFeature;

/// <summary>Authenticates admin requests. Without TLS, the Host header must name loopback, which prevents DNS
/// rebinding. The API needs an admin token, or a session cookie obtained with a one-time token. With the cookie, a
/// write also needs a CSRF header. Sessions are signed, not stored. One that an <see cref="AdminToken"/> has opened
/// contains its hash, and so has its scope and ends with it. All members accept such a session.</summary>
/// <param name="issued">Null if this process has no service table.</param>
sealed class AdminGuard(string token, bool allowWrite, bool hasCluster, TimeProvider time, AdminTokenGuard? issued)
{
    public const string CsrfHeader = "x-quil-csrf";
    /// <summary>Begins the cookie of a session that a browser or <see cref="SessionRoutes.Bound"/> opens.</summary>
    const string BoundMark = "b";

    static readonly TimeSpan _session = TimeSpan.FromHours(12);

    readonly byte[] _token = Encoding.UTF8.GetBytes(token);
    readonly byte[] _key = SHA256.HashData(Encoding.UTF8.GetBytes("quil/admin-session/" + token));

    public string Token { get; } = token;

    public static void AddHeaders(HttpResponse response)
    {
        response.Headers.ContentSecurityPolicy = "default-src 'self'; frame-ancestors 'none'";
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers["Referrer-Policy"] = "no-referrer";
    }

    /// <exception cref="AdminException">The host is not allowed.</exception>
    public static void CheckHost(HttpContext http)
    {
        if (IsLocalSocket(http) || http.Request.IsHttps
            || http.Request.Host.Host is "127.0.0.1" or "localhost" or "[::1]" or "::1")
            return;
        throw new AdminException(403, AdminErrors.Denied, "this port serves the loopback interface only",
            "use http://127.0.0.1, or HTTPS at quil.admin.tls-listen");
    }

    /// <summary>Whether an unknown caller on another machine uses the HTTPS port, which a server opens by default.
    /// </summary>
    public static bool IsStranger(HttpContext http) => http.Request.IsHttps && http.Features.Get<AdminCaller>() is null
        && !ClientContext.IsLoopback(http);

    /// <summary>Sets the request's <see cref="AdminCaller"/>.</summary>
    /// <exception cref="AdminException">The caller is unknown, or may not make this request.</exception>
    public async ValueTask CheckCallerAsync(HttpContext http)
    {
        var header = http.Request.Headers.Authorization.ToString();
        var given = (BearerIn(header) ?? BasicIn(http)?.Password)?.Trim();
        if (IsLocalSocket(http))
            http.Features.Set(AdminCaller.Socket);
        else if (given is not null && IsToken(given))
            http.Features.Set(AdminCaller.NodeToken);
        else if (given is not null && AdminToken.IsWellFormed(given))
            await Require(issued).AdmitSecretAsync(http, given);
        else if (header.Length == 0 && SessionIn(http) is { } cookie)
            await CheckSessionAsync(http, cookie);
        else
            throw AskForToken(http);
    }

    /// <summary>The Basic credentials of a graph request, unless the password is an admin token. This also applies on
    /// the Unix socket: a caller that sends a key there gets only that key's permissions.</summary>
    public (string Id, string Secret)? KeyIn(HttpContext http)
        => BasicIn(http) is var (name, password) && !IsToken(password) && !AdminToken.IsWellFormed(password.Trim())
            ? (name.Trim(), password.Trim()) : null;

    /// <summary>Whether the request may use Basic authentication and has no credentials yet.</summary>
    public static bool NeedsBasicChallenge(HttpContext http)
        => TakesBasic(http) && http.Request.Headers is { Authorization.Count: 0, Cookie.Count: 0 };

    public static AdminException AskForPassword(HttpContext http, string why)
    {
        http.Response.Headers.WWWAuthenticate = "Basic realm=\"quil\"";
        return new AdminException(401, AdminErrors.Denied, why, "give a key's id and secret as user and password "
            + "(quil: QUIL_ACCESS_KEY=ID:SECRET), or admin.token as password (quil: QUIL_TOKEN)");
    }

    /// <summary>The dashboard's login tokens.</summary>
    public OneTimeTokens Tokens { get; } = new(time);

    /// <summary>Exchanges a one-time token for a session cookie. Null if the token is not valid.</summary>
    public async Task<SessionView?> TryOpenSessionAsync(HttpContext http, string given)
    {
        if (!Tokens.TryUse(given.Trim(), out var issuer)
            && (issued is null || (issuer = await issued.TryUseLinkAsync(given.Trim(), http.RequestAborted)) is null))
            return null;
        return OpenSession(http, issuer);
    }

    public SessionView OpenSession(HttpContext http, AdminCaller? issuer)
    {
        http.Features.Set(issuer);
        var expires = time.GetUtcNow() + _session;
        var text = (http.Flag(SessionRoutes.Bound) || IsBrowser(http) ? BoundMark : "")
            + expires.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)
            + (issuer?.Token is { } scoped ? $".{scoped.Hash}" : "");
        var cookie = $"{text}.{Sign("session", text, isShared: issuer?.Token is not null)}";
        http.Response.Cookies.Append(CookieName(http), cookie, new CookieOptions
        {
            HttpOnly = true,
            Secure = http.Request.IsHttps,
            SameSite = SameSiteMode.Strict,
            Path = "/",
            Expires = expires,
        });
        return new SessionView(Csrf(cookie), allowWrite, hasCluster) { Scope = issuer?.Token?.Scope };
    }

    /// <summary>The caller's session. Its CSRF token is empty if there is no session.</summary>
    public async Task<SessionView> SessionAsync(HttpContext http)
        => SessionIn(http) is { } cookie && !await HasEndedAsync(http, cookie)
            ? new SessionView(Csrf(cookie), allowWrite, hasCluster)
            : new SessionView("", AllowWrite: false);

    public SessionView CloseSession(HttpContext http)
    {
        if (SessionIn(http) is not null)
            http.Response.Cookies.Delete(CookieName(http), new() { Secure = http.Request.IsHttps });
        return new("", AllowWrite: false);
    }

    static AdminException AskForToken(HttpContext http) => TakesBasic(http)
        ? AskForPassword(http, "an access key or the admin token is needed")
        : new(401, AdminErrors.Denied, "the admin token is needed",
            "send one from `quil admin-token create`, or the contents of admin.token (quil: set QUIL_TOKEN); "
            + "in a browser, use the URL from `quil dashboard`");

    static AdminTokenGuard Require(AdminTokenGuard? issued) => issued ?? throw new AdminException(
        503, AdminErrors.Unavailable, "a holder or a standby machine cannot check the network's admin tokens",
        "send the request to a member's leading machine, or use this machine's own admin.token");

    static string? BearerIn(string header) => header.Split(' ', 2) is [var scheme, var given]
        && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase) ? given : null;

    /// <summary>Many SPARQL clients know only Basic: an access key, or any name and the token as password.</summary>
    static (string Name, string Password)? BasicIn(HttpContext http)
        => TakesBasic(http) && http.Request.Headers.Authorization.ToString().Split(' ', 2) is [var scheme, var pair]
            && scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && System.Buffers.Text.Base64.IsValid(pair)
            && Encoding.UTF8.GetString(Convert.FromBase64String(pair)).Split(':', 2) is var parts
                ? (parts[0], parts[^1])
                : null;

    static bool TakesBasic(HttpContext http) => AdminHandler.RightOf(http).AcceptsAccessKey && !IsBrowser(http);

    /// <summary>Browsers may not use Basic: they cache the password and attach it to cross-site requests.</summary>
    public static bool IsBrowser(HttpContext http)
        => http.Request.Headers.Origin.Count > 0 || http.Request.Headers.ContainsKey("Sec-Fetch-Site");

    static bool IsLocalSocket(HttpContext http) => http.Features.Get<LocalSocketFeature>() is not null;

    /// <summary>Cookies are not scoped by port, so each node on a host needs its own cookie name.</summary>
    static string CookieName(HttpContext http) => $"{CookieRules.SessionPrefix}{http.Request.Host.Port}";

    /// <summary>SameSite lets a browser attach the cookie to requests from other ports and subdomains, where apps and
    /// buckets serve pages.</summary>
    static bool IsFromOtherOrigin(HttpRequest request) => request.Headers["Sec-Fetch-Site"].ToString() switch
    {
        "same-origin" or "none" => false,
        "" => request.Headers.Origin.Count > 0
            && !request.Headers.Origin.ToString().EndsWith($"://{request.Host}", StringComparison.OrdinalIgnoreCase),
        _ => true,
    };

    async Task CheckSessionAsync(HttpContext http, string cookie)
    {
        http.Features.Set(AdminCaller.Session);
        if (cookie.Split('.') is [_, var tokenHash, _])
            await Require(issued).AdmitAsync(http, tokenHash);
        var changes = !HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method);
        if (changes && !Same(http.Request.Headers[CsrfHeader].ToString(), Csrf(cookie)))
        {
            throw new AdminException(403, AdminErrors.Denied,
                $"a write with a session cookie needs a valid {CsrfHeader} header");
        }
    }

    /// <summary>A token that cannot be checked has not ended.</summary>
    async Task<bool> HasEndedAsync(HttpContext http, string cookie)
    {
        try
        {
            await CheckSessionAsync(http, cookie);
            return false;
        }
        catch (AdminException refused)
        {
            return refused.Status == StatusCodes.Status401Unauthorized;
        }
    }

    string? SessionIn(HttpContext http)
        => http.Request.Cookies[CookieName(http)] is { } cookie && IsSession(cookie) && !IsFromOtherOrigin(http.Request)
            && (!cookie.StartsWith(BoundMark, StringComparison.Ordinal) || HasCsrf(http.Request, cookie))
            ? cookie : null;

    /// <summary>The server of an app on another port of this host receives the cookie, but never this token. Event
    /// streams and downloads cannot set a header, and browsers keep their URLs, so those end with a hash that is valid
    /// for only that URL.</summary>
    bool HasCsrf(HttpRequest request, string cookie) => Same(request.Headers[CsrfHeader].ToString(), Csrf(cookie))
        || ($"{request.Path}{request.QueryString}".Split("&proof=") is [var url, var proof]
            && Same(proof, AdminToken.HashOf($"{url}\n{Csrf(cookie)}")));

    bool IsToken(string given)
        => CryptographicOperations.FixedTimeEquals(_token, Encoding.UTF8.GetBytes(given.Trim()));

    bool IsSession(string cookie)
    {
        var dot = cookie.LastIndexOf('.');
        return dot > 0 && Same(cookie[(dot + 1)..], Sign("session", cookie[..dot], IsShared(cookie)))
            && long.TryParse(cookie.Split('.')[0].TrimStart(BoundMark[0]), NumberStyles.None,
                CultureInfo.InvariantCulture, out var expires)
            && time.GetUtcNow().ToUnixTimeSeconds() < expires;
    }

    string Csrf(string cookie) => Sign("csrf", cookie, IsShared(cookie));

    /// <summary>The account's key signs only sessions that name an admin token, never the node's own.</summary>
    static bool IsShared(string cookie) => cookie.Split('.') is [_, _, _];

    string Sign(string purpose, string text, bool isShared) => Convert.ToHexStringLower(HMACSHA256.HashData(
        isShared && issued is not null ? issued.SessionKey : _key, Encoding.UTF8.GetBytes($"{purpose}\n{text}")));

    internal static bool Same(string left, string right)
        => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(left), Encoding.UTF8.GetBytes(right));
}
