using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace QuilActors.Storage.Journal;

/// <summary>A connection that writes when it is its turn, and has the turn until it is closed. SQLite's own lock knows
/// no order: who finds it taken sleeps for ever longer times, on a thread of the pool.</summary>
/// <param name="turn">Shared by all connections to the file.</param>
/// <param name="pagesMax">Where the disk counts as full; 0 for its own end.</param>
sealed class TurnConnection(string address, SemaphoreSlim turn, int pagesMax) : SqliteConnection(address)
{
    static readonly ConditionalWeakTable<sqlite3, object> Configured = [];

    bool _hasTurn;

    /// <summary>For statements that write outside a transaction.</summary>
    public async Task TakeTurnAsync(CancellationToken cancellation = default)
    {
        if (_hasTurn)
            return;
        await turn.WaitAsync(cancellation);
        _hasTurn = true;
    }

    /// <summary>How long a statement waits for one that has the file without a turn.</summary>
    public void WaitAtMost(int milliseconds) => _ = raw.sqlite3_busy_timeout(Handle, milliseconds);

    public override void Open()
    {
        base.Open();
        // Else the provider looks again only after 150 ms.
        WaitAtMost(1000 * JournalLimits.BusySecondsMax);
        DefaultTimeout = JournalLimits.BusySecondsMax;
        // On macOS a plain fsync leaves commits and checkpoints in the drive's cache. The setting is per connection,
        // and setting it expires prepared statements, so pooled connections get it once.
        if (Configured.TryAdd(Handle!, Configured))
            SqliteSchema.Execute(this, "PRAGMA fullfsync=ON");
        if (pagesMax > 0)
            SqliteSchema.Execute(this, FormattableString.Invariant($"PRAGMA max_page_count={pagesMax}"));
    }

    // SQLite has no asynchronous calls: a write would hold the very stream that gathers the next ones.
    public override async Task OpenAsync(CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await base.OpenAsync(cancellationToken);
    }

    public override void Close()
    {
        try
        {
            // A start reads by a dozen connections at once, and the pool would keep the pages of each.
            if (!_hasTurn && State == ConnectionState.Open)
                _ = raw.sqlite3_exec(Handle, "PRAGMA shrink_memory");
            base.Close();
        }
        finally
        {
            if (_hasTurn)
                turn.Release();
            _hasTurn = false;
        }
    }

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        if (isolationLevel != IsolationLevel.ReadUncommitted)
            await TakeTurnAsync(cancellationToken);
        return await base.BeginDbTransactionAsync(isolationLevel, cancellationToken);
    }
}
