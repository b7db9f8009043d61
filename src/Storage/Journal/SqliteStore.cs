using System.Globalization;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>A node's journal and snapshots in one SQLite file, locked by one process. File errors are
/// <see cref="JournalFaultException"/>s.</summary>
sealed class SqliteStore : IAsyncDisposable
{
    readonly SqliteFile _file;
    readonly JournalLock _lock;

    SqliteStore(SqliteFile file, JournalLock fileLock) => (_file, _lock) = (file, fileLock);

    /// <summary>The database for the persistence plugins.</summary>
    public JournalDatabase Database => _file;

    /// <summary>Direct access to events.</summary>
    public IJournal Journal => _file.Journal;

    /// <summary>Direct access to snapshots.</summary>
    public ISnapshots Snapshots => _file.Snapshots;

    /// <summary>Opens or creates the file, and checks it if it was not closed cleanly.</summary>
    /// <param name="path">The file; its folder is created if missing.</param>
    /// <exception cref="JournalInUseException">It is already open, in this or another process.</exception>
    /// <exception cref="JournalCorruptException">It is damaged or is not a journal.</exception>
    /// <exception cref="JournalFullException">The disk is too full to create it.</exception>
    /// <exception cref="JournalFaultException">It cannot be opened for another reason.</exception>
    public static SqliteStore Open(string path) => Open(path, pagesMax: 0);

    internal static SqliteStore Open(string path, int pagesMax, long checkedBytesMax = long.MaxValue)
    {
        path = Path.GetFullPath(path);
        var fileLock = JournalLock.Take(path);
        try
        {
            return new SqliteStore(new SqliteFile(path, pagesMax, checkedBytesMax), fileLock);
        }
        catch
        {
            fileLock.Dispose();
            throw;
        }
    }

    /// <summary>Takes a shard's lease with the next epoch. Durable when it returns.</summary>
    /// <returns>The epoch, from 1.</returns>
    /// <exception cref="JournalFaultException">It could not be stored.</exception>
    internal async Task<long> TakeLease(int shard, string owner) => Convert.ToInt64(await _file.Use(
        connection => connection.Scalar("""
            INSERT INTO shard_lease(shard_id, epoch, owner, expires) VALUES(@shard, 1, @owner, @expires)
            ON CONFLICT(shard_id) DO UPDATE SET epoch = epoch + 1, owner = excluded.owner, expires = excluded.expires
            RETURNING epoch
            """, ("shard", shard), ("owner", owner), ("expires", long.MaxValue))), CultureInfo.InvariantCulture);

    /// <summary>Checkpoints the write-ahead log and closes the file. Stop the actor systems that use it first; later
    /// calls fail.</summary>
    public ValueTask DisposeAsync()
    {
        _file.Dispose();
        _lock.Dispose();
        return ValueTask.CompletedTask;
    }
}
