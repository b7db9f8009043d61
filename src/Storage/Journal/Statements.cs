using System.Data.Common;

namespace QuilActors.Storage.Journal;

/// <summary>Helpers for SQL with named parameters, for both SQLite and PostgreSQL.</summary>
static class Statements
{
    /// <summary>A statement with the values of its parameters.</summary>
    public static DbCommand Statement(
        this DbConnection connection, string sql, params ReadOnlySpan<(string Name, object Value)> values)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in values)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }
        return command;
    }

    /// <summary>Runs a statement for its effect.</summary>
    public static async Task Execute(
        this DbConnection connection, string sql, params (string Name, object Value)[] values)
    {
        await using var command = connection.Statement(sql, values);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>The first column of the first row; null without one.</summary>
    public static async Task<object?> Scalar(
        this DbConnection connection, string sql, params (string Name, object Value)[] values)
    {
        await using var command = connection.Statement(sql, values);
        return await command.ExecuteScalarAsync() is var found and not DBNull ? found : null;
    }

    /// <summary>All rows of a query.</summary>
    public static async Task<List<T>> Read<T>(
        this DbConnection connection, Func<DbDataReader, T> row, string sql,
        params (string Name, object Value)[] values)
    {
        await using var command = connection.Statement(sql, values);
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<T>();
        while (await reader.ReadAsync())
            rows.Add(row(reader));
        return rows;
    }

    public static string Text(this DbDataReader reader, int column)
        => reader.IsDBNull(column) ? "" : reader.GetString(column);
}
