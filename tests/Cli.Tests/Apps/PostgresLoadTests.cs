using System.Diagnostics;
using QuilActors.Cli.Apps;
using QuilActors.Shared.JournalTck;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>The script of <c>quil app postgres load</c>, with a real server and its client programs.</summary>
public sealed class PostgresLoadTests : IDisposable
{
    const string Schema = """
        CREATE SCHEMA queue;
        CREATE TABLE queue.jobs (day int PRIMARY KEY, note text) PARTITION BY RANGE (day);
        CREATE INDEX ON queue.jobs (note);
        CREATE TABLE queue.early PARTITION OF queue.jobs FOR VALUES FROM (0) TO (5000);
        INSERT INTO queue.jobs SELECT n, md5(n::text) FROM generate_series(1, 4000) n;
        CREATE TABLE notes (day int REFERENCES queue.jobs, note text);
        INSERT INTO notes VALUES (1, 'DROP INDEX a;');
        """;

    const string Change = """
        CREATE TABLE queue.late PARTITION OF queue.jobs FOR VALUES FROM (5000) TO (6000);
        DELETE FROM queue.jobs WHERE day > 10;
        """;

    readonly Lazy<PostgresServer> _server = new(
        () => PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why));

    public void Dispose()
    {
        if (_server.IsValueCreated)
            _server.Value.Dispose();
    }

    [PostgresFact]
    public async Task A_whole_dump_replaces_partitioned_tables_and_a_truncated_one_changes_nothing()
    {
        await ExpectAsync(0, "", $"cat <<'END'\n{Schema}\nEND");
        await Tool.RunAsync(Shell("pg_dump -Fc >custom && pg_dump --clean --if-exists >plain"));

        foreach (var dump in new[] { "custom", "plain" })
        {
            await ExpectAsync(0, "", $"printf '\\357\\273\\277'; echo '{Change}'");
            await ExpectAsync(dump == "plain" ? 3 : 1, "incomplete", $"head -c 50000 {dump}");
            Assert.Equal("10|DROP INDEX a;\n", await RowsAsync());
            await ExpectAsync(0, "", $"cat {dump}");
            Assert.Equal("4000|DROP INDEX a;\n", await RowsAsync());
        }

        await ExpectAsync(3, "incomplete", "head -n 2000 plain");
        await ExpectAsync(1, "nothing was loaded", "head -c 100 custom");
        await ExpectAsync(3, "--no-owner", "echo 'DELETE FROM notes; ALTER TABLE notes OWNER TO nobody'");
        await ExpectAsync(2, "gunzip", "gzip <plain");
        Assert.Equal("4000|DROP INDEX a;\n", await RowsAsync());
    }

    async Task ExpectAsync(int expected, string message, string source)
    {
        var (exit, _, error) = await Tool.CaptureAsync(Shell($"{{ {source}\n}} | sh -c \"$0\""));
        Assert.True(exit == expected && error.Contains(message, StringComparison.Ordinal), $"{exit}: {error}");
    }

    Task<string> RowsAsync()
        => Tool.RunAsync(Shell("psql -XAtc 'SELECT (SELECT count(*) FROM queue.jobs), note FROM notes'"));

    ProcessStartInfo Shell(string script) => new("sh", ["-c", script, PostgresLoad.Script])
    {
        WorkingDirectory = _server.Value.Folder,
        Environment =
        {
            ["PGHOST"] = _server.Value.Folder, ["PGUSER"] = PostgresServer.User, ["PGDATABASE"] = "postgres",
        },
    };
}
