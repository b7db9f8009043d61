using System.Security.Cryptography;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Gateways.Admin;

/// <summary>Single-use login tokens for the dashboard. They are kept in memory, so a restart revokes them.</summary>
sealed class OneTimeTokens(TimeProvider time)
{
    /// <summary>The maximum number of unused tokens; one more evicts the oldest.</summary>
    public const int WaitingMax = DashboardLinks.WaitingMax;

    /// <summary>How long a token is valid.</summary>
    public static readonly TimeSpan Lifetime = DashboardLinks.Lifetime;

    readonly Lock _gate = new();
    readonly LinkedList<(string Token, DateTimeOffset Expires, AdminCaller? Issuer)> _waiting = [];

    /// <param name="issuer">Whose rights the session gets.</param>
    public (string Token, DateTimeOffset Expires) Issue(AdminCaller? issuer = null)
    {
        var (token, expires) = (RandomNumberGenerator.GetHexString(32, lowercase: true), time.GetUtcNow() + Lifetime);
        lock (_gate)
        {
            _waiting.AddLast((token, expires, issuer));
            if (_waiting.Count > WaitingMax)
                _waiting.RemoveFirst();
        }
        return (token, expires);
    }

    /// <summary>Consumes a token. True if it was issued, unused and not expired.</summary>
    public bool TryUse(string token, out AdminCaller? issuer)
    {
        var now = time.GetUtcNow();
        lock (_gate)
        {
            for (var node = _waiting.First; node is not null; node = node.Next)
            {
                if (!AdminGuard.Same(node.Value.Token, token))
                    continue;
                _waiting.Remove(node);
                issuer = node.Value.Issuer;
                return now < node.Value.Expires;
            }
        }
        issuer = null;
        return false;
    }
}
