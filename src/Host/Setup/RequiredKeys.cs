using System.Security.Cryptography;
using System.Text;
using QuilActors.Host.Settings;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Refuses to start if a key of an existing network is missing or wrong. Generating a new key would leave part
/// of the data readable only with the old one.</summary>
static class RequiredKeys
{
    /// <summary>A fingerprint of the cluster key, beside the genesis and in each data folder. Where it is
    /// missing, a start records the key that it finds.</summary>
    public const string FingerprintFile = "cluster-key.check";

    /// <summary>In a data folder: the operator accepts that the next start creates new key slots.</summary>
    public const string ResetFile = "keyslots.reset";

    public const string CopyHint = "copy it from another member, or from the folder `home` of a backup";

    /// <summary>A journal with this stream has encrypted events, and so needs its key slots.</summary>
    public const string IdentityStream = "comms/identity";

    public static SetupException MissingNodeKey(string name, string path) => new(
        $"the key of {name} is missing: {path} does not exist",
        $"copy it from a backup, run `quil backup restore BACKUP --node {name}` if the whole folder is lost, "
        + $"or give the node a new key with `quil shard replace {name}`");

    /// <summary>Checks the keys of a node that starts, and records which cluster key its data belongs to.</summary>
    public static void Check(IdentitySettings node)
    {
        // Without a genesis there is no network yet, and the usual hint is to create one.
        if (!File.Exists(node.GenesisFile))
            return;
        if (!File.Exists(node.KeyFile))
            throw MissingNodeKey(node.Name, node.KeyFile);
        CheckAccessKey(node.AccessKeyFile);
        CheckClusterKey(node.ClusterKeyFile, Path.GetDirectoryName(node.GenesisFile)!, node.Data);
        RecordClusterKey(node.ClusterKeyFile, node.Data);
    }

    public static void CheckAccessKey(string path)
    {
        if (!File.Exists(path))
        {
            throw new SetupException($"the root access key is missing: {path} does not exist",
                CopyHint + "; to change it for all clients, take the access.json of `quil init --home EMPTY_FOLDER`");
        }
    }

    /// <param name="folders">Where fingerprints may be recorded.</param>
    public static void CheckClusterKey(string path, params string[] folders)
    {
        if (!File.Exists(path))
        {
            throw new SetupException($"the cluster key is missing: {path} does not exist",
                CopyHint + "; no other key can read the stored data");
        }
        var fingerprint = FingerprintOf(path);
        foreach (var file in folders.Select(static folder => Path.Combine(folder, FingerprintFile)))
        {
            if (File.Exists(file) && File.ReadAllText(file).Trim() != fingerprint)
            {
                throw new SetupException($"{path} is not the cluster key that this network was started with",
                    $"{CopyHint}; if you are sure that it is the right one, delete {file}");
            }
        }
    }

    public static void RecordClusterKey(string path, string folder) => SettingsFile.WriteIfRoom(
        Path.Combine(folder, FingerprintFile), Encoding.ASCII.GetBytes(FingerprintOf(path) + "\n"));

    /// <summary>Refuses a journal with encrypted events whose key slots are gone. In PostgreSQL the slots are part of
    /// the journal and cannot be lost separately.</summary>
    public static async Task CheckKeySlotsAsync(IKeySlots slots, IJournal journal, string data)
    {
        var reset = Path.Combine(data, ResetFile);
        if (slots is KeySlotFile && !File.Exists(reset) && await slots.Read(Keystore.SlotId) is null
            && await journal.Highest(IdentityStream) > 0)
        {
            throw new SetupException(
                $"the key slots of this journal are missing: {Path.Combine(data, KeySlotFile.Name)} is gone or empty",
                "put the file back, or restore the node with `quil backup restore`; to give up its chat identity, "
                + $"sessions and groups and keep everything else, create the empty file {reset}", SetupFault.Damaged);
        }
    }

    /// <summary>An export has no key slots, so a journal that is imported without them starts with new ones.</summary>
    public static async Task AllowImportedJournalAsync(IJournal journal, string data)
    {
        if (!File.Exists(Path.Combine(data, KeySlotFile.Name)) && await journal.Highest(IdentityStream) > 0)
            SecretFile.Write(Path.Combine(data, ResetFile), []);
    }

    static string FingerprintOf(string path)
        => Convert.ToHexStringLower(HMACSHA256.HashData(SecretFile.ReadKey(path), "qa/cluster-key/check/v1"u8));
}
