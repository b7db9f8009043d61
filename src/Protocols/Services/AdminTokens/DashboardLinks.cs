using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.AdminTokens;

/// <summary>An unused dashboard link.</summary>
/// <param name="Token">The hash of the admin token whose rights its session gets.</param>
sealed record DashboardLink(string Hash, string Token, long Expires);

/// <summary>The links that admin tokens have asked for. Any member opens one, and only once.</summary>
static class DashboardLinks
{
    public const string Prefix = "dashboard-link/";

    /// <summary>The maximum number of unused links; one more evicts the oldest.</summary>
    public const int WaitingMax = 64;

    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    const string MacPurpose = "dashboard link";
    const int RandomBytes = 16, MacBytes = 8;

    public static string NewSecret(Account account, Entropy entropy)
        => Convert.ToHexStringLower(AdminToken.Issuer(account).WithMac(MacPurpose, entropy(RandomBytes), MacBytes));

    /// <inheritdoc cref="AdminToken.WasIssued"/>
    public static bool WasIssued(Account account, string secret)
        => secret.Length == 2 * (RandomBytes + MacBytes) && secret.All(char.IsAsciiHexDigitLower)
            && AdminToken.Issuer(account).HasValidMac(MacPurpose, Convert.FromHexString(secret), MacBytes);

    /// <summary>Signs the sessions that these links open. A former member has the tokens' hashes and the earlier keys,
    /// so each rotation ends them.</summary>
    public static byte[] SessionKey(Account account)
        => account.InEpoch(account.Keys.Current.Epoch).WithMac("dashboard session", [], 32);

    public static void Add(TableTransaction tx, string hash, string token)
    {
        foreach (var (newer, link) in tx.All<DashboardLink>(Prefix).OrderByDescending(one => one.Expires).Index())
        {
            if (newer >= WaitingMax - 1 || link.Expires <= tx.Now)
                tx.Remove(Prefix + link.Hash);
        }
        tx.Put(Prefix + hash, new DashboardLink(hash, token, tx.Now + (long)Lifetime.TotalMilliseconds));
    }

    /// <returns>The hash of its admin token; null if it is used or has expired.</returns>
    public static string? Use(TableTransaction tx, string hash)
    {
        var link = tx.Get<DashboardLink>(Prefix + hash);
        tx.Remove(Prefix + hash);
        return tx.Now < link?.Expires ? link.Token : null;
    }
}
