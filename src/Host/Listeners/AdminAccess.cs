using System.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Listeners;

/// <summary>The address and the token with which an operator reaches the admin API.</summary>
static class AdminAccess
{
    /// <summary>Empty if the admin API has no TCP port.</summary>
    public static string DashboardUrl(AdminSettings admin) => admin.PlainListen is { } plain ? $"http://{Local(plain)}"
        : admin.TlsListen is { } secure ? $"https://{Local(secure)}" : "";

    public static string Token(string path) => NodeCredentials.ReadOrCreateToken(path);

    /// <summary>Uses loopback for a wildcard listener, because the admin guard rejects other host names.</summary>
    static IPEndPoint Local(IPEndPoint listen) => new(
        listen.Address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : listen.Address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : listen.Address, listen.Port);
}
