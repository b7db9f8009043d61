using System.Data.Common;
using LinqToDB;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Journal;

/// <summary>A database with the tables of Akka.Persistence.Sql. Persistent actors use them by its plugins, all others
/// by <see cref="EventTable"/> and <see cref="SnapshotTable"/>.</summary>
public abstract class JournalDatabase
{
    int _waitingEvents;
    long _waitingBytes;

    protected JournalDatabase() => (Journal, Snapshots) = (new EventTable(this), new SnapshotTable(this));

    /// <summary>The events, for all but persistent actors.</summary>
    public IJournal Journal { get; }

    /// <summary>The snapshots, for all but persistent actors.</summary>
    public ISnapshots Snapshots { get; }

    /// <summary>Names it in messages.</summary>
    public abstract string Name { get; }

    /// <summary>Events that wait for the disk, read racily.</summary>
    public int WaitingEvents => _waitingEvents;

    /// <summary>Payload bytes of <see cref="WaitingEvents"/>.</summary>
    public long WaitingBytes => _waitingBytes;

    /// <summary>The last fault of a write by an actor; null when events were stored since.</summary>
    public JournalFaultException? Fault { get; private set; }

    /// <summary>Events and snapshots are written under this epoch of the node's lease from now on: where other machines
    /// can take it, the database refuses them as soon as there is a newer one.</summary>
    public virtual void WriteUnder(long epoch)
    {
    }

    /// <summary>Why a commit may not survive a power failure; null if it does.</summary>
    internal string? DurabilityWarning { get; set; }

    /// <summary>How the plugins connect.</summary>
    internal abstract DataOptions Options { get; }

    /// <summary>What the plugins need to know of this kind of database, in HOCON.</summary>
    internal abstract string PluginSettings { get; }

    /// <summary>Makes an expression sort by its bytes.</summary>
    internal virtual string ByBytes => "";

    /// <summary>Keeps others from taking the lease that was read until the transaction ends.</summary>
    internal virtual string Shared => "";

    /// <summary>What happened, and for what an operator can mend, how.</summary>
    internal abstract JournalFaultException Typed(DbException e);

    /// <summary>What is wrong with the medium, a line each.</summary>
    internal virtual Task<IReadOnlyList<string>> Check(DbConnection connection)
        => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Deletes an actor's events up to a number, and sees to it that the disk gets their room back.</summary>
    internal virtual Task Delete(string id, long to, Func<Task> byPlugin) => byPlugin();

    /// <summary>Runs it on a connection, not on the caller's thread.</summary>
    /// <exception cref="JournalFaultException">Any fault of the database or the way to it, or it is closed.</exception>
    internal async Task<T> Use<T>(Func<DbConnection, Task<T>> run)
    {
        // SQLite has no asynchronous calls.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return await UseOne(Connect, run);
    }

    /// <summary>Runs it on a connection that is closed then.</summary>
    /// <exception cref="JournalFaultException">Any fault of the database or the way to it, or it is closed.</exception>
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

    protected abstract Task<DbConnection> Connect();

    /// <summary>The fault of the database or the way to it; null for any other. Where the transaction could not be
    /// rolled back either, what happened first comes last.</summary>
    internal static DbException? CauseOf(Exception e)
        => e as DbException ?? (e is AggregateException { InnerExceptions: [.., var first] } ? CauseOf(first) : null);
}
