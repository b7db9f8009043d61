namespace QuilActors.Protocols.Services.Apps;

/// <summary>Keeps an app's cookies apart from those of the dashboard and of other apps. Browsers scope cookies by host
/// name and ignore the port.</summary>
static class CookieRules
{
    /// <summary>The name of a dashboard's session cookie, before its port number.</summary>
    public const string SessionPrefix = "quil_session_";

    /// <summary>A Cookie header without dashboard sessions.</summary>
    public static string ForGuest(string header) => header.Contains(SessionPrefix, StringComparison.OrdinalIgnoreCase)
        ? string.Join(';', header.Split(';').Where(cookie => !IsSession(cookie))).TrimStart()
        : header;

    /// <summary>The Set-Cookie header to send; null for none.</summary>
    /// <param name="sharesDomain">Whether other apps are served under the same parent domain. The Domain attribute is
    /// then removed, which limits the cookie to the app's host.</param>
    public static string? ForClient(string header, bool sharesDomain) => IsSession(header) ? null
        : sharesDomain ? string.Join(';', header.Split(';').Where((part, index) => index == 0 || !IsDomain(part)))
        : header;

    // A browser returns a nameless cookie "=a=b" as "a=b".
    static bool IsSession(string cookie)
        => cookie.AsSpan().TrimStart(" \t=").StartsWith(SessionPrefix, StringComparison.OrdinalIgnoreCase);

    static bool IsDomain(string attribute)
        => attribute.Split('=')[0].Trim().Equals("domain", StringComparison.OrdinalIgnoreCase);
}
