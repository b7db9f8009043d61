using System.Data.Common;
using System.Globalization;
using LinqToDB;
using Npgsql;
using QuilActors.Protocols.Consensus;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;

namespace QuilActors.Storage.Postgres;

/// <summary>A PostgreSQL journal database. Its sessions have timeouts, so a frozen process cannot keep locks.</summary>
sealed class PostgresSessions : JournalDatabase, IAsyncDisposable
{
    /// <summary>An idle transaction is aborted by the time its lease expires, so a frozen writer cannot delay a
    /// takeover. It is no shorter because a busy machine can also stall for seconds.</summary>
    static readonly int IdleInTransactionMilliseconds
        = (int)(LeaseTimes.Length - LeaseTimes.RenewEvery).TotalMilliseconds;

    const int StatementMilliseconds = 10_000, DeletionsMax = 16;

    /// <summary>Add this to a FROM clause to make the transaction commit asynchronously.</summary>
    public const string AsyncCommit = "set_config('synchronous_commit', 'off', true)";

    /// <summary>A separate pool for leases and the schema, so journal traffic cannot delay a renewal.</summary>
    readonly NpgsqlDataSource _own;
    readonly NpgsqlConnectionStringBuilder _alone;
    readonly SemaphoreSlim[] _deleting = [.. Enumerable.Range(0, DeletionsMax).Select(_ => new SemaphoreSlim(1))];
    string _guarded;
    bool _isClosed;

    /// <exception cref="JournalFaultException">The connection string is invalid.</exception>
    public PostgresSessions(string connectionString)
    {
        try
        {
            var builder = new NpgsqlConnectionStringBuilder(connectionString)
            {
                Options = $"-c idle_in_transaction_session_timeout={IdleInTransactionMilliseconds}"
                    + $" -c statement_timeout={StatementMilliseconds}"
                    + $" -c {PostgresSchema.LevelSetting}={ChainLevel.Highest}"
                    // Whatever the server's default is: an acknowledged event must be on its disk.
                    + " -c synchronous_commit=on",
                ApplicationName = "quil",
            };
            // A path is a unix socket, which has no such option.
            if (builder.Host?.StartsWith('/') == false)
                (builder.TcpKeepAlive, builder.TcpKeepAliveTime, builder.TcpKeepAliveInterval) = (true, 5, 1);
            Name = $"postgres {builder.Host}:{builder.Port}/{builder.Database}";
            Schema = builder.SearchPath;
            _own = NpgsqlDataSource.Create(builder);
            _alone = new NpgsqlConnectionStringBuilder(builder.ConnectionString) { Pooling = false };
            _guarded = builder.ConnectionString;
        }
        catch (ArgumentException e)
        {
            throw new JournalFaultException("postgres", $"the connection string is invalid ({e.Message})",
                inner: e);
        }
    }

    /// <summary>The server without user and password, for messages.</summary>
    public override string Name { get; }

    /// <summary>Where the tables are; null for the server's default.</summary>
    public string? Schema { get; }

    internal override DataOptions Options => new DataOptions().UseConnectionString(ProviderName.PostgreSQL15, _guarded);

    internal override string PluginSettings => "parallelism = 2";

    internal override string ByBytes => "COLLATE \"C\"";

    internal override string Shared => "FOR KEY SHARE";

    public override void WriteUnder(long epoch)
        => Guard(PostgresSchema.EpochSetting, epoch.ToString(CultureInfo.InvariantCulture));

    /// <summary>Events and snapshots are written from now on only to shards whose lease this process holds.</summary>
    public void WriteFor(string process) => Guard(PostgresSchema.HolderSetting, process);

    internal override Task RequireLevel(int level) => Run(async connection =>
    {
        await using var add = Command(connection, "INSERT INTO chain_level VALUES($1) ON CONFLICT DO NOTHING", level);
        return await add.ExecuteNonQueryAsync();
    });

    internal override Task Vacuum(CancellationToken cancel) => PostgresVacuum.RunAsync(this, cancel);

    // The plugin locks a deletion's last row before the earlier ones, so two deletions in one stream can deadlock.
    internal override async Task Delete(string id, long to, Func<Task> byPlugin)
    {
        var turn = _deleting[(uint)id.GetHashCode(StringComparison.Ordinal) % DeletionsMax];
        await turn.WaitAsync();
        try
        {
            await byPlugin();
        }
        finally
        {
            turn.Release();
        }
    }

    void Guard(string setting, string value)
    {
        var builder = new NpgsqlConnectionStringBuilder(_guarded);
        builder.Options += $" -c {setting}={value}";
        _guarded = builder.ConnectionString;
    }

    /// <summary>Opens an unpooled connection, whose session ends when it is closed.</summary>
    /// <param name="name">Shown in <c>pg_stat_activity</c>.</param>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public async Task<NpgsqlConnection> OpenUnpooled(string name)
    {
        var connection = new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(_alone.ConnectionString) { ApplicationName = name }.ConnectionString);
        try
        {
            await connection.OpenAsync();
            return connection;
        }
        catch (NpgsqlException e)
        {
            await connection.DisposeAsync();
            throw Typed(e);
        }
    }

    /// <summary>Runs a function on a connection from the pool for leases and the schema.</summary>
    /// <exception cref="JournalFaultException">The server failed or is unreachable.</exception>
    public Task<T> Run<T>(Func<NpgsqlConnection, Task<T>> run)
        => UseOne(() => _own.OpenConnectionAsync().AsTask(), run);

    internal override JournalFaultException Typed(DbException e)
    {
        var text = e is PostgresException known ? $"{known.MessageText} ({known.SqlState})" : e.Message;
        return new JournalFaultException(
            Name, text.ReplaceLineEndings(" ").Trim(), RemedyFor(e), e)
        {
            IsAway = IsAway(e),
        };
    }

    static bool IsAway(DbException e) => e is PostgresException known
        ? known.SqlState is PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown
            or PostgresErrorCodes.CannotConnectNow
        : e is NpgsqlException
        {
            InnerException: IOException or TimeoutException or System.Net.Sockets.SocketException
        };

    static string? RemedyFor(DbException e) => e switch
    {
        PostgresException
        {
            SqlState: PostgresErrorCodes.InvalidPassword
            or PostgresErrorCodes.InvalidAuthorizationSpecification
        } => "check user and password-file",
        PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName } => "create the database: createdb",
        PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege }
            => "let the user create schemas: GRANT CREATE ON DATABASE",
        NpgsqlException { InnerException: System.Net.Sockets.SocketException or TimeoutException }
            => "check that the server runs and that host and port are right",
        _ => null,
    };

    protected override async Task<DbConnection> Connect()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        var connection = new NpgsqlConnection(_guarded);
        try
        {
            await connection.OpenAsync();
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        await using (var one = new NpgsqlConnection(_guarded))
            NpgsqlConnection.ClearPool(one);
        await _own.DisposeAsync();
    }

    /// <summary>Creates a command with positional parameters.</summary>
    public static NpgsqlCommand Command(NpgsqlConnection connection, string sql, params ReadOnlySpan<object> values)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}
