using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Backup;

/// <summary>Operations on the two files of a saved <see cref="JournalImage"/>. Each throws a
/// <see cref="JournalFaultException"/> if its file is damaged or cannot be used.</summary>
static class SavedJournal
{
    public static Task<bool> HasStreamAsync(string journalFile, string stream)
        => UseAsync(journalFile, SqliteOpenMode.ReadOnly, async journal
            => await journal.Scalar("SELECT 1 FROM sqlite_schema WHERE name = 'journal'") is not null
                && await journal.Scalar(
                    "SELECT 1 FROM journal WHERE persistence_id = @id LIMIT 1", ("id", stream)) is not null);

    /// <summary>Also works on the journal of a running node.</summary>
    public static Task<EncryptionState?> ReadEncryptionAsync(string journalFile)
        => UseAsync(journalFile, SqliteOpenMode.ReadOnly, journal => EncryptionState.ReadAsync(journal, journalFile));

    /// <summary>After a power loss, the backup may have no other copy of these.</summary>
    public static Task<IReadOnlyList<byte[]>> ReadLoggedBlobsAsync(string journalFile)
        => UseAsync(journalFile, SqliteOpenMode.ReadOnly, static journal
            => Task.FromResult(new SqliteBlobLog(journal).TakeRecovered()));

    /// <summary>Null if there is no such slot.</summary>
    public static Task<byte[]?> ReadSlotAsync(string slotsFile, string id)
        => UseAsync(slotsFile, SqliteOpenMode.ReadOnly, async slots
            => await slots.Scalar("SELECT slot FROM keyslot WHERE id = @id", ("id", id)) as byte[]);

    public static Task MarkAsync(string slotsFile, RestoreMark mark)
        => UseAsync(slotsFile, SqliteOpenMode.ReadWrite, slots => slots.Scalar(
            "INSERT OR REPLACE INTO keyslot VALUES(@id, @slot)", ("id", RestoreMark.SlotId), ("slot", mark.ToArray())));

    /// <summary>Turns a copy of an incremental backup's journal into a whole one.</summary>
    /// <param name="layerOf">The file of each <see cref="JournalLayer"/>.</param>
    public static Task CompleteAsync(string journalFile, Func<int, string> layerOf)
        => UseAsync(journalFile, SqliteOpenMode.ReadWrite, async journal =>
        {
            var layers = await journal.Read(static row => row.GetInt32(0), "SELECT DISTINCT layer FROM inherited");
            foreach (var layer in layers)
                await JournalLayer.AbsorbAsync(journal, layer, layerOf(layer));
            return await journal.Scalar("DROP TABLE inherited");
        });

    static async Task<T> UseAsync<T>(string file, SqliteOpenMode mode, Func<SqliteConnection, Task<T>> use)
    {
        try
        {
            await using var connection = JournalImage.Connect(file, mode);
            return await use(connection);
        }
        catch (SqliteException e)
        {
            throw SqliteFaults.Typed(file, e);
        }
    }
}
