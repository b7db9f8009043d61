using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;
using QuilActors.Protocols.Comms;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Postgres;

namespace QuilActors.Storage.Backup;

/// <summary>Loads a saved <see cref="JournalImage"/> into PostgreSQL in one transaction. Without
/// <see cref="CommitAsync"/> nothing stays.</summary>
sealed class PostgresRestore(PostgresAddress address) : IAsyncDisposable
{
    readonly PostgresSessions _sessions = new(address.ConnectionString);
    NpgsqlConnection? _target;

    /// <returns>False if the database already has a journal of this node; it is left alone.</returns>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public async Task<bool> LoadAsync(string journalFile, string slotsFile, RestoreMark mark, CancellationToken cancel)
    {
        await (await PostgresStore.Open(address)).DisposeAsync();
        _target = await _sessions.OpenUnpooled("quil restore");
        try
        {
            await _target.Execute(PostgresImage.NoTimeouts);
            await _target.Execute("BEGIN; LOCK journal, snapshot IN EXCLUSIVE MODE");
            if (await _target.Scalar("SELECT EXISTS(SELECT FROM journal) OR EXISTS(SELECT FROM snapshot)") is true)
            {
                await _target.Execute("ROLLBACK");
                return false;
            }
            await using var source = JournalImage.Connect(journalFile, SqliteOpenMode.ReadOnly);
            foreach (var (table, columns) in PostgresImage.Tables)
                await CopyAsync(source, _target, table, columns, cancel);
            await using var slots = JournalImage.Connect(slotsFile, SqliteOpenMode.ReadOnly);
            foreach (var (id, slot) in (await JournalImage.ReadSlotsAsync(slots))
                .Where(static one => one.Id != RestoreMark.SlotId).Append((RestoreMark.SlotId, mark.ToArray())))
            {
                await _target.Execute("INSERT INTO snapshot VALUES(@id, 0, 0, @slot, @manifest, @codec)",
                    ("id", SnapshotKeySlots.Prefix + id), ("slot", slot), ("manifest", EncryptedEvent.Manifest),
                    ("codec", SnapshotKeySlots.CanonicalBinary));
            }
            await _target.Execute("""
                UPDATE shard_lease SET expires = 0;
                SELECT setval(pg_get_serial_sequence('journal', 'ordering'), max(ordering)) FROM journal
                """);
            return true;
        }
        catch (DbException e)
        {
            throw e is SqliteException own ? SqliteFaults.Typed(journalFile, own) : _sessions.Typed(e);
        }
    }

    public async Task CommitAsync()
    {
        try
        {
            await _target!.Execute("COMMIT");
        }
        catch (NpgsqlException e)
        {
            throw _sessions.Typed(e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_target is not null)
            await _target.DisposeAsync();
        await _sessions.DisposeAsync();
    }

    static async Task CopyAsync(
        SqliteConnection source, NpgsqlConnection target, string table, string columns, CancellationToken cancel)
    {
        await target.Execute($"DELETE FROM {table}");
        // The view includes the events that no start has moved out of journal_tail yet.
        await using var select = source.Statement(
            $"SELECT {columns} FROM {(table == "journal" ? "journal_all" : table)}");
        await using var rows = await select.ExecuteReaderAsync(cancel);
        await using var import = await target.BeginBinaryImportAsync(
            $"COPY {table}({columns}) FROM STDIN (FORMAT BINARY)", cancel);
        var names = columns.Split(", ");
        while (await rows.ReadAsync(cancel))
        {
            await import.StartRowAsync(cancel);
            for (var i = 0; i < names.Length; i++)
            {
                // SQLite has one integer type.
                await ((rows[i], names[i]) switch
                {
                    (long flag, "deleted") => import.WriteAsync(flag != 0, cancel),
                    (long small, "identifier" or "serializer_id" or "shard_id")
                        => import.WriteAsync((int)small, cancel),
                    (long number, _) => import.WriteAsync(number, cancel),
                    (string text, _) => import.WriteAsync(text, cancel),
                    (byte[] bytes, _) => import.WriteAsync(bytes, cancel),
                    _ => import.WriteNullAsync(cancel),
                });
            }
        }
        await import.CompleteAsync(cancel);
    }
}
