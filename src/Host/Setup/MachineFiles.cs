using System.Net;
using System.Text;

namespace QuilActors.Host.Setup;

/// <summary>Creates a subfolder with a certificate and settings for each machine in the first node's cluster.</summary>
static class MachineFiles
{
    /// <summary>MQTT moves up, because the cluster's two ports start at a single-machine node's MQTT port.</summary>
    const int ClusterOffset = 2, MqttOffset = 4;

    /// <summary>Writes the files, keeping existing certificates and the operator's database settings.</summary>
    /// <param name="node">The node.</param>
    /// <param name="machines">Its machines.</param>
    /// <param name="hosts">Their addresses where each has a host of its own; null: all on this one.</param>
    public static void Write(NodeLayout node, IReadOnlyList<NodeLayout> machines, IReadOnlyList<IPAddress>? hosts)
    {
        var journal = Path.Combine(node.Folder, "journal.conf");
        if (!File.Exists(journal))
            SettingsFile.Write(journal, Encoding.UTF8.GetBytes("""
                # The database that the machines of this node share. Written once: yours to change.
                quil.journal {
                  store = postgres
                  postgres { host = localhost, port = 5432, database = quil, user = quil, password-file = null }
                }

                """));
        var authority = Path.Combine(node.Folder, "authority.key");
        if (!File.Exists(authority) && Directory.EnumerateDirectories(node.Folder).Any(IsCertified)
            && machines.FirstOrDefault(static machine => !IsCertified(machine.Folder)) is { } uncertified)
        {
            throw new SetupException($"{uncertified.Name} needs a certificate, but {authority} is missing",
                "copy it back from a backup; or delete machine.key of every machine, and give them all new ones");
        }
        foreach (var (machine, i) in machines.Select(static (machine, i) => (machine, i)))
        {
            ClusterAuthority.Certify(authority, Path.Combine(machine.Folder, "machine.key"), machine.Name);
            SettingsFile.Write(machine.ConfigFile, Encoding.UTF8.GetBytes(Settings(machine, hosts?[i])));
        }
    }

    static bool IsCertified(string folder) => File.Exists(Path.Combine(folder, "machine.key"));

    static string Settings(NodeLayout machine, IPAddress? host)
    {
        var any = host?.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6
            ? IPAddress.IPv6Any : IPAddress.Any;
        string Listen(int port) => new IPEndPoint(host is null ? IPAddress.Loopback : any, port).ToString();
        return $$"""
            # Written by `quil init`; a change here is overwritten when it runs again.
            include "../node.conf"
            include "../journal.conf"
            quil {
              node.data = "./data"
              cluster { name = {{machine.Name}}, certificate = "./machine.key"
                        listen = "{{Listen(machine.GatewayPort + ClusterOffset)}}"
                        host = {{(host is null ? "null" : $"\"{host}\"")}} }
              p2p.listen = "{{Listen(machine.P2pPort)}}"
              gateway.listen = "{{Listen(machine.GatewayPort)}}"
              mqtt.listen = "{{Listen(machine.GatewayPort + MqttOffset)}}"
              apps.listen = "{{Listen(machine.AppsPort)}}"
              admin { listen = "{{Listen(machine.AdminPort)}}", socket = "./quil.sock", token-file = "./admin.token" }
            }
            {{StorageSettings.IncludeIn(machine.Folder)}}
            """;
    }
}
