using System.Security.Cryptography;
using System.Text;
using QuilActors.Actors;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Setup;

/// <summary>Reads or makes the genesis that all nodes of a network share.</summary>
static class GenesisSetup
{
    /// <summary>2^2 shards: enough to see placement on a laptop, few enough that every frame challenges them all.
    /// </summary>
    const int DevnetShardBits = 2;

    /// <summary>Kept small, since a shard proves these steps between writes; each challenge samples different
    /// ones.</summary>
    const int IndexSteps = 4;

    /// <summary>Timers pace a development network, and its VDF is too small to protect it. With this many squarings, a
    /// proof costs about as much as its verification.</summary>
    const uint DevnetSquarings = 256;

    /// <summary>The file beside the genesis that evicts permanently lost members.</summary>
    public const string RecoveryFile = "recovery.json";

    static readonly TaggedHash FilterTag = new("qa/genesis");

    /// <exception cref="SetupException">The file is missing or invalid.</exception>
    public static Genesis Read(string path)
    {
        if (!File.Exists(path))
            throw new SetupException($"{path} does not exist",
                $"every node needs the genesis: {RequiredKeys.CopyHint}");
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
            throw new SetupException($"{path}: {e.Message}",
                e.IsTooNew ? UnsupportedLevelException.Remedy : "copy the file again from another node of the network");
        }
    }

    /// <summary>Reads or creates the genesis of a local network. Nodes that an existing genesis does not name follow
    /// the chain until they join.</summary>
    /// <param name="profile">Null keeps an existing file's profile, and means devnet for a new one.</param>
    /// <exception cref="SetupException">The file names other members or another profile.</exception>
    public static Genesis ReadOrCreate(
        string path, IReadOnlyList<NodeIdentity> members, ConsensusProfile? profile = null)
    {
        Bytes32[] keys = [.. members.Select(m => m.PublicKey).Order()];
        if (File.Exists(path))
        {
            var known = Read(path, profile);
            return known.MemberKeys.All(keys.Contains) ? known : throw OtherNodes(path, known.MemberKeys.Count);
        }
        var genesis = Create(keys, profile ?? ConsensusProfile.Devnet);
        SettingsFile.Write(path, Encoding.UTF8.GetBytes(GenesisFile.ToJson(genesis)));
        return genesis;
    }

    /// <param name="keys">Ascending.</param>
    internal static Genesis Create(Bytes32[] keys, ConsensusProfile profile)
    {
        if (!profile.Secure)
            profile = profile.WithVdf(VdfProfile.Test256, DevnetSquarings, DevnetSquarings);
        var seed = RandomNumberGenerator.GetBytes(32);
        return new Genesis(profile with { IndexSteps = IndexSteps }, FilterTag.Of(seed),
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), seed, Vocabulary.App,
            DevnetShardBits, keys)
        { Level = ChainLevel.Highest };
    }

    /// <param name="profile">Null for any.</param>
    internal static Genesis Read(string path, ConsensusProfile? profile)
    {
        var known = Read(path);
        return profile is null || profile.Name == known.Profile.Name ? known
            : throw new SetupException($"{path} uses the {known.Profile.Name} profile, which cannot be changed",
                $"use another folder (QUIL_HOME) for a {profile.Name}");
    }

    internal static SetupException OtherNodes(string path, int founders) => new(
        $"{path} belongs to a network of {founders} nodes",
        $"use --nodes {founders}, or another folder (QUIL_HOME, --ephemeral)");
}
