using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The variables that Compose templates expect their platform to fill. Random ones derive from a seed, so
/// every build of an app gets the same values.</summary>
static class GeneratedVariables
{
    /// <summary>Variables of a build's sandbox.</summary>
    public const string Seed = "QUIL_BUILD_SEED", Url = "QUIL_URL", HasStored = "QUIL_BUILD_HAS_VARIABLES";

    /// <returns>Null for any other name.</returns>
    public static string? ValueOf(string name, string seed, string? url) => name.Split('_') switch
    {
        ["SERVICE", "URL", _, ..] => url,
        ["SERVICE", "FQDN", _, ..] => url?.Split("://")[^1],
        ["SERVICE", "USER", _, ..] => "u" + Derive(name, seed)[..15],
        ["SERVICE", "PASSWORD" or "BASE64", "64", _, ..] => Derive(name, seed)[..64],
        ["SERVICE", "BASE64", "128", _, ..] => Derive(name, seed),
        ["SERVICE", "PASSWORD" or "BASE64", _, ..] => Derive(name, seed)[..32],
        _ => null,
    };

    static string Derive(string name, string seed)
        => Convert.ToHexStringLower(HMACSHA512.HashData(Encoding.UTF8.GetBytes(seed), Encoding.UTF8.GetBytes(name)));
}
