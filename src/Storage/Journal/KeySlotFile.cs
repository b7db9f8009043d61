using System.Threading.Channels;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Journal;

/// <summary>Stores key slots in a separate SQLite file with secure delete and no write-ahead log, so an overwritten
/// slot remains in no file. Concurrent calls share a group commit.</summary>
sealed class KeySlotFile : IKeySlots, IAsyncDisposable
{
    /// <summary>In a node's data folder.</summary>
    public const string Name = "keyslots.db";

    internal const string Schema = "CREATE TABLE IF NOT EXISTS keyslot(id TEXT PRIMARY KEY, slot BLOB NOT NULL);";

    const int WaitingMax = 1_024;

    /// <summary>The batching delay under load. A transaction takes five syncs, which delay the journal's.</summary>
    static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(100);

    readonly SqliteConnection _connection;
    readonly Channel<Call> _calls = Channel.CreateBounded<Call>(
        new BoundedChannelOptions(WaitingMax) { FullMode = BoundedChannelFullMode.Wait, SingleReader = true });

    readonly Task _serving;

    /// <param name="path">Created if missing.</param>
    /// <exception cref="JournalFaultException">It is damaged or cannot be written.</exception>
    public KeySlotFile(string path)
    {
        _connection = new(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false }.ToString());
        try
        {
            _connection.Open();
            SqliteSchema.Execute(_connection, $"""
                PRAGMA journal_mode=TRUNCATE; PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; PRAGMA secure_delete=ON;
                {Schema}
                """);
        }
        catch (SqliteException e)
        {
            _connection.Dispose();
            throw SqliteFaults.Typed(path, e);
        }
        _serving = Task.Run(ServeAsync);
    }

    /// <inheritdoc />
    public Task<byte[]?> Read(string id) => AskAsync(new Call(id, null));

    /// <inheritdoc />
    public Task Write(string id, byte[] slot) => AskAsync(new Call(id, slot));

    /// <summary>Finishes pending calls. Later calls fail.</summary>
    public async ValueTask DisposeAsync()
    {
        _calls.Writer.TryComplete();
        await _serving;
        await _connection.DisposeAsync();
    }

    /// <summary>Runs statements on the file. No read or write may be pending.</summary>
    internal async Task<T> UseAsync<T>(Func<SqliteConnection, Task<T>> run)
    {
        try
        {
            return await run(_connection);
        }
        catch (SqliteException e)
        {
            throw SqliteFaults.Typed(_connection.DataSource, e);
        }
    }

    async Task<byte[]?> AskAsync(Call call)
    {
        await _calls.Writer.WriteAsync(call);
        return await call.Done.Task;
    }

    async Task ServeAsync()
    {
        while (await _calls.Reader.WaitToReadAsync())
        {
            var calls = new List<Call>();
            while (calls.Count < WaitingMax && _calls.Reader.TryRead(out var call))
                calls.Add(call);
            Serve(calls);
            if (calls.Count(static call => call.Slot is not null) + _calls.Reader.Count > 1)
                await Task.Delay(GatherFor);
        }
    }

    void Serve(List<Call> calls)
    {
        try
        {
            using var transaction = _connection.BeginTransaction(deferred: true);
            var answers = calls.ConvertAll(Run);
            transaction.Commit();
            foreach (var (call, answer) in calls.Zip(answers))
                call.Done.SetResult(answer);
        }
        catch (SqliteException e)
        {
            calls.ForEach(call => call.Done.TrySetException(SqliteFaults.Typed(_connection.DataSource, e)));
        }
    }

    byte[]? Run(Call call)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = call.Slot is null
            ? "SELECT slot FROM keyslot WHERE id = $id"
            : "INSERT INTO keyslot VALUES($id, $slot) ON CONFLICT(id) DO UPDATE SET slot = $slot";
        command.Parameters.AddWithValue("$id", call.Id);
        command.Parameters.AddWithValue("$slot", call.Slot ?? []);
        return command.ExecuteScalar() as byte[];
    }

    /// <param name="Slot">Null for a read.</param>
    sealed record Call(string Id, byte[]? Slot)
    {
        public TaskCompletionSource<byte[]?> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
