using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using QuilActors.Host.Settings;

namespace QuilActors.Host.Cluster;

/// <summary>Determines this machine's advertised host when none is configured.</summary>
static class MachineAddress
{
    public static string HostOf(ClusterSettings settings) => settings.Host
        ?? (settings.Listen.Address.Equals(IPAddress.Any) || settings.Listen.Address.Equals(IPAddress.IPv6Any)
            ? FirstOfInterfaces() ?? Environment.MachineName
            : settings.Listen.Address.ToString());

    static string? FirstOfInterfaces() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(static card => card.OperationalStatus == OperationalStatus.Up
            && card.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
        .Select(static one => one.Address)
        .FirstOrDefault(static address => address.AddressFamily == AddressFamily.InterNetwork)?.ToString();
}
