using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>A connection to the index, for one thread at a time. A join is a lookup for each row, so statements are
/// kept prepared and stepped without ADO.NET, which would take longer than SQLite does.</summary>
sealed class IndexConnection : IDisposable
{
    /// <summary>Of one text. A join has as many open as it has patterns.</summary>
    const int SpareMax = 16;

    const int BusyMillisecondsMax = 10_000;

    readonly Dictionary<string, Stack<sqlite3_stmt>> _spare = new(ReferenceEqualityComparer.Instance);
    readonly sqlite3 _connection;

    static IndexConnection() => Batteries_V2.Init();

    /// <param name="mode">SQLite's flag for reading, or for writing too.</param>
    /// <param name="cacheBytes">Of the pages that it keeps.</param>
    public IndexConnection(string path, int mode, int cacheBytes)
    {
        var opened = raw.sqlite3_open_v2(path, out _connection, mode | raw.SQLITE_OPEN_NOMUTEX, null);
        try
        {
            Check(opened);
            Check(raw.sqlite3_busy_timeout(_connection, BusyMillisecondsMax));
            Execute($"PRAGMA cache_size = -{cacheBytes >> 10}");
        }
        catch (SqliteException)
        {
            _connection.Dispose();
            throw;
        }
    }

    /// <summary>Any number of statements, not kept.</summary>
    public void Execute(string sql) => Check(raw.sqlite3_exec(_connection, sql));

    public bool TryEndTransaction() => raw.sqlite3_exec(_connection, "ROLLBACK") == raw.SQLITE_OK;

    /// <summary>From any thread: the statement that runs fails.</summary>
    public void Interrupt() => raw.sqlite3_interrupt(_connection);

    /// <param name="sql">A constant: it is found again by reference.</param>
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

    /// <summary>Runs it to its first row; the first column of that, if there is one.</summary>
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
            // It would repeat the fault of the last step.
            _ = raw.sqlite3_reset(statement);
            if (spare.Count < SpareMax) spare.Push(statement);
            else statement.Dispose();
        }
    }
}
