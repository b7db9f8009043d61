using Npgsql;

namespace QuilActors.Storage.Postgres;

/// <summary>The PostgreSQL journal schema: Akka.Persistence.Sql's default mapping with a tag table, plus this project's
/// tables and fencing triggers.</summary>
static class PostgresSchema
{
    /// <summary>The advisory lock key ("quilschm") that serializes schema creation.</summary>
    const string CreatorsLock = "8175002417293913197";

    /// <summary>The session setting with the epoch of the node's lease.</summary>
    public const string EpochSetting = "quil.epoch";

    // A writer locks the lease row until its transaction ends. That blocks a takeover but not a renewal, which changes
    // no key. Sessions without an epoch are not checked here.
    const string Guard = $"""
        CREATE OR REPLACE FUNCTION journal_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
        DECLARE
          mine text := current_setting('{EpochSetting}', true);
          newest bigint;
        BEGIN
          IF coalesce(mine, '') <> '' THEN
            SELECT epoch INTO newest FROM shard_lease WHERE shard_id = -1 FOR KEY SHARE;
            IF newest IS DISTINCT FROM mine::bigint THEN
              RAISE EXCEPTION 'another machine took over: this one writes under epoch %, the newest is %', mine, newest
                USING ERRCODE = 'QL001';
            END IF;
          END IF;
          RETURN NULL;
        END $guard$;
        DO $make$
        DECLARE
          name text;
        BEGIN
          FOREACH name IN ARRAY ARRAY['journal', 'snapshot'] LOOP
            IF NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgname = 'journal_guard' AND tgrelid = name::regclass) THEN
              EXECUTE format('CREATE TRIGGER journal_guard BEFORE INSERT OR UPDATE OR DELETE ON %I '
                'FOR EACH STATEMENT EXECUTE FUNCTION journal_guard()', name);
            END IF;
          END LOOP;
        END $make$;
        """;

    /// <summary>The session setting with the id of the process that holds the shard leases.</summary>
    public const string HolderSetting = "quil.holder";

    // The fencing trigger for shards that run under their own leases.
    const string ShardGuard = $"""
        CREATE OR REPLACE FUNCTION shard_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
        DECLARE
          written text;
          holder text;
        BEGIN
          IF TG_OP = 'DELETE' THEN written := OLD.persistence_id; ELSE written := NEW.persistence_id; END IF;
          SELECT owner INTO holder FROM shard_lease
            WHERE shard_id = substring(written FROM '^hg/[0-9a-f]+/([0-9]+)$')::integer FOR KEY SHARE;
          IF holder IS NULL OR split_part(holder, '/', 2) <> current_setting('{HolderSetting}') THEN
            RAISE EXCEPTION 'another machine runs the shard of %: %', written, holder USING ERRCODE = 'QL001';
          END IF;
          RETURN NULL;
        END $guard$;
        DO $make$
        DECLARE
          name text;
        BEGIN
          FOREACH name IN ARRAY ARRAY['journal', 'snapshot'] LOOP
            IF NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgname = 'shard_guard' AND tgrelid = name::regclass) THEN
              EXECUTE format('CREATE TRIGGER shard_guard AFTER INSERT OR UPDATE OR DELETE ON %I FOR EACH ROW '
                'WHEN (length(current_setting(''{HolderSetting}'', true)) > 0) '
                'EXECUTE FUNCTION shard_guard()', name);
            END IF;
          END LOOP;
        END $make$;
        """;

    /// <summary>The session setting with the highest chain level that the program supports.</summary>
    public const string LevelSetting = "quil.level";

    // Every writer needs a lease, so refusing leases locks out the programs of a lower level, or of none.
    const string LevelGuard = $"""
        CREATE TABLE IF NOT EXISTS chain_level(level INTEGER PRIMARY KEY);
        CREATE OR REPLACE FUNCTION level_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
        DECLARE
          supported integer := coalesce(nullif(current_setting('{LevelSetting}', true), ''), '1');
          required integer := (SELECT max(level) FROM chain_level);
        BEGIN
          IF supported < required THEN
            RAISE EXCEPTION 'the network runs at level %, but this program supports only up to level %; '
              'install a newer version of quil', required, supported USING ERRCODE = 'QL002';
          END IF;
          RETURN NULL;
        END $guard$;
        DO $make$
        BEGIN
          IF NOT EXISTS (
            SELECT 1 FROM pg_trigger WHERE tgname = 'level_guard' AND tgrelid = 'shard_lease'::regclass) THEN
            CREATE TRIGGER level_guard BEFORE INSERT OR UPDATE ON shard_lease FOR EACH STATEMENT
              WHEN (current_setting('application_name') = 'quil') EXECUTE FUNCTION level_guard();
          END IF;
        END $make$;
        """;

    public const string Create = $"""
        CREATE TABLE IF NOT EXISTS journal(
          ordering BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
          deleted BOOLEAN NOT NULL,
          persistence_id VARCHAR(255) NOT NULL,
          sequence_number BIGINT NOT NULL,
          created BIGINT NOT NULL,
          message BYTEA NOT NULL,
          identifier INTEGER NULL,
          manifest VARCHAR(500) NULL,
          writer_uuid VARCHAR(128) NULL,
          UNIQUE(persistence_id, sequence_number));
        CREATE INDEX IF NOT EXISTS journal_sequence_number_idx ON journal(sequence_number);
        CREATE INDEX IF NOT EXISTS journal_created_idx ON journal(created);
        CREATE TABLE IF NOT EXISTS tags(
          ordering_id BIGINT NOT NULL,
          tag VARCHAR(64) NOT NULL,
          persistence_id VARCHAR(255) NOT NULL,
          sequence_nr BIGINT NOT NULL,
          PRIMARY KEY(ordering_id, tag));
        CREATE INDEX IF NOT EXISTS tags_persistence_id_sequence_nr_idx ON tags(persistence_id, sequence_nr);
        CREATE INDEX IF NOT EXISTS tags_tag_idx ON tags(tag);
        CREATE TABLE IF NOT EXISTS snapshot(
          persistence_id VARCHAR(255) NOT NULL,
          sequence_number BIGINT NOT NULL,
          created BIGINT NOT NULL,
          snapshot BYTEA NOT NULL,
          manifest VARCHAR(500) NULL,
          serializer_id INTEGER NULL,
          PRIMARY KEY(persistence_id, sequence_number));
        CREATE INDEX IF NOT EXISTS snapshot_sequence_number_idx ON snapshot(sequence_number);
        CREATE INDEX IF NOT EXISTS snapshot_created_idx ON snapshot(created);
        CREATE TABLE IF NOT EXISTS shard_lease(
          shard_id INTEGER PRIMARY KEY,
          epoch BIGINT NOT NULL,
          owner VARCHAR(128) NOT NULL,
          expires BIGINT NOT NULL);
        CREATE TABLE IF NOT EXISTS consumed(
          shard_id INTEGER NOT NULL,
          producer VARCHAR(128) NOT NULL,
          seq BIGINT NOT NULL,
          PRIMARY KEY(shard_id, producer));
        CREATE TABLE IF NOT EXISTS machine(
          address VARCHAR(320) PRIMARY KEY,
          is_member BOOLEAN NOT NULL,
          seen BIGINT NOT NULL);
        {Guard}
        {ShardGuard}
        {LevelGuard}
        """;

    /// <summary>Takes the creation lock for this transaction and creates the schema only if it is missing, so a user
    /// without the CREATE privilege can use an existing one.</summary>
    public static async Task MakeSchema(NpgsqlConnection connection, string? schema)
    {
        await using var alone = PostgresSessions.Command(connection, $"SELECT pg_advisory_xact_lock({CreatorsLock})");
        await alone.ExecuteNonQueryAsync();
        if (schema is null)
            return;
        await using var find = PostgresSessions.Command(
            connection, "SELECT quote_ident($1) WHERE NOT EXISTS (SELECT 1 FROM pg_namespace WHERE nspname = $1)",
            schema);
        if (await find.ExecuteScalarAsync() is not string quoted)
            return;
        await using var make = PostgresSessions.Command(connection, $"CREATE SCHEMA {quoted}");
        await make.ExecuteNonQueryAsync();
    }
}
