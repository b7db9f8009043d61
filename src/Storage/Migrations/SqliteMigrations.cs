using Microsoft.Data.Sqlite;

namespace QuilActors.Storage.Migrations;

/// <summary>Brings a SQLite journal into the current form while it is opened. Each step is atomic, and does nothing to
/// a current file.</summary>
static class SqliteMigrations
{
    /// <summary>The free space at which a file without incremental vacuum gets a full VACUUM.</summary>
    const long RewriteBytesMin = 64 << 20;

    /// <summary>Moves the newest events from <c>journal_tail</c> to the others.</summary>
    public static void FoldTail(SqliteConnection connection)
    {
        if (Number(connection, "SELECT EXISTS (SELECT 1 FROM journal_tail)") == 0)
            return;
        const string Columns
            = "ordering, deleted, persistence_id, sequence_number, created, message, identifier, manifest, writer_uuid";
        Execute(connection, $"""
            BEGIN IMMEDIATE;
            INSERT INTO journal({Columns}) SELECT {Columns} FROM journal_tail;
            DELETE FROM journal_tail;
            COMMIT
            """);
    }

    /// <summary>That takes one full VACUUM, so it waits until most of a large file is free.</summary>
    public static void EnableAutoVacuum(SqliteConnection connection)
    {
        var unused = Pragma("freelist_count");
        if (Pragma("auto_vacuum") != 0 || unused * Pragma("page_size") < RewriteBytesMin
            || unused < Pragma("page_count") / 2)
            return;
        try
        {
            Execute(connection, "PRAGMA auto_vacuum=INCREMENTAL; VACUUM");
        }
        catch (SqliteException)
        {
            // Not enough space for the copy; the file is unchanged.
        }

        long Pragma(string name) => Number(connection, $"PRAGMA {name}");
    }

    static void Execute(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    static long Number(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return (long)command.ExecuteScalar()!;
    }
}
