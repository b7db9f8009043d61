using Microsoft.Data.Sqlite;
using Npgsql;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Postgres;

namespace QuilActors.Storage.Backup;

/// <summary>The image of a journal in PostgreSQL.</summary>
sealed class PostgresImage(PostgresSessions sessions) : JournalImage
{
    /// <summary>The limits of a node's sessions are too short for a copy of the whole journal.</summary>
    public const string NoTimeouts = "SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0";

    const string IsSlot = $"persistence_id LIKE '{SnapshotKeySlots.Prefix}%'";

    /// <summary>The tables that both stores have. Leases keep their epochs.</summary>
    public static readonly IReadOnlyList<(string Name, string Columns)> Tables =
    [
        ("journal", "ordering, deleted, persistence_id, sequence_number, created, message, identifier, manifest, "
            + "writer_uuid"),
        ("tags", "ordering_id, tag, persistence_id, sequence_nr"),
        ("snapshot", "persistence_id, sequence_number, created, snapshot, manifest, serializer_id"),
        ("shard_lease", "shard_id, epoch, owner, expires"),
        ("consumed", "shard_id, producer, seq"),
    ];

    NpgsqlConnection? _source;

    /// <returns>Null if the node has no tables yet.</returns>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static async Task<JournalImage?> TakeAsync(PostgresAddress address)
    {
        var image = new PostgresImage(new PostgresSessions(address.ConnectionString));
        var isTaken = false;
        try
        {
            isTaken = await image.BeginAsync();
            return isTaken ? image : null;
        }
        finally
        {
            if (!isTaken)
                await image.DisposeAsync();
        }
    }

    public override async ValueTask DisposeAsync()
    {
        if (_source is not null)
            await _source.DisposeAsync();
        await sessions.DisposeAsync();
    }

    protected override async Task CopyAsync(SqliteConnection copy, JournalReuse? reuse, CancellationToken cancel)
    {
        SqliteSchema.Migrate(copy, copy.DataSource);
        var queries = Tables.Select(static table => (table.Name,
            $"SELECT {table.Columns} FROM {table.Name}" + (table.Name == "snapshot" ? $" WHERE NOT {IsSlot}" : "")));
        try
        {
            await new RowCopier(_source!, copy, reuse).RunAsync(queries, cancel);
        }
        catch (NpgsqlException e)
        {
            throw sessions.Typed(e);
        }
    }

    async Task<bool> BeginAsync()
    {
        _source = await sessions.OpenUnpooled("quil backup");
        try
        {
            await _source.Execute(NoTimeouts);
            await _source.Execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
            if (await _source.Scalar(
                "SELECT pg_table_size(to_regclass('journal')) + pg_table_size(to_regclass('snapshot'))")
                is not long size)
                return false;
            Bytes = size;
            Slots = await _source.Read(
                static row => (row.GetString(0)[SnapshotKeySlots.Prefix.Length..], (byte[])row[1]),
                $"SELECT persistence_id, snapshot FROM snapshot WHERE {IsSlot}");
            return true;
        }
        catch (NpgsqlException e)
        {
            throw sessions.Typed(e);
        }
    }
}
