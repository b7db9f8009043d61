using System.Data.Common;
using LinqToDB;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>A database with Akka.Persistence.Sql's tables. Persistent actors use its plugins; other code uses
/// <see cref="EventTable"/> and <see cref="SnapshotTable"/>.</summary>
abstract class JournalDatabase
{
    int _waitingEvents;
    long _waitingBytes;

    protected JournalDatabase() => (Journal, Snapshots) = (new EventTable(this), new SnapshotTable(this));

    /// <summary>Direct access to events, bypassing the plugin.</summary>
    public IJournal Journal { get; }

    /// <summary>Direct access to snapshots, bypassing the plugin.</summary>
    public ISnapshots Snapshots { get; }

    /// <summary>Names it in messages.</summary>
    public abstract string Name { get; }

    /// <summary>The number of events waiting to be written, read without synchronisation.</summary>
    public int WaitingEvents => _waitingEvents;

    /// <summary>Payload bytes of <see cref="WaitingEvents"/>.</summary>
    public long WaitingBytes => _waitingBytes;

    /// <summary>The last fault of a write by an actor; null when events were stored since.</summary>
    public JournalFaultException? Fault { get; private set; }

    /// <summary>Fences later writes with this epoch of the node's lease. A shared database refuses them once there is a
    /// newer epoch.</summary>
    public virtual void WriteUnder(long epoch)
    {
    }

    /// <summary>Why a commit may not survive a power failure; null if it does.</summary>
    internal string? DurabilityWarning { get; set; }

    /// <summary>Whether the integrity check after a crash was left to <see cref="RunDeferredCheck"/>.</summary>
    internal virtual bool IsCheckDeferred => false;

    /// <summary>Set before any actor uses the database.</summary>
    internal RowCipher Cipher { get; set; } = RowCipher.None;

    /// <summary>Writes the actors' events; null if the plugin does.</summary>
    internal virtual SqliteAppender? Appender => null;

    /// <summary>How the plugins connect.</summary>
    internal abstract DataOptions Options { get; }

    /// <summary>What the plugins need to know of this kind of database, in HOCON.</summary>
    internal abstract string PluginSettings { get; }

    /// <summary>The SQL clause for byte-order collation.</summary>
    internal virtual string ByBytes => "";

    /// <summary>The SQL clause that locks a lease row against takeover until the transaction ends.</summary>
    internal virtual string Shared => "";

    /// <summary>Durably makes programs that do not support this chain level refuse the database.</summary>
    /// <exception cref="JournalFaultException">It could not be stored.</exception>
    internal virtual Task RequireLevel(int level) => Task.CompletedTask;

    /// <summary>Rewrites the tables, so that their files keep nothing of deleted or updated rows.</summary>
    internal virtual Task Vacuum(CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Translates a database error, adding a remedy if one is known.</summary>
    internal abstract JournalFaultException Typed(DbException e);

    /// <summary>Runs an integrity check and returns one line per problem.</summary>
    internal virtual Task<IReadOnlyList<string>> Check(DbConnection connection)
        => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Runs the integrity check after a crash while the database is in use.</summary>
    /// <exception cref="JournalFaultException">It failed, and runs again before the next use.</exception>
    internal virtual Task RunDeferredCheck(CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Deletes an actor's events up to a sequence number and reclaims their disk space.</summary>
    internal virtual Task Delete(string id, long to, Func<Task> byPlugin) => byPlugin();

    /// <summary>Runs a function with a connection, off the caller's thread.</summary>
    /// <exception cref="JournalFaultException">The database failed, is unreachable or is closed.</exception>
    internal async Task<T> Use<T>(Func<DbConnection, Task<T>> run)
    {
        // SQLite has no asynchronous calls.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return await UseOne(Connect, run);
    }

    /// <summary>Opens a connection, runs a function and closes the connection.</summary>
    /// <exception cref="JournalFaultException">The database failed, is unreachable or is closed.</exception>
    private protected async Task<T> UseOne<TConnection, T>(
        Func<Task<TConnection>> connect, Func<TConnection, Task<T>> run)
        where TConnection : DbConnection
    {
        try
        {
            await using var connection = await connect();
            return await run(connection);
        }
        catch (DbException e)
        {
            throw Typed(e);
        }
        catch (ObjectDisposedException e)
        {
            throw new JournalFaultException(Name, "the journal is closed", inner: e);
        }
    }

    /// <summary>Counts events as waiting until their write has ended.</summary>
    internal async Task<T> Await<T>(Task<T> write, int events, long bytes)
    {
        Interlocked.Add(ref _waitingEvents, events);
        Interlocked.Add(ref _waitingBytes, bytes);
        try
        {
            var result = await write;
            Fault = null;
            return result;
        }
        catch (Exception e) when (CauseOf(e) is { } cause)
        {
            throw Fault = Typed(cause);
        }
        finally
        {
            Interlocked.Add(ref _waitingEvents, -events);
            Interlocked.Add(ref _waitingBytes, -bytes);
        }
    }

    /// <summary>Makes the <see cref="IRecomputable"/> events of a stream durable.</summary>
    /// <exception cref="JournalFaultException">They could not be stored.</exception>
    internal async Task Flush(string id)
    {
        try
        {
            await (Appender?.FlushAsync(id) ?? Task.CompletedTask);
        }
        catch (DbException e)
        {
            throw Fault = Typed(e);
        }
    }

    protected abstract Task<DbConnection> Connect();

    /// <summary>The underlying database error, or null. If the rollback failed too, the original error is the last
    /// inner exception.</summary>
    internal static DbException? CauseOf(Exception e)
        => e as DbException ?? (e is AggregateException { InnerExceptions: [.., var first] } ? CauseOf(first) : null);
}
