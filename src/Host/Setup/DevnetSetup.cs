using System.Net;
using System.Net.Sockets;
using System.Text;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host.Setup;

/// <summary>Creates a local network's keys, genesis and per-node settings. Existing keys and data are kept, so the
/// network resumes where it stopped. A node whose key is lost is skipped.</summary>
static class DevnetSetup
{
    /// <param name="layout">Folders and ports.</param>
    /// <param name="hosts">Addresses of the nodes where each has a machine (or container) of its own: they then listen
    /// on all interfaces. Null: all on this machine, loopback only.</param>
    /// <param name="machines">The size of the first node's cluster, or 0 for no cluster. These machines come first in
    /// <paramref name="hosts"/>.</param>
    /// <param name="profile">Null keeps an existing network's profile, and means devnet for a new one.</param>
    /// <exception cref="SetupException">The folder holds another network, or cannot be written.</exception>
    public static void Prepare(
        DevnetLayout layout, IReadOnlyList<IPAddress>? hosts = null, int machines = 0, ConsensusProfile? profile = null)
    {
        var together = layout.Machines(machines, shareHost: hosts is null);
        try
        {
            KeyLock.Current.Verify(layout.ClusterKeyFile);
            OwnerOnly.MakeFolder(layout.Home);
            RestrictToOwner(layout);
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
                $"free disk space and make {layout.Home} writable, or set QUIL_HOME to another folder");
        }
    }

    /// <summary>The settings file of each process to run, as written by <see cref="Prepare"/>.</summary>
    public static IEnumerable<string> ConfigFiles(DevnetLayout layout, int machines)
    {
        var together = layout.Machines(machines, shareHost: false);
        return together.Concat(layout.Nodes.Skip(Math.Min(machines, 1))).Select(static place => place.ConfigFile);
    }

    /// <summary>Restricts the network's folders to their owner. The home itself is left alone if it has unrelated
    /// contents, since it may be shared.</summary>
    static void RestrictToOwner(DevnetLayout layout)
    {
        var own = new DevnetLayout(layout.Home, DevnetLayout.NodesMax, layout.BasePort).Nodes
            .Select(node => node.Name).Append("keys")
            .Concat(HolderFiles.Local(layout.Home, layout.BasePort).Select(static holder => holder.Name)).ToArray();
        var entries = Directory.GetFileSystemEntries(layout.Home).Select(path => Path.GetFileName(path)).ToArray();
        foreach (var folder in own.Intersect(entries))
            OwnerOnly.TryClose(Path.Combine(layout.Home, folder));
        string[] files = ["devnet", "genesis", "up", "roster", "recovery", "cluster-key", "contexts", "encryption"];
        if (entries.Except(own).All(name => files.Contains(Path.GetFileNameWithoutExtension(name))))
            OwnerOnly.TryClose(layout.Home);
    }

    /// <summary>Regenerates the settings file on each run, since ports may change.</summary>
    internal static void WriteConfig(
        NodeLayout node, IEnumerable<Multiaddr> peers, IReadOnlyList<IPAddress>? hosts, DevnetLayout layout)
    {
        var listen = hosts is null ? IPAddress.Loopback
            : hosts.Any(host => host.AddressFamily == AddressFamily.InterNetworkV6) ? IPAddress.IPv6Any
            : IPAddress.Any;
        // On one host, the P2P port of n1's fourth machine is also n4's usual port for apps.
        var appsPort = node.AppsPort + (hosts is null && peers.Any(peer => peer.Port == node.AppsPort) ? 1 : 0);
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
            .AppendLine($"  apps {{ listen = \"{new IPEndPoint(listen, appsPort)}\" }}")
            .Append(layout.HasTls ? $"  apps.tls-listen = \"{new IPEndPoint(listen, node.AppsTlsPort)}\"\n" : "")
            .Append(layout.HasTls ? $"  admin.tls-listen = \"{new IPEndPoint(listen, node.AdminTlsPort)}\"\n" : "")
            .AppendLine($"  admin {{ listen = \"{new IPEndPoint(listen, node.AdminPort)}\", socket = \"./quil.sock\"")
            .AppendLine("          token-file = \"./admin.token\" }")
            .AppendLine("}")
            .Append(StorageSettings.IncludeIn(node.Folder))
            .Append(ServerHome.IncludeIn(node.Folder));
        OwnerOnly.MakeFolder(node.Folder);
        SettingsFile.Write(node.ConfigFile, Encoding.UTF8.GetBytes(text.ToString()));
    }
}
