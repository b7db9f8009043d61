using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Postgres;

/// <summary>Journal and snapshots in a PostgreSQL database that several machines share. Who may write is decided by the
/// node's lease inside each transaction.</summary>
public sealed class PostgresStore : IAsyncDisposable
{
    PostgresStore(PostgresSessions sessions) => Sessions = sessions;

    /// <summary>What persistent actors use.</summary>
    public JournalDatabase Database => Sessions;

    /// <summary>The events, for all others.</summary>
    public IJournal Journal => Sessions.Journal;

    /// <summary>The snapshots, for all others.</summary>
    public ISnapshots Snapshots => Sessions.Snapshots;

    internal PostgresSessions Sessions { get; }

    /// <summary>Connects and makes the schema and the tables that are not there.</summary>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static Task<PostgresStore> Open(PostgresAddress address) => Open(address.ConnectionString);

    /// <summary>The same for those who have an address in Npgsql's words.</summary>
    /// <param name="connectionString">In Npgsql's words: <c>Host=..;Username=..;Database=..</c>.</param>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static async Task<PostgresStore> Open(string connectionString)
    {
        var sessions = new PostgresSessions(connectionString);
        try
        {
            await sessions.Run(async connection =>
            {
                await using var transaction = await connection.BeginTransactionAsync();
                await PostgresSchema.MakeSchema(connection, sessions.Schema);
                await using var command = PostgresSessions.Command(connection, PostgresSchema.Create);
                await command.ExecuteNonQueryAsync();
                await transaction.CommitAsync();
                if (await connection.Scalar("SHOW fsync") is "off")
                {
                    sessions.DurabilityWarning = $"{sessions.Name} runs with fsync = off, so a power failure there can "
                        + "lose acknowledged data; set fsync = on in postgresql.conf";
                }
                return true;
            });
        }
        catch
        {
            await sessions.DisposeAsync();
            throw;
        }
        return new PostgresStore(sessions);
    }

    /// <summary>Events and snapshots are those of shards from now on, each written only while this holder has the
    /// shard's lease.</summary>
    public void WriteFor(PostgresPlacement holder) => Sessions.WriteFor(holder.Process);

    /// <summary>Closes the sessions. Later calls fail. The actor systems that use it must have ended.</summary>
    public ValueTask DisposeAsync() => Sessions.DisposeAsync();
}
