using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Backup;

/// <summary>A journal and its key slots at one moment, held by a read transaction while the node keeps writing.
/// Whatever the store, the image is saved as two SQLite files.</summary>
abstract class JournalImage : IAsyncDisposable
{
    /// <summary>The approximate size of the copy.</summary>
    public long Bytes { get; protected set; }

    protected List<(string Id, byte[] Slot)> Slots { get; set; } = [];

    /// <summary>Null if there is no such slot.</summary>
    public byte[]? SlotOf(string id) => Slots.Find(one => one.Id == id).Slot;

    /// <param name="journalFile">An empty file.</param>
    /// <param name="slotsFile">An empty file.</param>
    /// <param name="reuse">Null for a full copy.</param>
    /// <exception cref="JournalFaultException">The journal is damaged, or the copy cannot be written.</exception>
    public async Task SaveAsync(string journalFile, string slotsFile, JournalReuse? reuse, CancellationToken cancel)
    {
        try
        {
            await using var copy = Connect(journalFile, SqliteOpenMode.ReadWrite);
            await CopyAsync(copy, reuse, cancel);
            // Without a write-ahead log it is one file, and readable on read-only media.
            await copy.Execute("PRAGMA journal_mode=DELETE");
            CrashCheck.RequireIntact(copy, journalFile);
            await using var slots = Connect(slotsFile, SqliteOpenMode.ReadWrite);
            await slots.Execute($"BEGIN; {KeySlotFile.Schema}");
            foreach (var (id, slot) in Slots)
                await slots.Execute("INSERT INTO keyslot VALUES(@id, @slot)", ("id", id), ("slot", slot));
            await slots.Execute("COMMIT");
        }
        catch (SqliteException e)
        {
            throw SqliteFaults.Typed(journalFile, e);
        }
    }

    public abstract ValueTask DisposeAsync();

    public static SqliteConnection Connect(string file, SqliteOpenMode mode)
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = file, Mode = mode, Pooling = false }.ToString());
        connection.Open();
        return connection;
    }

    public static async Task<List<(string Id, byte[] Slot)>> ReadSlotsAsync(SqliteConnection slots)
        => await slots.Scalar("SELECT 1 FROM sqlite_schema WHERE name = 'keyslot'") is null ? []
            : await slots.Read(static row => (row.GetString(0), (byte[])row[1]), "SELECT id, slot FROM keyslot");

    protected abstract Task CopyAsync(SqliteConnection copy, JournalReuse? reuse, CancellationToken cancel);
}
