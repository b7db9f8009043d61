using Microsoft.Data.Sqlite;
using QuilActors.Storage.Encryption;
using SQLitePCL;

namespace QuilActors.Storage.Indexes;

/// <summary>A raw SQLite connection to an index file; not thread-safe. A join does one lookup per row, so it caches
/// prepared statements and bypasses ADO.NET, whose overhead exceeds SQLite's own time.</summary>
sealed class IndexConnection : IDisposable
{
    /// <summary>Prepared statements cached per SQL text. A join has one open per pattern.</summary>
    const int SpareMax = 16;

    const int BusyMillisecondsMax = 10_000;

    readonly Dictionary<string, Stack<sqlite3_stmt>> _spare = new(ReferenceEqualityComparer.Instance);
    readonly sqlite3 _connection;

    static IndexConnection() => Batteries_V2.Init();

    /// <param name="mode">SQLite's read-only or read-write flag.</param>
    /// <param name="cacheBytes">The size of the page cache.</param>
    /// <param name="key">Null for a file that is not encrypted.</param>
    public IndexConnection(string path, int mode, int cacheBytes, StorageKey? key = null)
    {
        var opened = raw.sqlite3_open_v2(path, out _connection, mode | raw.SQLITE_OPEN_NOMUTEX, null);
        try
        {
            Check(opened);
            Check(raw.sqlite3_busy_timeout(_connection, BusyMillisecondsMax));
            // With AES instructions, AEGIS-256 is many times faster than the library's default cipher.
            if (key is not null)
                Execute($"PRAGMA cipher = aegis; PRAGMA key = 'raw:{Convert.ToHexString(key.IndexKey)}'");
            // SQLite's temporary files would not be encrypted.
            Execute($"PRAGMA cache_size = -{cacheBytes >> 10}; PRAGMA temp_store = MEMORY; PRAGMA secure_delete = OFF");
        }
        catch (SqliteException)
        {
            _connection.Dispose();
            throw;
        }
    }

    public sqlite3 Handle => _connection;

    /// <summary>Runs a SQL script without caching it.</summary>
    public void Execute(string sql) => Check(raw.sqlite3_exec(_connection, sql));

    public bool TryEndTransaction() => raw.sqlite3_exec(_connection, "ROLLBACK") == raw.SQLITE_OK;

    /// <summary>Aborts the running statement. May be called from any thread.</summary>
    public void Interrupt() => raw.sqlite3_interrupt(_connection);

    /// <param name="sql">Must be a constant, because the cache compares by reference.</param>
    /// <param name="numbers">Its first parameters.</param>
    public Cursor Open(string sql, params ReadOnlySpan<long> numbers)
    {
        if (!_spare.TryGetValue(sql, out var spare))
            _spare.Add(sql, spare = []);
        if (!spare.TryPop(out var statement))
            Check(raw.sqlite3_prepare_v2(_connection, sql, out statement));
        for (var i = 0; i < numbers.Length; i++)
            Check(raw.sqlite3_bind_int64(statement, i + 1, numbers[i]));
        return new Cursor(this, statement, spare);
    }

    /// <summary>Returns the first column of the first row, or null.</summary>
    public long? Run(string sql, params ReadOnlySpan<long> numbers) => Open(sql, numbers).Finish();

    public void Dispose()
    {
        foreach (var statement in _spare.Values.SelectMany(static spare => spare))
            statement.Dispose();
        _connection.Dispose();
    }

    int Check(int code)
    {
        if (code is not (raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE))
            SqliteException.ThrowExceptionForRC(code, _connection);
        return code;
    }

    /// <summary>A statement while it runs.</summary>
    public readonly struct Cursor(IndexConnection connection, sqlite3_stmt statement, Stack<sqlite3_stmt> spare)
        : IDisposable
    {
        public Cursor With(int parameter, ReadOnlySpan<byte> bytes)
        {
            connection.Check(raw.sqlite3_bind_blob(statement, parameter, bytes));
            return this;
        }

        public void With(int parameter, long number)
            => connection.Check(raw.sqlite3_bind_int64(statement, parameter, number));

        public void WithNull(int parameter) => connection.Check(raw.sqlite3_bind_null(statement, parameter));

        public bool Next() => connection.Check(raw.sqlite3_step(statement)) == raw.SQLITE_ROW;

        public long Number(int column) => raw.sqlite3_column_int64(statement, column);

        /// <summary>Valid until the next row.</summary>
        public ReadOnlySpan<byte> Bytes(int column) => raw.sqlite3_column_blob(statement, column);

        /// <inheritdoc cref="Run"/>
        public long? Finish()
        {
            using (this)
                return Next() ? Number(0) : null;
        }

        public void Dispose()
        {
            // Ignore the result, which only repeats the last step's error.
            _ = raw.sqlite3_reset(statement);
            if (spare.Count < SpareMax) spare.Push(statement);
            else statement.Dispose();
        }
    }
}
