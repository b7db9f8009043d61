using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Postgres;

/// <summary>A journal and snapshots in a PostgreSQL database shared by several machines. Each write transaction is
/// fenced by the node's lease.</summary>
sealed class PostgresStore : IAsyncDisposable
{
    PostgresStore(PostgresSessions sessions) => Sessions = sessions;

    /// <summary>The database for the persistence plugins.</summary>
    public JournalDatabase Database => Sessions;

    /// <summary>Direct access to events.</summary>
    public IJournal Journal => Sessions.Journal;

    /// <summary>Direct access to snapshots.</summary>
    public ISnapshots Snapshots => Sessions.Snapshots;

    internal PostgresSessions Sessions { get; }

    /// <summary>Connects, and creates the schema and any missing tables.</summary>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static Task<PostgresStore> Open(PostgresAddress address) => Open(address.ConnectionString);

    /// <summary>Opens the store from an Npgsql connection string.</summary>
    /// <param name="connectionString">For example <c>Host=..;Username=..;Database=..</c>.</param>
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

    /// <summary>Restricts later writes to the shards whose leases this holder has.</summary>
    public void WriteFor(PostgresPlacement holder) => Sessions.WriteFor(holder.Process);

    /// <summary>Closes the sessions. Later calls fail. The actor systems that use it must have ended.</summary>
    public ValueTask DisposeAsync() => Sessions.DisposeAsync();
}
