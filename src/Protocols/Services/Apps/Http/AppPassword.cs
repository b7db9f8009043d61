using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>HTTP Basic passwords. Those of apps are generated and long, so a plain hash protects them.</summary>
static class AppPassword
{
    public static string HashOf(string password)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)));

    /// <returns>Null unless the header has Basic credentials.</returns>
    public static string? In(string authorization)
        => authorization.Split(' ', 2) is [var scheme, var pair]
            && scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && Base64.IsValid(pair)
                ? Encoding.UTF8.GetString(Convert.FromBase64String(pair)).Split(':', 2)[^1].Trim() : null;
}
