using Npgsql;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Postgres;

/// <summary>Cluster discovery through the node's database. Each machine writes a heartbeat once a second, and the
/// server's clock decides which are alive.</summary>
sealed class MachineRegister(PostgresStore store)
{
    /// <summary>A machine without a heartbeat for this long counts as gone.</summary>
    const int GoneAfterMilliseconds = 5_000;

    const int ForgottenAfterMilliseconds = 3_600_000;

    const string Now = "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";

    /// <summary>The grace period for known members to reconnect after a database restart.</summary>
    const int ReturnSeconds = 15;

    const string Sign = $"""
        WITH signed AS (
          INSERT INTO machine(address, is_member, seen) SELECT $1, $2, {Now} FROM {PostgresSessions.AsyncCommit}
          ON CONFLICT(address) DO UPDATE SET is_member = excluded.is_member, seen = excluded.seen)
        SELECT coalesce(array_agg(address ORDER BY address), ARRAY[]::text[]) FROM machine
        WHERE is_member AND address <> $1 AND seen > {Now} - $3
        """;

    const string MayReturn = $"""
        SELECT pg_postmaster_start_time() > clock_timestamp() - make_interval(secs => $2)
          AND EXISTS(SELECT 1 FROM machine WHERE is_member AND address <> $1)
        """;

    /// <summary>Records a machine's heartbeat.</summary>
    /// <param name="address">Where others dial it.</param>
    /// <param name="isMember">Whether others can join it.</param>
    /// <returns>Other machines that are there and can be joined.</returns>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public Task<string[]> SignOn(string address, bool isMember)
        => store.Sessions.Run(connection => SignOn(connection, address, isMember));

    /// <summary>Finds members to join. If there are none, exactly one caller becomes the first member.</summary>
    /// <returns>The members' addresses; empty to start a new cluster; null to retry soon, because members may still be
    /// reconnecting.</returns>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public Task<string[]?> FindOrBegin(string address) => store.Sessions.Run(async connection =>
    {
        await using var transaction = await connection.BeginTransactionAsync();
        await using var alone = PostgresSessions.Command(connection, "LOCK TABLE machine IN EXCLUSIVE MODE");
        await alone.ExecuteNonQueryAsync();
        var members = await SignOn(connection, address, isMember: false);
        await using var look = PostgresSessions.Command(connection, MayReturn, address, (double)ReturnSeconds);
        var mayReturn = members.Length == 0 && (bool)(await look.ExecuteScalarAsync())!;
        if (members.Length == 0 && !mayReturn)
            await SignOn(connection, address, isMember: true);
        await using var forget = PostgresSessions.Command(
            connection, $"DELETE FROM machine WHERE seen < {Now} - $1", (long)ForgottenAfterMilliseconds);
        await forget.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
        return mayReturn ? null : members;
    });

    /// <summary>Deregisters a machine. If this fails, its heartbeat expires within seconds.</summary>
    public async Task SignOff(string address)
    {
        try
        {
            await store.Sessions.Run(async connection =>
            {
                await using var off = PostgresSessions.Command(
                    connection, "DELETE FROM machine WHERE address = $1", address);
                return await off.ExecuteNonQueryAsync();
            });
        }
        catch (JournalFaultException)
        {
            // As after a crash.
        }
    }

    static async Task<string[]> SignOn(NpgsqlConnection connection, string address, bool isMember)
    {
        await using var sign = PostgresSessions.Command(
            connection, Sign, address, isMember, (long)GoneAfterMilliseconds);
        return (string[])(await sign.ExecuteScalarAsync())!;
    }
}
