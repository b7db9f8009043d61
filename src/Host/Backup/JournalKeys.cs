using System.Buffers;
using System.Text;
using QuilActors.Host.Setup;
using QuilActors.Storage.Backup;

namespace QuilActors.Host.Backup;

/// <summary>Checks that a node could start with a journal and its key slots.</summary>
static class JournalKeys
{
    /// <summary>Whether the keystore belongs to another key; false without a keystore or a readable key.</summary>
    /// <param name="keyFile">Its permissions do not matter: a backup may be on a disk that has none.</param>
    public static bool IsForeign(byte[]? keystore, string keyFile)
    {
        var seed = new byte[32];
        return keystore is not null && File.Exists(keyFile)
            && Encoding.ASCII.GetString(KeyLock.Current.TryRead(keyFile) ?? []).Trim() is [_, ..] hex
            && Convert.FromHexString(hex, seed, out _, out _) == OperationStatus.Done
            && Keystore.IsForeign(keystore, seed);
    }

    /// <summary>Reports each saved journal that has encrypted events but no keystore.</summary>
    /// <param name="backup">The folder that has the files.</param>
    public static async Task<List<string>> FindMissingSlotsAsync(string backup, IEnumerable<BackupEntry> files)
    {
        var losses = new List<string>();
        foreach (var journal in files.Where(static file => file.IsJournal))
        {
            if (await SavedJournal.ReadSlotAsync(Path.Combine(backup, journal.SlotsPath), Keystore.SlotId) is null
                && await SavedJournal.HasStreamAsync(Path.Combine(backup, journal.Path), RequiredKeys.IdentityStream))
                losses.Add($"the key slots of {journal.Node} are missing, and with them its chat identity");
        }
        return losses;
    }
}
