using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Ports;
using SQLitePCL;

namespace QuilActors.Storage.Journal;

/// <summary>A SQLite connection that queues for an in-process write lock and holds it until closed. SQLite's own lock
/// is unfair: waiters sleep with growing backoff and block pool threads.</summary>
/// <param name="turn">The write lock shared by all connections to the file.</param>
/// <param name="pagesMax">A page limit that simulates a full disk; 0 for none.</param>
sealed class WriteLockConnection(string address, SemaphoreSlim turn, int pagesMax) : SqliteConnection(address)
{
    static readonly ConditionalWeakTable<sqlite3, object> Configured = [];

    bool _hasWriteLock;

    /// <summary>Takes the write lock, for statements that write outside a transaction.</summary>
    public async Task AcquireWriteLockAsync(CancellationToken cancellation = default)
    {
        if (_hasWriteLock)
            return;
        await turn.WaitAsync(cancellation);
        _hasWriteLock = true;
    }

    /// <summary>Sets the busy timeout, for conflicts with connections that do not hold the write lock.</summary>
    public void WaitAtMost(int milliseconds) => _ = raw.sqlite3_busy_timeout(Handle, milliseconds);

    public override void Open()
    {
        base.Open();
        // Without a busy timeout the provider retries only every 150 ms.
        WaitAtMost(1000 * JournalLimits.BusySecondsMax);
        DefaultTimeout = JournalLimits.BusySecondsMax;
        // On macOS a plain fsync leaves commits and checkpoints in the drive's cache. The setting is per connection,
        // and setting it expires prepared statements, so pooled connections get it once.
        // By default, this build of SQLite vacuums in memory, and overwrites the pages that it frees.
        if (Configured.TryAdd(Handle!, Configured))
        {
            SqliteSchema.Execute(this, "PRAGMA fullfsync=ON; PRAGMA temp_store=FILE; PRAGMA secure_delete=OFF");
            raw.sqlite3_commit_hook(Handle, CountCommit, null);
        }
        if (pagesMax > 0)
            SqliteSchema.Execute(this, FormattableString.Invariant($"PRAGMA max_page_count={pagesMax}"));
    }

    static int CountCommit(object state)
    {
        DiskSyncs.Count();
        return raw.SQLITE_OK;
    }

    // SQLite calls are synchronous, so yield first; otherwise a write blocks the stream that batches the next ones.
    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await base.OpenAsync(cancellationToken);
    }

    public override void Close()
    {
        try
        {
            // Recovery reads on a dozen connections at once, and the pool would keep each one's page cache.
            if (!_hasWriteLock && State == ConnectionState.Open)
                _ = raw.sqlite3_exec(Handle, "PRAGMA shrink_memory");
            base.Close();
        }
        finally
        {
            if (_hasWriteLock)
                turn.Release();
            _hasWriteLock = false;
        }
    }

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        if (isolationLevel != IsolationLevel.ReadUncommitted)
            await AcquireWriteLockAsync(cancellationToken);
        return await base.BeginDbTransactionAsync(isolationLevel, cancellationToken);
    }
}
