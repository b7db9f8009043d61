using QuilActors.Protocols.Consensus;

namespace QuilActors.Host.Setup;

/// <summary>Creates the keys and the genesis of a new home. In an existing home it creates only the keys of nodes that
/// never had one.</summary>
static class HomeKeys
{
    /// <exception cref="SetupException">Something that all nodes need is missing or wrong.</exception>
    public static Roster Prepare(DevnetLayout layout, ConsensusProfile? profile)
    {
        var roster = File.Exists(layout.GenesisFile) ? Continue(layout, profile) : Create(layout, profile);
        RequiredKeys.RecordClusterKey(layout.ClusterKeyFile, layout.Home);
        roster.Write(layout.Home);
        return roster;
    }

    /// <summary>The number of nodes that a home has; null for a new one.</summary>
    public static int? NodeCount(string home)
    {
        if (DevnetFile.Read(home) is { } known)
            return known.NodeCount;
        var widest = Widest(home);
        return !File.Exists(widest.GenesisFile) ? null : Math.Clamp(
            GenesisSetup.Read(widest.GenesisFile).MemberKeys.Count,
            Math.Max(1, widest.Nodes.ToList().FindLastIndex(WasSetUp) + 1), DevnetLayout.NodesMax);
    }

    /// <summary>All nodes that a home can have.</summary>
    public static DevnetLayout Widest(string home) => new(home, DevnetLayout.NodesMax, DevnetLayout.DefaultBasePort);

    // The genesis is written last, so an interrupted first start can be repeated.
    static Roster Create(DevnetLayout layout, ConsensusProfile? profile)
    {
        if (Widest(layout.Home).Nodes.FirstOrDefault(WasSetUp) is { } used)
        {
            throw new SetupException($"{layout.GenesisFile} is missing, but {used.Folder} belongs to a network",
                RequiredKeys.CopyHint + "; a new network, or a restore that was interrupted, needs an empty folder");
        }
        SecretFile.ReadOrCreateKey(layout.ClusterKeyFile);
        AccessKey.ReadOrCreate(layout.AccessKeyFile);
        GenesisSetup.ReadOrCreate(layout.GenesisFile,
            [.. layout.Nodes.Select(static node => NodeKeys.ReadOrCreate(node.Name, node.KeyFile))], profile);
        return new Roster([], []).WithKeysOf(layout);
    }

    static Roster Continue(DevnetLayout layout, ConsensusProfile? profile)
    {
        var founders = GenesisSetup.Read(layout.GenesisFile, profile).MemberKeys;
        if (layout.NodeCount < founders.Count)
            throw GenesisSetup.OtherNodes(layout.GenesisFile, founders.Count);
        RequiredKeys.CheckClusterKey(layout.ClusterKeyFile, [layout.Home, .. layout.Nodes.Select(DataOf)]);
        RequiredKeys.CheckAccessKey(layout.AccessKeyFile);
        AccessKey.Read(layout.AccessKeyFile);
        var roster = Roster.Read(layout.Home).WithKeysOf(layout);
        if (roster.Nodes.Count >= founders.Count && founders.Count > 0 && !founders.Any(roster.Knows))
        {
            throw new SetupException(
                $"{layout.GenesisFile} belongs to another network: it names none of these nodes",
                RequiredKeys.CopyHint);
        }
        var known = Math.Max(founders.Count, DevnetFile.Read(layout.Home)?.NodeCount ?? 0);
        foreach (var node in layout.Nodes.Skip(known).Where(static node => !WasSetUp(node)))
            roster.Set(node.Name, NodeKeys.ReadOrCreate(node.Name, node.KeyFile).PublicKey);
        return roster;
    }

    static bool WasSetUp(NodeLayout node) => File.Exists(node.ConfigFile) || Directory.Exists(DataOf(node));

    static string DataOf(NodeLayout node) => Path.Combine(node.Folder, "data");
}
