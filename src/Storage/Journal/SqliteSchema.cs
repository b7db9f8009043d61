using System.Data.Common;
using System.Globalization;
using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Migrations;

namespace QuilActors.Storage.Journal;

/// <summary>The SQLite journal schema: Akka.Persistence.Sql's default mapping with a tag table, plus this project's
/// tables.</summary>
static class SqliteSchema
{
    /// <summary>The version at the initial chain level. Each further level adds one, because every release refuses a
    /// higher version before it changes anything.</summary>
    const int Version = 2;

    /// <summary>For new files; an existing one keeps its page size. A commit writes whole pages, and most commits have
    /// a few hundred bytes.</summary>
    const string PageSize = "PRAGMA page_size=1024";

    /// <summary>The size of the write-ahead log at which a commit checkpoints it.</summary>
    public const long LogBytesMax = 4 << 20;

    const string EventColumns = """
        deleted BIT NOT NULL,
          persistence_id VARCHAR(255) NOT NULL,
          sequence_number BIGINT NOT NULL,
          created BIGINT NOT NULL,
          message BLOB NOT NULL,
          identifier INTEGER NULL,
          manifest VARCHAR(500) NULL,
          writer_uuid VARCHAR(128) NULL
        """;

    // AUTOINCREMENT would cost a page per commit. No ordering is used twice, since deletion keeps a stream's last row.
    const string Tables = $"""
        CREATE TABLE journal(
          ordering INTEGER PRIMARY KEY NOT NULL,
          {EventColumns},
          UNIQUE(persistence_id, sequence_number));
        CREATE TABLE tags(
          ordering_id BIGINT NOT NULL,
          tag VARCHAR(64) NOT NULL,
          persistence_id VARCHAR(255) NOT NULL,
          sequence_nr BIGINT NOT NULL,
          PRIMARY KEY(ordering_id, tag));
        CREATE INDEX tags_persistence_id_sequence_nr_idx ON tags(persistence_id, sequence_nr);
        CREATE INDEX tags_tag_idx ON tags(tag);
        CREATE TABLE snapshot(
          persistence_id VARCHAR(255) NOT NULL,
          sequence_number BIGINT NOT NULL,
          created BIGINT NOT NULL,
          snapshot BLOB NOT NULL,
          manifest VARCHAR(500) NULL,
          serializer_id INTEGER NULL,
          PRIMARY KEY(persistence_id, sequence_number));
        CREATE INDEX snapshot_sequence_number_idx ON snapshot(sequence_number);
        CREATE INDEX snapshot_created_idx ON snapshot(created);
        CREATE TABLE shard_lease(
          shard_id INTEGER PRIMARY KEY NOT NULL,
          epoch BIGINT NOT NULL,
          owner VARCHAR(128) NOT NULL,
          expires BIGINT NOT NULL);
        CREATE TABLE consumed(
          shard_id INTEGER NOT NULL,
          producer VARCHAR(128) NOT NULL,
          seq BIGINT NOT NULL,
          PRIMARY KEY(shard_id, producer));
        """;

    // A start empties this table into the journal, and nothing adds to it. External readers use the view over both.
    const string Tail = $"""
        CREATE TABLE journal_tail(
          ordering INTEGER PRIMARY KEY NOT NULL,
          {EventColumns});
        CREATE VIEW journal_all AS SELECT * FROM journal UNION ALL SELECT * FROM journal_tail;
        """;

    // No query uses these indexes of the default mapping, and each costs a page write per deleted event.
    const string DropIndexes
        = "DROP INDEX IF EXISTS journal_sequence_number_idx; DROP INDEX IF EXISTS journal_created_idx";

    /// <summary>Creates or migrates the schema.</summary>
    /// <exception cref="JournalFaultException">It has a newer version.</exception>
    public static void Migrate(SqliteConnection connection, string path)
    {
        // The first two take effect only before the first table exists.
        Execute(connection, $"{PageSize}; PRAGMA auto_vacuum=INCREMENTAL; PRAGMA journal_mode=WAL");
        Execute(connection, string.Create(CultureInfo.InvariantCulture,
            $"PRAGMA wal_autocheckpoint={LogBytesMax / (long)Scalar(connection, "PRAGMA page_size")!}"));
        var version = Convert.ToInt64(Scalar(connection, "PRAGMA user_version"), CultureInfo.InvariantCulture);
        if (version > VersionAt(ChainLevel.Highest))
        {
            throw new JournalFaultException(path, string.Create(CultureInfo.InvariantCulture,
                $"its schema has version {version}, but this program supports {VersionAt(ChainLevel.Highest)}"),
                "use a newer program");
        }
        if (version < Version)
        {
            var missing = version == 0 ? Tables + Tail : Tail;
            Execute(connection, string.Create(CultureInfo.InvariantCulture,
                $"BEGIN IMMEDIATE; {missing} PRAGMA user_version={Version}; COMMIT"));
        }
        else
            SqliteMigrations.FoldTail(connection);
        Execute(connection, DropIndexes);
    }

    public static void RequireLevel(SqliteConnection connection, int level)
    {
        if (Scalar(connection, "PRAGMA user_version") is long version && version < VersionAt(level))
            Execute(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA user_version={VersionAt(level)}"));
    }

    static int VersionAt(int level) => Version + level - ChainLevel.Initial;

    /// <summary>Checks pages, indexes and column constraints, and returns one line per problem.</summary>
    public static IReadOnlyList<string> Faults(DbConnection connection)
    {
        using var command = connection.Statement("PRAGMA integrity_check(100)");
        var lines = new List<string>();
        using var reader = command.ExecuteReader();
        while (reader.Read())
            lines.Add(reader.GetString(0).ReplaceLineEndings(" "));
        return lines is ["ok"] ? [] : lines;
    }

    public static void Execute(SqliteConnection connection, string sql)
    {
        using var command = connection.Statement(sql);
        command.ExecuteNonQuery();
    }

    public static object? Scalar(SqliteConnection connection, string sql)
    {
        using var command = connection.Statement(sql);
        return command.ExecuteScalar();
    }
}
