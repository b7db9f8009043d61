using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.AdminTokens;

/// <summary>A credential for the admin API of every member. Times are milliseconds since 1970.</summary>
/// <param name="Hash">Of the secret, which is stored nowhere.</param>
/// <param name="Scope"><see cref="ReadOnly"/>, <see cref="All"/>, or names of apps after <c>deploy:</c> or
/// <c>app:</c>.</param>
sealed record AdminToken(string Name, string Hash, string Scope, long Created, long Expires, string CreatedBy)
{
    public const string ReadOnly = "read-only", All = "all";

    const string SecretPrefix = "quil_", MacPurpose = "admin token";
    const int RandomBytes = 24, MacBytes = 8;

    /// <summary>Null unless it is confined to apps, which it may then deploy. Commas separate several.</summary>
    public string? App => Scope.Split(':') is ["deploy" or "app", var app] ? app : null;

    /// <summary>Whether it may also do all else that stays within those apps.</summary>
    public bool IsManager => Scope.Split(':') is ["app", _];

    public bool HasValidScope => Scope is ReadOnly or All || App?.Split(',').All(AppNames.IsValid) == true;

    public bool Deploys(string? app) => App?.Split(',').Contains(app) == true;

    public static string NewSecret(Account account, Entropy entropy)
        => SecretPrefix + Convert.ToHexStringLower(Issuer(account).WithMac(MacPurpose, entropy(RandomBytes), MacBytes));

    public static bool IsWellFormed(string secret)
        => secret.Length == SecretPrefix.Length + (2 * (RandomBytes + MacBytes))
            && secret.StartsWith(SecretPrefix, StringComparison.Ordinal)
            && secret[SecretPrefix.Length..].All(char.IsAsciiHexDigitLower);

    /// <summary>Needs no lookup, so guessed secrets put no load on the service table.</summary>
    public static bool WasIssued(Account account, string secret) => IsWellFormed(secret)
        && Issuer(account).HasValidMac(MacPurpose, Convert.FromHexString(secret[SecretPrefix.Length..]), MacBytes);

    public static string HashOf(string secret)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    /// <summary>A theft ends earlier tokens as soon as a node learns of it, whatever the node has cached.</summary>
    public static Account Issuer(Account account)
        => account.InEpoch(account.Keys.Current.History.CompromisedEpoch);
}
