namespace QuilActors.Protocols.Services.Apps;

/// <summary>The containers of a <see cref="Maintenance"/>, which run one after another. Each is like its service, but
/// runs a script around a server that nothing else can reach. An upgrade is a dump and a restore, since
/// <c>pg_upgrade</c> needs the programs of both versions in one image, and keeps indexes of an older collation.
/// </summary>
static class MaintenanceSteps
{
    const string Work = "/quil-work", Run = "/quil-run";

    /// <summary>The script's arguments are the options of the service's command.</summary>
    const string Prelude = $$"""
        set -eu
        export PGUSER="${POSTGRES_USER:-postgres}" PGHOST={{Run}} PGPORT=5432 PGDATABASE=template1 PGCLIENTENCODING=UTF8
        export PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c client_min_messages=warning'
        own() { if [ "$(id -u)" = 0 ]; then "$(command -v gosu || echo su-exec)" postgres "$@"; else "$@"; fi; }
        sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
        start() {
          echo 'local all all trust' >{{Run}}/hba
          rm -f "$PGDATA/postmaster.pid"
          own postgres "$@" -p 5432 -c listen_addresses= -c unix_socket_directories={{Run}} -c hba_file={{Run}}/hba \
            -c autovacuum=off -c logging_collector=off -c log_statement=none -c log_min_error_statement=panic \
            -c log_min_duration_statement=-1 >{{Run}}/log 2>&1 &
          server=$!
          until pg_isready -q; do
            kill -0 $server 2>/dev/null || { tail -n 20 {{Run}}/log; exit 1; }
            sleep 0.2
          done
        }
        stop() { own pg_ctl -s -m fast -t 3600 stop; wait $server; }
        count_rows() {
          PGDATABASE=$1 sql <<'END'
        SELECT format('SELECT %L, count(*) FROM ONLY %s', name, name)
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, format('%I.%I', nspname, relname) AS name
        WHERE relkind = 'r' AND nspname !~ '^(pg_|information_schema$)' AND NOT EXISTS
          (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
        ORDER BY name COLLATE "C" \gexec
        END
        }

        """;

    const string Dump = $$"""
        cd {{Work}}
        rm -f ./*
        start "$@"
        pg_dumpall --globals-only -f all.sql
        grep -avxF "CREATE ROLE $(sql -c 'SELECT quote_ident(current_user)');" all.sql >roles.sql
        closed=$(sql -c "SELECT datname FROM pg_database WHERE NOT datallowconn AND datname <> 'template0'")
        [ -z "$closed" ] || { echo "these databases allow no connections, and would be lost: $closed"; exit 1; }
        [ -z "$(sql -c 'SELECT 1 FROM pg_prepared_xacts')" ] || { echo 'a prepared transaction would be lost'; exit 1; }
        ids=$(sql -c 'SELECT oid FROM pg_database WHERE datallowconn')
        for id in $ids; do
          name=$(sql -c "SELECT datname FROM pg_database WHERE oid = $id")
          echo "dumping $name"
          printf %s "$name" >$id.name
          PGDATABASE=$name pg_dump --format=custom --compress=1 --create -f $id.dump
          count_rows "$name" >$id.rows
        done
        stop
        for file in pg_hba.conf pg_ident.conf postgresql.auto.conf; do
          [ ! -f "$PGDATA/$file" ] || cat "$PGDATA/$file" >$file
        done
        """;

    const string Restore = $$"""
        cd {{Work}}
        [ -s roles.sql ]
        find "$PGDATA" -mindepth 1 -delete
        [ "$(id -u)" != 0 ] || chown postgres "$PGDATA"
        (cd / && eval 'own initdb --username="$PGUSER" --auth=trust --no-sync' "${POSTGRES_INITDB_ARGS:-}") >/dev/null
        for file in *.conf; do [ ! -f "$file" ] || own tee "$PGDATA/$file" <"$file" >/dev/null; done
        start "$@" -c fsync=off -c full_page_writes=off -c wal_level=minimal -c max_wal_senders=0 -c archive_mode=off \
          -c max_wal_size=256MB
        sql -f roles.sql >/dev/null
        sql -c 'CREATE DATABASE quil_upgrade TEMPLATE template0'
        for dump in *.dump; do
          id=${dump%.dump}
          name=$(cat $id.name)
          echo "restoring $name"
          pg_restore --exit-on-error --jobs=2 --create --clean --if-exists -d quil_upgrade $dump
          count_rows "$name" >{{Run}}/rows
          [ "$(cat {{Run}}/rows)" = "$(cat $id.rows)" ] ||
            { echo "the tables of $name have other numbers of rows"; exit 1; }
          PGDATABASE=$name sql -c ANALYZE
        done
        sql -c 'DROP DATABASE quil_upgrade'
        stop
        rm ./*
        echo 'each table has as many rows as before'
        """;

    const string SetPassword = """
        start "$@"
        sql <<END
        ALTER ROLE CURRENT_USER PASSWORD '$POSTGRES_PASSWORD'
        END
        stop
        """;

    /// <param name="live">The version whose image has written the data.</param>
    public static StackService[] Of(Maintenance maintenance, AppManifest live, AppManifest next)
    {
        var server = PostgresServer.Require(next, maintenance.Service);
        return maintenance.Kind == MaintenanceKind.Password ? [Step(server, SetPassword)]
            : [Step(PostgresServer.Require(live, maintenance.Service), Dump), Step(server, Restore)];
    }

    static StackService Step(PostgresServer server, string script)
    {
        var service = server.Service;
        var options = service is { Entrypoint: null, Command: { } words }
            ? words.SkipWhile(one => one == "postgres") : [];
        ServiceMount[] work = script == SetPassword ? [] : [new(MountKind.Bind, Work) { Source = Maintenance.Source }];
        return service with
        {
            Entrypoint = [.. AppProcess.Shell(Prelude + script), "sh"],
            Command = [.. options],
            Environment = new Dictionary<string, string>(service.Environment)
            {
                [PostgresServer.DataVariable] = server.DataPath,
            },
            Mounts = [.. service.Mounts, new(MountKind.Tmpfs, Run), .. work],
            HasInit = true,
        };
    }
}
