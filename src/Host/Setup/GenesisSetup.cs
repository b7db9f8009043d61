using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Reads or makes the genesis that all nodes of a network share.</summary>
public static class GenesisSetup
{
    /// <summary>2^2 shards: enough to see placement on a laptop, few enough that every frame challenges them all.
    /// </summary>
    const int DevnetShardBits = 2;

    /// <summary>Few, since a shard opens them between its writes; the next challenge asks for others.</summary>
    const int IndexSteps = 4;

    /// <summary>Beside the genesis, where members were lost for good.</summary>
    public const string RecoveryFile = "recovery.json";

    static readonly TaggedHash FilterTag = new("qa/genesis");

    /// <exception cref="SetupException">The file is missing or no usable genesis.</exception>
    public static Genesis Read(string path)
    {
        if (!File.Exists(path))
            throw new SetupException($"{path} is not there", $"every node needs the genesis: {RequiredKeys.CopyHint}");
        try
        {
            if (new FileInfo(path).Length > GenesisFile.BytesMax)
                throw new GenesisException($"larger than {GenesisFile.BytesMax} bytes");
            var genesis = GenesisFile.Parse(File.ReadAllText(path));
            var recovery = Path.Combine(Path.GetDirectoryName(path)!, RecoveryFile);
            if (!File.Exists(recovery))
                return genesis;
            path = recovery;
            return genesis with { Recovery = Recovery.Parse(File.ReadAllText(recovery), genesis) };
        }
        catch (GenesisException e)
        {
            throw new SetupException($"{path}: {e.Message}", "copy the file anew from another node of the network");
        }
    }

    /// <summary>The genesis of a local network of these nodes. Where there is one already the nodes may be more: those
    /// that it does not name follow the chain until they join.</summary>
    /// <param name="profile">Null: that of the file, or devnet for a new one.</param>
    /// <exception cref="SetupException">The file is of more nodes, of others, or of another profile.</exception>
    public static Genesis ReadOrCreate(
        string path, IReadOnlyList<NodeIdentity> members, ConsensusProfile? profile = null)
    {
        Bytes32[] keys = [.. members.Select(m => m.PublicKey).Order()];
        if (File.Exists(path))
        {
            var known = Read(path, profile);
            return known.MemberKeys.All(keys.Contains) ? known : throw OtherNodes(path, known.MemberKeys.Count);
        }
        profile ??= ConsensusProfile.Devnet;
        var seed = RandomNumberGenerator.GetBytes(32);
        var genesis = new Genesis(profile with { IndexSteps = IndexSteps }, FilterTag.Of(seed),
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), seed, Vocabulary.App,
            DevnetShardBits, keys);
        SettingsFile.Write(path, Encoding.UTF8.GetBytes(GenesisFile.ToJson(genesis)));
        return genesis;
    }

    /// <param name="profile">Null for any.</param>
    internal static Genesis Read(string path, ConsensusProfile? profile)
    {
        var known = Read(path);
        return profile is null || profile.Name == known.Profile.Name ? known
            : throw new SetupException($"{path} is of a {known.Profile.Name}, and a network keeps its profile",
                $"use another folder (QUIL_HOME) for a {profile.Name}");
    }

    internal static SetupException OtherNodes(string path, int founders) => new(
        $"{path} is of a network of {founders} nodes",
        $"use --nodes {founders}, or another folder (QUIL_HOME, --ephemeral)");
}
