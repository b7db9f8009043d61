using Microsoft.Data.Sqlite;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;
using SQLitePCL;

namespace QuilActors.Storage.Backup;

/// <summary>The image of a journal in a SQLite file.</summary>
sealed class SqliteImage : JournalImage
{
    const int PagesPerStep = 4_096;

    SqliteConnection? _source;

    /// <returns>Null if there is no journal.</returns>
    /// <exception cref="JournalFaultException">A file is damaged or cannot be opened.</exception>
    public static async Task<JournalImage?> TakeAsync(string journalFile, string slotsFile)
    {
        if (!FilePresence.Exists(journalFile))
            return null;
        var (image, file) = (new SqliteImage(), slotsFile);
        try
        {
            // An older slot needs events that were deleted, and a newer one needs events that came later. So the read
            // lock keeps the node from changing a slot until the journal's transaction has begun. Write access lets
            // SQLite roll back what a killed node left half done.
            await using var slots = FilePresence.Exists(slotsFile)
                ? Connect(slotsFile, SqliteOpenMode.ReadWrite) : null;
            if (slots is not null)
            {
                await slots.Execute("BEGIN");
                image.Slots = await ReadSlotsAsync(slots);
            }
            file = journalFile;
            image._source = Connect(journalFile, SqliteOpenMode.ReadOnly);
            await image._source.Execute("BEGIN");
            await image._source.Scalar("SELECT count(*) FROM sqlite_schema");
            image.Bytes = await image._source.Scalar(
                "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size") as long? ?? 0;
            return image;
        }
        catch (SqliteException e)
        {
            await image.DisposeAsync();
            throw SqliteFaults.Typed(file, e);
        }
    }

    public override ValueTask DisposeAsync() => _source?.DisposeAsync() ?? ValueTask.CompletedTask;

    protected override Task CopyAsync(SqliteConnection copy, JournalReuse? reuse, CancellationToken cancel)
        => reuse is null ? CopyPagesAsync(copy, cancel) : CopyRowsAsync(_source!, copy, reuse, cancel);

    static async Task CopyRowsAsync(
        SqliteConnection source, SqliteConnection copy, JournalReuse reuse, CancellationToken cancel)
    {
        foreach (var pragma in (string[])["PRAGMA page_size", "PRAGMA auto_vacuum", "PRAGMA user_version"])
            await copy.Execute($"{pragma}={await source.Scalar(pragma)}");
        var schema = await source.Read(static row => (Type: row.Text(0), Name: row.Text(1), Sql: row.Text(2)),
            "SELECT type, name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' ORDER BY type <> 'table'");
        await copy.Execute($"BEGIN; {string.Concat(schema.Select(static one => one.Sql + ";"))} COMMIT");
        await new RowCopier(source, copy, reuse).RunAsync(schema.Where(static one => one.Type == "table")
            .Select(static table => (table.Name, $"SELECT * FROM {table.Name}")), cancel);
    }

    Task CopyPagesAsync(SqliteConnection copy, CancellationToken cancel)
    {
        using var backup = raw.sqlite3_backup_init(copy.Handle, "main", _source!.Handle, "main");
        var result = backup.IsInvalid ? raw.sqlite3_errcode(copy.Handle) : raw.SQLITE_OK;
        while (result == raw.SQLITE_OK)
        {
            cancel.ThrowIfCancellationRequested();
            result = raw.sqlite3_backup_step(backup, PagesPerStep);
        }
        return result == raw.SQLITE_DONE ? Task.CompletedTask
            : throw new SqliteException(raw.sqlite3_errstr(result).utf8_to_string(), result & 0xff, result);
    }
}
