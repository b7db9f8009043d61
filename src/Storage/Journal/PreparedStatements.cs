using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace QuilActors.Storage.Journal;

/// <summary>Runs statements without results on one connection, and compiles each once. Not thread-safe.</summary>
sealed class PreparedStatements(SqliteConnection connection) : IDisposable
{
    readonly Dictionary<string, sqlite3_stmt> _statements = [];

    /// <summary>SQLite ends a transaction by itself after some errors, such as a full disk.</summary>
    public bool IsInTransaction => raw.sqlite3_get_autocommit(connection.Handle) == 0;

    /// <param name="values">For the parameters, in order.</param>
    public void Execute(string sql, params ReadOnlySpan<object?> values)
    {
        if (!_statements.TryGetValue(sql, out var statement))
        {
            Check(raw.sqlite3_prepare_v2(connection.Handle, sql, out statement));
            _statements.Add(sql, statement);
        }
        for (var i = 0; i < values.Length; i++)
            Check(Bind(statement, i + 1, values[i]));
        // The reset returns the error of the step.
        _ = raw.sqlite3_step(statement);
        Check(raw.sqlite3_reset(statement));
        Check(raw.sqlite3_clear_bindings(statement));
    }

    public void Dispose()
    {
        foreach (var statement in _statements.Values)
            statement.Dispose();
    }

    static int Bind(sqlite3_stmt statement, int index, object? value) => value switch
    {
        null => raw.sqlite3_bind_null(statement, index),
        int number => raw.sqlite3_bind_int(statement, index, number),
        long number => raw.sqlite3_bind_int64(statement, index, number),
        string text => raw.sqlite3_bind_text(statement, index, text),
        byte[] bytes => raw.sqlite3_bind_blob(statement, index, bytes),
        ReadOnlyMemory<byte> bytes => raw.sqlite3_bind_blob(statement, index, bytes.Span),
        _ => throw new ArgumentException($"cannot bind a {value.GetType().Name}", nameof(value)),
    };

    void Check(int result) => SqliteException.ThrowExceptionForRC(result, connection.Handle);
}
