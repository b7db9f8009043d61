using System.Net;
using System.Text;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Writes the files with which a new key takes over the name, folder and ports of a lost node.</summary>
static class ReplacementSetup
{
    /// <exception cref="SetupException">The node has its key, or data that a new key could not use.</exception>
    public static void RequireLost(NodeLayout node)
    {
        if (File.Exists(node.KeyFile))
        {
            throw new SetupException($"{node.Name} has a key in {node.KeyFile}, so it needs no replacement",
                $"start it, and run `quil shard join --node {node.Name}` if it is not a member; to give up that key, "
                + $"stop the node and move {node.Folder} away", SetupFault.Conflict);
        }
        var data = Path.Combine(node.Folder, "data");
        if (File.Exists(Path.Combine(data, DataFolder.JournalFile)))
        {
            throw new SetupException($"{data} holds the journal of the lost key",
                $"copy node.key back from a backup, or move {node.Folder} away and repeat this", SetupFault.Conflict);
        }
    }

    public static void WriteRecovery(string home, Recovery recovery)
        => SettingsFile.Write(Path.Combine(home, GenesisSetup.RecoveryFile), Encoding.UTF8.GetBytes(recovery.ToJson()));

    /// <summary>Creates key and settings, and corrects the node's address in the other settings files of the home.
    /// </summary>
    /// <param name="host">The new machine's address; null if it is unchanged.</param>
    /// <returns>The peers whose address the new node knows.</returns>
    public static IReadOnlyList<PeerId> Create(DevnetLayout layout, NodeLayout node, Bytes32 lostKey, IPAddress? host)
    {
        var others = layout.Nodes.Where(one => one != node && File.Exists(one.ConfigFile)).Select(one
            => (one.ConfigFile, SettingsLoader.Read(SettingsLoader.LoadTree([one.ConfigFile], [], _ => null)).P2p))
            .ToList();
        var lost = PeerId.FromEd25519(lostKey.ToArray());
        var addresses = others.SelectMany(static one => one.P2p.Bootstrap).Distinct()
            .Select(static text => Multiaddr.TryParse(text, out var address) ? address : null).OfType<Multiaddr>()
            .ToLookup(address => address.Peer == lost);
        var listen = others.Select(static one => one.P2p.Listen.Address).Where(static one => !IPAddress.IsLoopback(one))
            .Concat(host is null || IPAddress.IsLoopback(host) ? [] : [host]).ToList();
        var roster = Roster.Read(layout.Home).WithKeysOf(layout);
        roster.Set(node.Name, lostKey);
        roster.Write(layout.Home);
        DevnetSetup.WriteConfig(node, addresses[false], listen.Count == 0 ? null : listen, layout);
        // The marker of the lost key would make the new node look rolled back.
        File.Delete(Path.Combine(node.Folder, StateMarkerFile.MarkerName));
        File.Delete(Path.Combine(node.Folder, PendingRestore.FileName));
        File.Delete(Path.Combine(node.Folder, MemberDirectoryFile.Name));
        // The folder may move to another machine, where the founders are all that the genesis tells.
        var filter = GenesisSetup.Read(layout.GenesisFile).Filter;
        if (MemberDirectoryFile.Find(node.KeyFile, layout.Home, filter) is { } members)
            MemberDirectoryFile.Write(node.KeyFile, members.Without(lostKey));
        var identity = NodeKeys.ReadOrCreate(node.Name, node.KeyFile);
        roster.Set(node.Name, identity.PublicKey);
        roster.Write(layout.Home);
        foreach (var (file, _) in others)
        {
            var text = new StringBuilder(File.ReadAllText(file));
            foreach (var old in addresses[true])
            {
                text.Replace($"{old}", host is null ? $"{old with { Peer = identity.PeerId }}"
                    : $"{Multiaddr.Tcp(host, (ushort)node.P2pPort, identity.PeerId)}");
            }
            SettingsFile.Write(file, Encoding.UTF8.GetBytes(text.ToString()));
        }
        return [.. addresses[false].Select(static address => address.Peer).OfType<PeerId>()];
    }
}
