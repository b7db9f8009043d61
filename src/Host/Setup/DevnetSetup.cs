using System.Net;
using System.Net.Sockets;
using System.Text;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Setup;

/// <summary>Makes the files of a local network: keys, genesis and a settings file per node. What is there already is
/// kept, so a network goes on where it stopped. A node whose key is lost is left out.</summary>
public static class DevnetSetup
{
    /// <param name="layout">Folders and ports.</param>
    /// <param name="hosts">Addresses of the nodes where each has a machine (or container) of its own: they then listen
    /// on all interfaces. Null: all on this machine, loopback only.</param>
    /// <param name="machines">So many run the first node together, 0 for one as any other. <paramref name="hosts"/> has
    /// theirs first then.</param>
    /// <param name="profile">Null: that of the network, or devnet for a new one.</param>
    /// <exception cref="SetupException">The folder holds another network, or cannot be written.</exception>
    public static void Prepare(
        DevnetLayout layout, IReadOnlyList<IPAddress>? hosts = null, int machines = 0, ConsensusProfile? profile = null)
    {
        var together = layout.Machines(machines, shareHost: hosts is null);
        try
        {
            OwnerOnly.MakeFolder(layout.Home);
            Close(layout);
            var keys = HomeKeys.Prepare(layout, profile).Nodes;
            if (layout.HasTls)
                LocalAuthority.Prepare(layout.KeysFolder);
            DevnetFile.Write(layout);
            var addresses = new List<(string Node, Multiaddr Address)>();
            foreach (var (i, place) in together.Concat(layout.Nodes.Skip(Math.Min(machines, 1))).Index())
            {
                var name = layout.Nodes[Math.Max(0, i - Math.Max(0, machines - 1))].Name;
                if (keys.TryGetValue(name, out var key))
                {
                    addresses.Add((name, Multiaddr.Tcp(
                        hosts?[i] ?? IPAddress.Loopback, (ushort)place.P2pPort, PeerId.FromEd25519(key.ToArray()))));
                }
            }
            foreach (var node in layout.Nodes.Where(static node => File.Exists(node.KeyFile)))
                WriteConfig(node, addresses.Where(a => a.Node != node.Name).Select(a => a.Address), hosts, layout);
            if (machines > 0 && File.Exists(layout.Nodes[0].KeyFile))
                MachineFiles.Write(layout.Nodes[0], together, hosts?.Take(machines).ToArray());
        }
        catch (IOException e) when (FullDisk.Is(e))
        {
            throw new SetupException($"the disk of {layout.Home} is full", FullDisk.Hint, SetupFault.DiskFull);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SetupException($"cannot write the network's files: {e.Message}",
                $"make room and make {layout.Home} writable, or set QUIL_HOME to another folder");
        }
    }

    /// <summary>The settings of all that is to be run, as <see cref="Prepare"/> wrote them.</summary>
    public static IEnumerable<string> ConfigFiles(DevnetLayout layout, int machines)
    {
        var together = layout.Machines(machines, shareHost: false);
        return together.Concat(layout.Nodes.Skip(Math.Min(machines, 1))).Select(static place => place.ConfigFile);
    }

    /// <summary>Other users lose their rights on the network's folders. The home itself keeps them where it holds more
    /// than the network: it may be a folder that people share.</summary>
    static void Close(DevnetLayout layout)
    {
        var own = new DevnetLayout(layout.Home, DevnetLayout.NodesMax, layout.BasePort).Nodes
            .Select(node => node.Name).Append("keys").ToArray();
        var entries = Directory.GetFileSystemEntries(layout.Home).Select(path => Path.GetFileName(path)).ToArray();
        foreach (var folder in own.Intersect(entries))
            OwnerOnly.TryClose(Path.Combine(layout.Home, folder));
        string[] files = ["devnet", "genesis", "up", "roster", "recovery", "cluster-key"];
        if (entries.Except(own).All(name => files.Contains(Path.GetFileNameWithoutExtension(name))))
            OwnerOnly.TryClose(layout.Home);
    }

    /// <summary>Ports may change from run to run: the file is written anew each time.</summary>
    internal static void WriteConfig(
        NodeLayout node, IEnumerable<Multiaddr> peers, IReadOnlyList<IPAddress>? hosts, DevnetLayout layout)
    {
        var listen = hosts is null ? IPAddress.Loopback
            : hosts.Any(host => host.AddressFamily == AddressFamily.InterNetworkV6) ? IPAddress.IPv6Any
            : IPAddress.Any;
        var text = new StringBuilder()
            .AppendLine("# Written by `quil up`; a change here is overwritten at its next start.")
            .AppendLine("quil {")
            .AppendLine($"  node {{ name = {node.Name}, data = \"./data\", key-file = \"./node.key\"")
            .AppendLine("         genesis-file = \"../genesis.json\", cluster-key-file = \"../keys/cluster.key\"")
            .AppendLine("         access-key-file = \"../keys/access.json\" }")
            .AppendLine($"  p2p {{ listen = \"{new IPEndPoint(listen, node.P2pPort)}\"")
            .AppendLine($"        bootstrap = [{string.Join(", ", peers.Select(address => $"\"{address}\""))}] }}")
            .AppendLine($"  gateway {{ listen = \"{new IPEndPoint(listen, node.GatewayPort)}\" }}")
            .Append(layout.HasTls ? $"  gateway.tls.listen = \"{new IPEndPoint(listen, node.TlsPort)}\"\n" : "")
            .AppendLine($"  mqtt {{ listen = \"{new IPEndPoint(listen, node.MqttPort)}\" }}")
            .Append(layout.HasTls ? $"  mqtt.tls-listen = \"{new IPEndPoint(listen, node.MqttTlsPort)}\"\n" : "")
            .AppendLine($"  admin {{ listen = \"{new IPEndPoint(listen, node.AdminPort)}\", socket = \"./quil.sock\"")
            .AppendLine("          token-file = \"./admin.token\" }")
            .AppendLine("}")
            .Append(StorageSettings.IncludeIn(node.Folder));
        OwnerOnly.MakeFolder(node.Folder);
        SettingsFile.Write(node.ConfigFile, Encoding.UTF8.GetBytes(text.ToString()));
    }
}
