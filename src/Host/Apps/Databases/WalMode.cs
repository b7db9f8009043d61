using System.Diagnostics;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;
using SQLitePCL;

namespace QuilActors.Host.Apps;

/// <summary>The node's only use of SQLite on an app's live file: crash recovery, and the switch to WAL mode.</summary>
static class WalMode
{
    const int NoFollow = 0x0100_0000, NoCheckpointOnClose = 1006, PauseMs = 5;
    const string Script = "pragma synchronous = off; pragma journal_mode = wal; pragma schema_version";

    static WalMode() => Batteries_V2.Init();

    /// <summary>Ends a rollback journal that names a super-journal.</summary>
    static ReadOnlySpan<byte> JournalMagic => [0xd9, 0xd5, 0x05, 0xf9, 0x20, 0xa1, 0x63, 0xd7];

    /// <param name="path">It must not pass through a link.</param>
    /// <returns>The connection, which has the -wal and -shm files open.</returns>
    public static IDisposable Enter(string path, TimeSpan lockWait, bool checkpointsOnClose)
    {
        RequirePlainFiles(path);
        var result = raw.sqlite3_open_v2(path, out var connection, raw.SQLITE_OPEN_READWRITE | NoFollow, null);
        if (result == raw.SQLITE_OK)
        {
            raw.sqlite3_db_config(connection, NoCheckpointOnClose, checkpointsOnClose ? 0 : 1, out _);
            // A change of the journal mode does not always call the busy handler.
            var started = Stopwatch.GetTimestamp();
            while ((result = raw.sqlite3_exec(connection, Script)) == raw.SQLITE_BUSY
                && Stopwatch.GetElapsedTime(started) < lockWait)
                Thread.Sleep(PauseMs);
        }
        if (result == raw.SQLITE_OK)
            return connection;
        using (connection)
        {
            throw result switch
            {
                raw.SQLITE_BUSY => Locked(),
                raw.SQLITE_NOTADB => SqliteFormat.NotADatabase(),
                raw.SQLITE_FULL => DatabaseException.DiskFull(),
                _ => DatabaseException.Unreplicable(
                    $"SQLite cannot open it ({raw.sqlite3_errmsg(connection).utf8_to_string()})"),
            };
        }
    }

    public static DatabaseException Locked() => DatabaseException.Unreplicable(
        "the app keeps it locked; do not use locking_mode=EXCLUSIVE, and end migrations before listening");

    static void RequirePlainFiles(string path)
    {
        foreach (var name in (string[])[path, path + "-wal", path + "-shm", path + "-journal"])
        {
            if (SharedFile.StampOf(name) is { IsRegular: false })
                throw DatabaseException.Unreplicable($"{Path.GetFileName(name)} must be a regular file, not a link");
        }
        // Recovery would open and delete the super-journal, whose path is meant for the sandbox.
        if (NamesSuperJournal(path + "-journal"))
        {
            throw DatabaseException.Unreplicable(
                "a transaction across attached databases is unfinished; keep all tables in one file");
        }
    }

    static bool NamesSuperJournal(string path)
    {
        if (SharedFile.StampOf(path) is not { Bytes: >= 8 } stamp)
            return false;
        try
        {
            using var journal = new SharedFile(path);
            Span<byte> end = stackalloc byte[JournalMagic.Length];
            return end[..RandomAccess.Read(journal.Handle, end, stamp.Bytes - end.Length)].SequenceEqual(JournalMagic);
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
