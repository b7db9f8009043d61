using System.Security.Cryptography;
using System.Text;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Listeners;

/// <summary>The address and the token with which an operator reaches the admin API.</summary>
static class AdminAccess
{
    /// <summary>Uses loopback for a wildcard listener, because the admin guard rejects other host names.</summary>
    public static string DashboardUrl(System.Net.IPEndPoint listen)
        => $"http://{new System.Net.IPEndPoint(
            listen.Address.Equals(System.Net.IPAddress.Any) ? System.Net.IPAddress.Loopback
            : listen.Address.Equals(System.Net.IPAddress.IPv6Any) ? System.Net.IPAddress.IPv6Loopback
            : listen.Address, listen.Port)}";

    public static string Token(string path)
    {
        if (!File.Exists(path))
            SecretFile.Write(path, Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(32, lowercase: true)));
        return Encoding.ASCII.GetString(SecretFile.Read(path)).Trim();
    }
}
