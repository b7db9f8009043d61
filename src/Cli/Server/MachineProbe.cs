using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using QuilActors.Cli.Doctor;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>Observes this machine's addresses and ports for <see cref="Preflight"/>.</summary>
static class MachineProbe
{
    /// <summary>The addresses of the interfaces at which other machines could reach this one.</summary>
    public static IPAddress[] Addresses() => [.. NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(static one => one.GetIPProperties().UnicastAddresses, static (_, one) => one.Address)
        .Where(static address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)];

    /// <summary>A random name tests the wildcard, and is in no resolver's cache.</summary>
    /// <param name="forwarded">Further addresses that lead here.</param>
    public static async Task<Finding[]> DnsAsync(
        string domain, IPAddress[] forwarded, bool isShared, CancellationToken cancel)
    {
        IPAddress[] own = [.. forwarded, .. Addresses()];
        var anyName = $"quil-{RandomNumberGenerator.GetHexString(8, lowercase: true)}.{domain}";
        return
        [
            Preflight.Dns(domain, await ResolveAsync(domain, cancel), own, isShared),
            Preflight.Dns($"*.{domain}", await ResolveAsync(anyName, cancel), own, isShared),
        ];
    }

    public static IPEndPoint[] ListenersOf(NodeSettings node)
    {
        IPEndPoint?[] all =
        [
            node.Apps.Listen, node.P2p.Listen, node.Gateway.PlainListen, node.Mqtt.Listen, .. node.TlsListeners,
            node.Admin.IsPlainOff ? null : node.Admin.Listen,
        ];
        return [.. all.OfType<IPEndPoint>().OrderBy(static one => one.Port)];
    }

    public static Finding Ports(IEnumerable<IPEndPoint> listeners)
    {
        try
        {
            return Preflight.Ports(
                [.. listeners.Where(static one => !FreePort.Is(one.Address, one.Port)).Select(static one => one.Port)]);
        }
        catch (SocketException e)
        {
            return Finding.Fault(Preflight.PortsCheck, e.Message, "listen only on addresses that this machine has");
        }
    }

    static async Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancel)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(name, cancel);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
