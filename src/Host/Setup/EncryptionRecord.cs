using System.Text;
using QuilActors.Host.Settings;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Setup;

/// <summary>A file beside the node's key that says how far its journal is encrypted. Whoever administers the database
/// can edit the journal's own <see cref="EncryptionState"/>, but not this. A plain node has no such file.</summary>
sealed class EncryptionRecord(IdentitySettings node)
{
    const string Name = "encryption.state", Complete = "encrypted", Partial = "partly encrypted";

    /// <summary>The second serves a node whose key is in a read-only folder.</summary>
    readonly string[] _paths = [StateMarkerFile.Beside(node.KeyFile, Name), Path.Combine(node.Data, Name)];

    public bool IsOn => _paths.Any(File.Exists);

    /// <summary>Whether the journal claims less encryption than this machine has seen.</summary>
    /// <param name="stored">Null for an empty journal.</param>
    public bool Contradicts(EncryptionState? stored)
    {
        if (stored is null)
            return false;
        // An encrypted node may have no record yet, but its journal then has a fingerprint.
        if (!IsOn)
            return stored.Fingerprint is [] && StorageEncryption.HasEncryptedIndexes(node.Data);
        return !stored.IsOn || (!stored.IsComplete && File.ReadAllText(_paths.First(File.Exists)).Trim() != Partial);
    }

    public SetupException Refusal(string journal) => new(
        $"{node.Name} is encrypted, but {journal} says that it is not, or only partly: it was edited or replaced, "
        + "or decrypted on another machine",
        "if you cannot explain that, restore a backup; to trust its rows, run "
        + $"`quil encryption enable --node {node.Name}`, or `disable`", SetupFault.Conflict);

    public void Write(EncryptionState state)
    {
        if (!state.IsOn)
        {
            Delete();
            return;
        }
        var text = Encoding.ASCII.GetBytes($"{(state.IsComplete ? Complete : Partial)}\n");
        try
        {
            SettingsFile.WriteIfRoom(_paths[0], text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            DataFolder.Make(node.Data);
            SettingsFile.WriteIfRoom(_paths[1], text);
        }
    }

    /// <summary>For a machine that has never run the node, and may have to take it over.</summary>
    public void WriteIfMissing(EncryptionState? state)
    {
        if (state is { IsOn: true } && !IsOn)
            Write(state);
    }

    public void Delete()
    {
        foreach (var path in _paths.Where(File.Exists))
        {
            File.Delete(path);
            SecretFile.SyncName(path);
        }
    }
}
