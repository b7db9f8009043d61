using QuilActors.Host.Settings;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Setup;

/// <summary>Decides whether a node encrypts what it stores, and gives its journal the cipher.</summary>
static class StorageEncryption
{
    /// <summary>Beside the genesis of a converted home: whether new journals are encrypted, as a JSON boolean.
    /// </summary>
    public const string DefaultFile = "encryption.json";

    /// <summary>In a data folder: no index file is in plain text.</summary>
    const string IndexMarker = "index.encrypted";

    /// <summary>Continues as the journal's state says, and changes nothing.</summary>
    /// <returns>Null for a new journal.</returns>
    /// <exception cref="SetupException">The journal belongs to another key.</exception>
    public static async Task<EncryptionState?> AttachAsync(JournalDatabase database, ReadOnlyMemory<byte> nodeSeed)
    {
        var (key, state) = (new StorageKey(nodeSeed.Span), await EncryptionState.ReadAsync(database));
        if (state?.Accepts(key) == false)
        {
            throw new SetupException($"{database.Name} was encrypted with another node key",
                "put back the key that this node had, or give the new key a data folder and journal of its own");
        }
        database.Cipher = new(key, state?.IsOn == true) { IsComplete = state?.IsComplete == true };
        return state;
    }

    /// <summary>Attaches a machine that writes shards while another one holds the node's lease.</summary>
    /// <exception cref="SetupException">The journal contradicts the <see cref="EncryptionRecord"/>.</exception>
    public static async Task FollowAsync(JournalDatabase database, ReadOnlyMemory<byte> nodeSeed, NodeSettings settings)
    {
        var record = new EncryptionRecord(settings.Node);
        var stored = await AttachAsync(database, nodeSeed) ?? EncryptionState.Plain;
        if (settings.Encryption.IsOn != false && record.Contradicts(stored))
            throw record.Refusal(database.Name);
        record.WriteIfMissing(stored);
    }

    /// <summary>Attaches, and applies the settings. The caller holds the node's lease.</summary>
    /// <exception cref="SetupException">The journal contradicts the <see cref="EncryptionRecord"/>.</exception>
    public static async Task<EncryptionState> StartAsync(
        JournalDatabase database, ReadOnlyMemory<byte> nodeSeed, NodeSettings settings)
    {
        var stored = await AttachAsync(database, nodeSeed);
        var record = new EncryptionRecord(settings.Node);
        var isMismatch = record.Contradicts(stored);
        if (isMismatch && !TrustsJournal(settings))
            throw record.Refusal(database.Name);
        var isOn = settings.Encryption.IsOn
            ?? (isMismatch || record.IsOn || (stored?.IsOn ?? IsDefault(settings.Node)));
        // In this order, a crash never leaves a record that claims more than the journal.
        if (!isOn)
            record.Delete();
        var state = isMismatch
            ? await SwitchAsync(database, isOn, isComplete: false)
            : await ApplyAsync(database, stored, isOn);
        record.Write(state);
        return state;
    }

    public static bool HasEncryptedIndexes(string data) => File.Exists(Path.Combine(data, IndexMarker));

    /// <summary>The operator has chosen this journal or its state, on this machine.</summary>
    static bool TrustsJournal(NodeSettings settings)
        => settings.Encryption is { IsConverting: true } or { IsOn: false }
            || File.Exists(PendingRestore.NoteOf(settings));

    static async Task<EncryptionState> ApplyAsync(JournalDatabase database, EncryptionState? stored, bool isOn)
    {
        if ((stored ?? EncryptionState.Plain) is var state && state.IsOn == isOn)
            return state;
        return await SwitchAsync(database, isOn, isComplete: stored is null);
    }

    /// <summary>Encrypts an empty journal.</summary>
    public static async Task BeginAsync(JournalDatabase database, ReadOnlyMemory<byte> nodeSeed)
    {
        await AttachAsync(database, nodeSeed);
        await SwitchAsync(database, isOn: true, isComplete: true);
    }

    /// <summary>Deletes the indexes of a data folder if they are not in the form that the journal asks for.</summary>
    /// <returns>The key for the indexes; null if they are not encrypted.</returns>
    public static StorageKey? PrepareIndexes(JournalDatabase database, string data)
    {
        var (isOn, marker) = (database.Cipher.IsOn, Path.Combine(data, IndexMarker));
        if (File.Exists(marker) != isOn)
        {
            if (new DirectoryInfo(Path.Combine(data, "index")) is { Exists: true } index)
                Array.ForEach(index.GetFiles("*", SearchOption.AllDirectories), static file => file.Delete());
            if (isOn)
                SettingsFile.WriteIfRoom(marker, []);
            else
                File.Delete(marker);
        }
        return isOn ? database.Cipher.Key : null;
    }

    public static void SetDefault(string home, bool isOn)
        => SettingsFile.Write(Path.Combine(home, DefaultFile), isOn ? "true\n"u8 : "false\n"u8);

    static async Task<EncryptionState> SwitchAsync(JournalDatabase database, bool isOn, bool isComplete)
    {
        var state = new EncryptionState(isOn, isComplete, database.Cipher.Key!.Fingerprint);
        await state.WriteAsync(database);
        database.Cipher = database.Cipher with { IsOn = isOn, IsComplete = isComplete };
        return state;
    }

    public static bool IsDefault(IdentitySettings node)
        => !File.Exists(DefaultFileOf(node)) || File.ReadAllText(DefaultFileOf(node)).Trim() != "false";

    static string DefaultFileOf(IdentitySettings node)
        => Path.Combine(Path.GetDirectoryName(node.GenesisFile)!, DefaultFile);
}
