using Npgsql;

namespace QuilActors.Storage.Postgres;

/// <summary>A lease holder's dedicated PostgreSQL session. Its advisory lock shows that the holder is alive; the server
/// drops it milliseconds after the process dies. It also listens for lease releases.</summary>
sealed class LeaseSession : IAsyncDisposable
{
    /// <summary>The NOTIFY channel for lease releases.</summary>
    public const string Channel = "quil_lease";

    static readonly TimeSpan ReconnectAfter = TimeSpan.FromSeconds(1);

    readonly PostgresSessions _sessions;
    readonly string _owner;
    readonly bool _isShown;
    readonly CancellationTokenSource _end = new();
    readonly Task _running;
    volatile bool _hasBroken;
    volatile TaskCompletionSource _heard = new(TaskCreationOptions.RunContinuationsAsynchronously);

    LeaseSession(PostgresSessions sessions, string owner, bool isShown, NpgsqlConnection first)
    {
        (_sessions, _owner, _isShown) = (sessions, owner, isShown);
        _running = Task.Run(() => Listen(first));
    }

    /// <param name="sessions">The journal's database.</param>
    /// <param name="owner">The holder.</param>
    /// <param name="isShown">Whether <see cref="Machines"/> lists it.</param>
    /// <exception cref="Journal.JournalFaultException">The server cannot be reached or refuses.</exception>
    public static async Task<LeaseSession> Open(PostgresSessions sessions, string owner, bool isShown)
        => new(sessions, owner, isShown, await Connect(sessions, owner, isShown));

    /// <summary>Whether the connection was ever lost.</summary>
    public bool HasBroken => _hasBroken;

    /// <summary>The machines of the other holders connected to this journal.</summary>
    public static Task<string[]> Machines(PostgresSessions sessions, string except) => sessions.Run(async connection =>
    {
        await using var command = PostgresSessions.Command(connection, """
            SELECT coalesce(array_agg(DISTINCT split_part(substr(application_name, length($1) + 1), '/', 1)), '{}')
            FROM pg_stat_activity
            WHERE datname = current_database() AND starts_with(application_name, $1) AND application_name <> $1 || $2
            """, Prefix(sessions), except);
        return (string[])(await command.ExecuteScalarAsync())!;
    });

    /// <summary>Waits for a lease release or a timeout.</summary>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public async Task Wait(TimeSpan most, CancellationToken cancel)
        => await await Task.WhenAny(_heard.Task, Task.Delay(most, cancel));

    /// <summary>Drops the advisory lock, so that others may take this holder's remaining leases.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }

    // The application_name prefix of this journal's holders. The server truncates names to 63 bytes.
    static string Prefix(PostgresSessions sessions) => sessions.Schema + ":";

    static async Task<NpgsqlConnection> Connect(PostgresSessions sessions, string owner, bool isShown)
    {
        var connection = await sessions.OpenUnpooled(isShown ? Prefix(sessions) + owner : "quil");
        try
        {
            await using var command = PostgresSessions.Command(
                connection, "SELECT pg_advisory_lock(hashtextextended($1, 0))", owner);
            await command.ExecuteNonQueryAsync();
            await using var listen = PostgresSessions.Command(connection, $"LISTEN {Channel}");
            await listen.ExecuteNonQueryAsync();
            return connection;
        }
        catch (NpgsqlException e)
        {
            await connection.DisposeAsync();
            throw sessions.Typed(e);
        }
    }

    // Reconnects after a failure. Meanwhile others may take this live holder's leases, which is safe because epochs
    // fence its writes.
    async Task Listen(NpgsqlConnection? connection)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                connection ??= await Connect(_sessions, _owner, _isShown);
                connection.Notification += (_, _) => Tell();
                while (true)
                    await connection.WaitAsync(_end.Token);
            }
            catch (OperationCanceledException)
            {
                // The loop's condition ends it.
            }
            catch (Exception)
            {
                // Reconnect after any error.
                _hasBroken = true;
                await Task.WhenAny(Task.Delay(ReconnectAfter, _end.Token));
            }
            finally
            {
                if (connection is not null)
                    await connection.DisposeAsync();
                connection = null;
            }
        }
    }

    void Tell()
    {
        var heard = _heard;
        _heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
        heard.SetResult();
    }
}
