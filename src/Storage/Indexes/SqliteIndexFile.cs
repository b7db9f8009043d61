using System.Diagnostics.CodeAnalysis;
using Microsoft.Data.Sqlite;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Query.Ports;
using QuilActors.Storage.Encryption;
using SQLitePCL;

namespace QuilActors.Storage.Indexes;

/// <summary>An index file in SQLite. A write goes to the write-ahead log, and another thread then syncs and
/// checkpoints it. A copy of the file is not used, since one taken from a running node may mix pages of different
/// ages. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Close, as its port names it, disposes of the connections.")]
sealed class SqliteIndexFile : IIndexFile
{
    const int PageBytes = 4096;

    /// <summary>For the inner pages. The operating system caches the rest.</summary>
    const int CacheBytes = 2 << 20;

    const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    static readonly WorkerThreads Checkpoints = new("index", 2);

    readonly Lock _gate = new(), _writing = new();
    readonly Dictionary<string, TableSql> _tables = [];
    readonly string _path;
    readonly StorageKey _key;
    readonly Func<DriveInfo, long> _spareBytes;
    IndexConnection? _connection, _checkpointer;
    long _identity;
    bool _isClosed, _isDamaged, _isReading;
    volatile bool _hasLog;

    public SqliteIndexFile(string path, StorageKey key, Func<DriveInfo, long> spareBytes)
        => (_path, _key, _spareBytes) = (path, key, spareBytes);

    IndexConnection Connection => _connection ?? throw Damaged(null);

    public byte[]? ReadHeader()
    {
        lock (_gate)
        {
            try
            {
                if (!File.Exists(_path))
                    return null;
                Connect();
                using var row = Connection.Open("SELECT bytes FROM header WHERE identity = ?1", _identity);
                return row.Next() ? row.Bytes(0).ToArray() : null;
            }
            catch (SqliteException)
            {
                return null;
            }
        }
    }

    public byte[]? Find(string table, byte[] key)
    {
        lock (_gate)
        {
            try
            {
                using var row = Query(SqlOf(table).Find).With(1, key);
                return row.Next() ? row.Bytes(0).ToArray() : null;
            }
            catch (SqliteException e)
            {
                throw Damaged(e);
            }
        }
    }

    public List<(byte[] Key, byte[] Value)> Read(string table, ScanRange range, int max)
    {
        lock (_gate)
        {
            try
            {
                var found = new List<(byte[], byte[])>();
                using var rows = Query(range.IsDescending ? SqlOf(table).Descending : SqlOf(table).Ascending)
                    .With(1, range.From).With(2, range.To);
                while (found.Count < max && rows.Next())
                    found.Add((rows.Bytes(0).ToArray(), rows.Bytes(1).ToArray()));
                return found;
            }
            catch (SqliteException e)
            {
                throw Damaged(e);
            }
        }
    }

    public bool TryWrite(IReadOnlyList<TableChanges> changes, byte[] header)
    {
        lock (_gate)
        {
            if (_isDamaged)
                throw Damaged(null);
            try
            {
                if (_isClosed || !HasRoomFor(changes))
                    return false;
                Write(changes, header);
            }
            catch (SqliteException e) when (e.SqliteErrorCode is raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB)
            {
                throw Damaged(e);
            }
            catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
            {
                EndTransaction();
                return false;
            }
        }
        Checkpoints.Post(Checkpoint);
        return true;
    }

    public void Delete()
    {
        lock (_gate)
        {
            Disconnect();
            _isDamaged = false;
            try
            {
                if (!_isClosed && File.Exists(_path))
                    DeleteFiles();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next write tries again.
            }
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            Disconnect();
            _isClosed = true;
        }
    }

    TableSql SqlOf(string table) => _tables.TryGetValue(table, out var sql) ? sql : _tables[table] = new(table);

    // One long read transaction saves the file locks of each lookup. It would block a pending checkpoint.
    IndexConnection.Cursor Query(string sql)
    {
        if (!_isReading && !_hasLog)
        {
            Connection.Execute("BEGIN");
            _isReading = true;
        }
        return Connection.Open(sql);
    }

    void EndTransaction()
    {
        _connection?.TryEndTransaction();
        _isReading = false;
    }

    // Each row may change another page. New pages are written to the log and to the file.
    bool HasRoomFor(IReadOnlyList<TableChanges> changes)
    {
        var folder = Path.GetDirectoryName(_path)!;
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
        else Directory.CreateDirectory(folder, OwnerOnly);
        var pages = Math.Min(changes.Sum(static table => table.Rows.Count), _connection?.Run("PRAGMA page_count") ?? 0);
        var bytes = changes.SelectMany(static table => table.Rows)
            .Sum(static row => row.Key.LongLength + (row.Value?.Length ?? 0));
        return _spareBytes(new DriveInfo(folder)) > pages * PageBytes + 3 * bytes;
    }

    void Write(IReadOnlyList<TableChanges> changes, byte[] header)
    {
        lock (_writing)
        {
            if (_connection is null)
                Create();
            EndTransaction();
            // The log never holds more than one write.
            Checkpoint();
            _hasLog = true;
            Connection.Execute("BEGIN; CREATE TABLE IF NOT EXISTS header (identity INTEGER PRIMARY KEY, bytes BLOB)");
            foreach (var table in changes)
                Write(table);
            Connection.Open("REPLACE INTO header VALUES (?1, ?2)", _identity).With(2, header).Finish();
            Connection.Execute("COMMIT");
        }
    }

    void Write(TableChanges changes)
    {
        var sql = SqlOf(changes.Table);
        Connection.Execute(sql.Create);
        if (changes.IsCleared)
            Connection.Execute(sql.Clear);
        foreach (var row in changes.Rows)
        {
            if (row.Value is null) Connection.Open(sql.Remove).With(1, row.Key).Finish();
            else Connection.Open(sql.Put).With(1, row.Key).With(2, row.Value).Finish();
        }
    }

    void Checkpoint()
    {
        lock (_writing)
        {
            try
            {
                if (_hasLog)
                    _checkpointer?.Execute("PRAGMA wal_checkpoint(TRUNCATE)");
                _hasLog = false;
            }
            catch (SqliteException)
            {
                // The log keeps the changes until a later checkpoint succeeds.
            }
        }
    }

    void Create()
    {
        DeleteFiles();
        File.WriteAllBytes(_path, []);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_path, OwnerOnly & ~UnixFileMode.UserExecute);
        Connect($"PRAGMA page_size = {PageBytes}; PRAGMA auto_vacuum = FULL; PRAGMA journal_mode = WAL;");
    }

    void Connect(string setup = "")
    {
        try
        {
            _identity = unchecked((long)FileIdentity.Of(_path));
            _connection = new IndexConnection(_path, raw.SQLITE_OPEN_READWRITE, CacheBytes, _key);
            _connection.Execute(
                setup + "PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA secure_delete = FAST");
            _checkpointer = new IndexConnection(_path, raw.SQLITE_OPEN_READWRITE, PageBytes, _key);
        }
        catch (SqliteException)
        {
            Disconnect();
            throw;
        }
    }

    void Disconnect()
    {
        lock (_writing)
        {
            _checkpointer?.Dispose();
            _connection?.Dispose();
            (_connection, _checkpointer, _isReading) = (null, null, false);
        }
    }

    // The database goes first: without its log it might lack part of a checkpoint.
    void DeleteFiles()
    {
        foreach (var ending in (string[])["", "-wal", "-shm", "-journal"])
            File.Delete(_path + ending);
    }

    IndexDamagedException Damaged(SqliteException? cause)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        Delete();
        _isDamaged = true;
        return new IndexDamagedException(
            $"the index {_path} is damaged and will be rebuilt; if this recurs, check the disk", cause);
    }

    sealed class TableSql(string table)
    {
        public string Create { get; }
            = $"CREATE TABLE IF NOT EXISTS [{table}] (k BLOB PRIMARY KEY, v BLOB) WITHOUT ROWID";

        public string Clear { get; } = $"DELETE FROM [{table}]";

        public string Find { get; } = $"SELECT v FROM [{table}] WHERE k = ?1";

        public string Ascending { get; } = $"SELECT k, v FROM [{table}] WHERE k >= ?1 AND k < ?2 ORDER BY k";

        public string Descending { get; } = $"SELECT k, v FROM [{table}] WHERE k >= ?1 AND k < ?2 ORDER BY k DESC";

        public string Put { get; } = $"REPLACE INTO [{table}] VALUES (?1, ?2)";

        public string Remove { get; } = $"DELETE FROM [{table}] WHERE k = ?1";
    }
}
