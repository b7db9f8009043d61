namespace QuilActors.Cli.Apps;

/// <summary>The shell script of <c>quil app postgres load</c>. It turns either format into SQL, and commits only after
/// the dump's last line, because psql takes the end of a truncated one for success.</summary>
static class PostgresLoad
{
    /// <summary>It tells the formats apart by their first bytes, which it keeps as octal numbers.</summary>
    public const string Script = $$"""
        first=$(dd bs=1 count=5 2>/dev/null | od -An -vto1)
        input() { for byte in $first; do printf "\\$byte"; done; cat; }
        check() { LC_ALL=C awk -v commit="$1" '{{Check}}'; }
        run() { test "$(psql -Xq -v ON_ERROR_STOP=1 "$@" -f - | tail -n 1)" = committed; }
        refuse() { echo "$1" >&2; exit "$2"; }
        case $(echo $first) in
          '') refuse 'the input is empty' 2 ;;
          '037 213'*) refuse 'the input is compressed; pipe it through gunzip' 2 ;;
          '120 107 104 115 120')
            input | pg_restore --single-transaction --clean --if-exists --no-owner --no-acl -f - | check '' | run ||
              refuse 'nothing was loaded' 1 ;;
          *) input | check ';COMMIT;' | run -c BEGIN || refuse '{{PlainFailure}}' 3 ;;
        esac
        psql -Xq -c ANALYZE || true
        """;

    const string PlainFailure = "the transaction was rolled back; if a role is missing or a table exists, use the "
        + "custom format, or pg_dump --clean --if-exists --no-owner --no-acl";

    /// <summary>A dump begins by dropping what it replaces. That fails for the keys and indexes of a partition, which
    /// go with their table anyway.</summary>
    const string Check = """
        NR <= 5 && /^-- PostgreSQL database dump\r?$/ { isOpen = isHead = 1 }
        /^-- PostgreSQL database dump complete/ { isOpen = 0 }
        isHead && /^-- (Name:|Data for Name:|TOC entry)/ { isHead = 0 }
        isHead && /^(ALTER TABLE .* DROP CONSTRAINT|DROP INDEX) .*;\r?$/ {
          $0 = "DO $drop$ BEGIN " $0
          $0 = $0 " EXCEPTION WHEN invalid_table_definition OR dependent_objects_still_exist THEN END $drop$;"
        }
        { print }
        END {
          if (isOpen) print "the dump is incomplete; make or download it again" > "/dev/stderr"
          else if (NR) print commit "\n\\echo committed"
        }
        """;
}
