using Npgsql;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Postgres;

/// <summary>Rewrites a journal's tables without the old versions of their rows.</summary>
static class PostgresVacuum
{
    const int WaitSecondsMax = 30;

    const string OlderSession = """
        SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND (age(backend_xid) > age(@now::xid)
            OR (coalesce(datname = current_database(), TRUE) AND age(backend_xmin) > age(@now::xid)))
        """;

    // The planner's statistics hold sample values. The server skips their table unless the user owns the database.
    static readonly string[] Steps = ["VACUUM (FULL, ANALYZE) journal, snapshot", "VACUUM FULL pg_statistic"];

    public static Task RunAsync(PostgresSessions sessions, CancellationToken cancel) => sessions.Run(async connection =>
    {
        await connection.Execute("SET statement_timeout = 0");
        foreach (var step in Steps)
        {
            await WaitForOlderTransactionsAsync(connection, sessions.Name, cancel);
            await using var vacuum = new NpgsqlCommand(step, connection) { CommandTimeout = 0 };
            await vacuum.ExecuteNonQueryAsync(cancel);
        }
        return true;
    });

    /// <summary>A vacuum keeps every row that an open transaction could still see.</summary>
    static async Task WaitForOlderTransactionsAsync(NpgsqlConnection connection, string name, CancellationToken cancel)
    {
        var now = await connection.Scalar("SELECT pg_current_xact_id()::xid::text");
        for (var waited = 0; await connection.Scalar(OlderSession, ("now", now!)) is int process; waited++)
        {
            if (waited == WaitSecondsMax)
            {
                throw new JournalFaultException(name, $"a transaction of server process {process} keeps the old rows",
                    "repeat the command when it has ended");
            }
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
        }
    }
}
