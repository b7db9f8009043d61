using System.Text.Json;
using QuilActors.Protocols.Raft;

namespace QuilActors.Protocols.Services.AdminTokens;

/// <summary>When and how the end of an admin token is announced.</summary>
static class TokenExpiry
{
    const long Day = TimeSpan.MillisecondsPerDay, NoticeMax = 14 * Day;

    /// <summary>A shorter token is meant to end, so only its user is told.</summary>
    const long LongLivedMin = 7 * Day;

    public static AdminToken[] LongLivedIn(Rows rows) => [.. rows.Under(AdminTokenService.Prefix)
        .Select(static row => JsonSerializer.Deserialize(row.Value, AdminTokenJson.Default.AdminToken)!)
        .Where(static token => token.Expires - token.Created >= LongLivedMin)];

    /// <summary>The earliest end that is due for a warning; null if there is none.</summary>
    public static DateTimeOffset? Next(IEnumerable<AdminToken> tokens, long now)
        => tokens.Where(token => IsNear(token, now)).Min(static token => (DateTimeOffset?)EndOf(token));

    /// <summary>For the token's user; null while its end is far.</summary>
    public static string? Warning(AdminToken token, long now)
        => IsNear(token, now) ? $"the token '{token.Name}' expires on {EndOf(token):u}; {Remedy(token)}" : null;

    /// <summary>It needs no login, even where the current context has the token that ended.</summary>
    /// <param name="token">Null if it is unknown.</param>
    public static string Remedy(AdminToken? token)
    {
        var options = token is null ? "--scope all"
            : $"--scope {token.Scope} --expires {(token.Expires - token.Created + Day - 1) / Day}d";
        return $"on a server, as root, run `quil admin-token create NEW-NAME {options} --context local`, "
            + "and give the new token to `quil login` or QUIL_TOKEN";
    }

    static bool IsNear(AdminToken token, long now)
        => now < token.Expires && token.Expires - now <= Math.Min(NoticeMax, (token.Expires - token.Created) / 4);

    static DateTimeOffset EndOf(AdminToken token) => DateTimeOffset.FromUnixTimeMilliseconds(token.Expires);
}
