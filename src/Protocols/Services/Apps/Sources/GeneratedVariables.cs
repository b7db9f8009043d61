using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The variables that Compose templates expect their platform to fill. Random ones derive from a seed, so
/// every build of an app gets the same values.</summary>
static class GeneratedVariables
{
    /// <summary>Variables of a build's sandbox.</summary>
    public const string Seed = "QUIL_BUILD_SEED", Url = "QUIL_URL", HasStored = "QUIL_BUILD_HAS_VARIABLES";

    /// <summary>In a build's sandbox: the names of the variables that override the project's in its steps.</summary>
    public const string BuildNames = "QUIL_BUILD_VARIABLES";

    /// <summary>Variables of both a build and its app.</summary>
    public const string Commit = "QUIL_COMMIT", Branch = "QUIL_BRANCH";

    public static Dictionary<string, string> OfSource(string? commit, string? branch)
        => new Dictionary<string, string?> { [Commit] = commit, [Branch] = branch }
            .Where(static one => one.Value is not null).ToDictionary(static one => one.Key, static one => one.Value!);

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
