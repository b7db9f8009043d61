using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using LinqToDB;
using LinqToDB.DataProvider.SQLite;
using Microsoft.Data.Sqlite;
using QuilActors.Storage.Migrations;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Journal;

/// <summary>A SQLite journal file: opens connections, migrates the schema and reclaims free space.</summary>
sealed class SqliteFile : JournalDatabase, IDisposable
{
    /// <summary>Bytes freed per vacuum step, so that writers can run between steps.</summary>
    const int ShrinkBytes = 8 << 20;

    /// <summary>Streams that one transaction deletes from.</summary>
    const int DeletionsMax = 128;

    /// <summary>Free space that any file may keep for reuse.</summary>
    const int SpareBytes = 256 << 10;

    /// <summary>How long truncating the write-ahead log may block writers.</summary>
    const int TruncateMillisecondsMax = 100;

    /// <summary>The minimum interval between vacuums, since a busy journal reuses free pages at once.</summary>
    static readonly TimeSpan ShrinkEvery = TimeSpan.FromSeconds(10);

    readonly SemaphoreSlim _writeLock = new(1, 1), _deleting = new(1, 1);
    readonly List<(string Id, long To, TaskCompletionSource Done)> _deletions = [];
    readonly Timer _shrinkLater;
    readonly BackgroundWork _work = new();
    readonly SqliteConnection _keeper;
    readonly CrashCheck _check;
    readonly int _pagesMax;
    readonly string _address;
    bool _isClosed;
    long? _shrunk;

    /// <param name="path">The file; created if missing.</param>
    /// <param name="pagesMax">A page limit that simulates a full disk; 0 for none.</param>
    /// <param name="checkedBytesMax">A larger file is left to <see cref="RunDeferredCheck"/> after a crash.</param>
    /// <exception cref="JournalFaultException">In use, damaged, of a newer version, not writable.</exception>
    public SqliteFile(string path, int pagesMax, long checkedBytesMax = long.MaxValue)
    {
        // A member with peers gets the dropped commits from them.
        if (checkedBytesMax == long.MaxValue)
            WalCheck.Require(path);
        (Name, _pagesMax, _check) = (path, pagesMax, new CrashCheck(path));
        var address = new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadWrite };
        _address = address.ToString();
        Options = new DataOptions().UseProvider(ProviderName.SQLiteMS).UseConnectionFactory(
            SQLiteTools.GetDataProvider(SQLiteProvider.Microsoft), _
                => new WriteLockConnection(_address, _writeLock, _pagesMax));
        (address.Mode, address.Pooling) = (SqliteOpenMode.ReadWriteCreate, false);
        _keeper = new WriteLockConnection(address.ToString(), _writeLock, _pagesMax);
        try
        {
            _keeper.Open();
            _check.RunOrDefer(_keeper, checkedBytesMax);
            SqliteSchema.Migrate(_keeper, path);
            SqliteMigrations.EnableAutoVacuum(_keeper);
            Appender = new SqliteAppender(_keeper, _writeLock);
        }
        catch (Exception e) when ((e is SqliteException own ? Typed(own) : e) is JournalFaultException fault)
        {
            _keeper.Dispose();
            if (fault is JournalCorruptException)
                CrashCheck.RequireReadable(path);
            throw fault;
        }
        catch
        {
            _keeper.Dispose();
            throw;
        }
        _shrinkLater = new Timer(_ => _work.Run(ShrinkLaterAsync));
    }

    public override string Name { get; }

    internal override DataOptions Options { get; }

    internal override SqliteAppender Appender { get; }

    // Reads do not take the write lock.
    internal override string PluginSettings => "parallelism = 1, read-isolation-level = read-uncommitted";

    internal override bool IsCheckDeferred => _check.IsDue;

    internal override JournalFaultException Typed(DbException e) => SqliteFaults.Typed(Name, (SqliteException)e);

    internal override Task RequireLevel(int level) => Use(async connection =>
    {
        var own = (WriteLockConnection)connection;
        await own.AcquireWriteLockAsync();
        SqliteSchema.RequireLevel(own, level);
        return true;
    });

    internal override Task Vacuum(CancellationToken cancel) => Use(async connection =>
    {
        await ((WriteLockConnection)connection).AcquireWriteLockAsync(cancel);
        await connection.Execute("PRAGMA auto_vacuum=INCREMENTAL; VACUUM");
        // A reader would keep the old pages from being overwritten.
        return await connection.Scalar("PRAGMA wal_checkpoint(TRUNCATE)") is 0L
            ? true : throw new JournalFaultException(Name, "another program is reading it", "close that program");
    });

    internal override Task<IReadOnlyList<string>> Check(DbConnection connection)
        => Task.FromResult<IReadOnlyList<string>>(SqliteSchema.Faults(connection));

    internal override async Task RunDeferredCheck(CancellationToken cancel)
    {
        await Use(connection =>
        {
            _check.Run((SqliteConnection)connection, cancel);
            return Task.FromResult(true);
        });
        // The check has kept the log from being reused. A later vacuum truncates it if this fails.
        await ((Task)Use(TruncateLog)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Pending deletions share a transaction, so a page with events of many actors is written at most once.
    internal override async Task Delete(string id, long to, Func<Task> byPlugin)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_deletions)
            _deletions.Add((id, to, done));
        await _deleting.WaitAsync();
        try
        {
            if (!done.Task.IsCompleted)
                await DeleteWaitingAsync();
        }
        finally
        {
            _deleting.Release();
        }
        await done.Task;
    }

    async Task DeleteWaitingAsync()
    {
        (string Id, long To, TaskCompletionSource Done)[] all;
        lock (_deletions)
        {
            all = [.. _deletions.Take(DeletionsMax)];
            _deletions.RemoveRange(0, all.Length);
        }
        var work = RunAsync();
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(all, one => one.Done.SetFromTask(work));

        async Task RunAsync()
        {
            await Use(connection => EventTable.Delete(connection, all.Select(static one => (one.Id, one.To))));
            var left = _shrunk is { } at ? ShrinkEvery - Stopwatch.GetElapsedTime(at) : TimeSpan.Zero;
            if (left > TimeSpan.Zero)
                _shrinkLater.Change(left, Timeout.InfiniteTimeSpan);
            else
                await ShrinkAsync();
        }
    }

    async Task ShrinkLaterAsync()
    {
        await _deleting.WaitAsync();
        try
        {
            await ShrinkAsync();
        }
        catch (JournalFaultException)
        {
            // The journal was closed, or the next write will report the same error.
        }
        finally
        {
            _deleting.Release();
        }
    }

    async Task ShrinkAsync()
    {
        var isShorter = false;
        while (!_work.IsStopped && await Use(ShrinkOnce))
            isShorter = true;
        if (isShorter)
        {
            _shrunk = Stopwatch.GetTimestamp();
            await Use(TruncateLog);
        }
    }

    // A checkpoint shrinks the file, and truncates an overgrown log if there are no readers. Any other log keeps its
    // blocks, because a sync that extends it costs twice as much.
    async Task<bool> TruncateLog(DbConnection connection)
    {
        var own = (WriteLockConnection)connection;
        await own.AcquireWriteLockAsync();
        own.WaitAtMost(TruncateMillisecondsMax);
        var isUsual = new FileInfo(Name + "-wal") is { Exists: true, Length: <= SqliteSchema.LogBytesMax * 5 / 4 };
        await own.Read(static _ => true, $"PRAGMA wal_checkpoint({(isUsual ? "RESTART" : "TRUNCATE")})");
        return true;
    }

    // Leaves up to an eighth of the file (at most one vacuum step) free, for new events to reuse.
    static async Task<bool> ShrinkOnce(DbConnection connection)
    {
        var unused = await connection.Scalar("PRAGMA freelist_count") as long? ?? 0;
        var pages = await connection.Scalar("PRAGMA page_count") as long? ?? 0;
        var pageBytes = (long)(await connection.Scalar("PRAGMA page_size"))!;
        var (spare, step) = (SpareBytes / pageBytes, ShrinkBytes / pageBytes);
        if (unused <= Math.Clamp(pages / 8, spare, step))
            return false;
        await ((WriteLockConnection)connection).AcquireWriteLockAsync();
        await connection.Read(
            static _ => true, $"PRAGMA incremental_vacuum({Text(Math.Min(unused - spare / 2, step))})");
        // A file that cannot shrink stays as it is.
        return await connection.Scalar("PRAGMA freelist_count") is long left && left < unused;
    }

    /// <summary>Checkpoints the write-ahead log and closes the file. Later calls fail.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _work.Stop();
        _shrinkLater.Dispose();
        Appender.Dispose();
        using (var one = new SqliteConnection(_address))
            SqliteConnection.ClearPool(one);
        _keeper.Dispose();
    }

    protected override async Task<DbConnection> Connect()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        // Readers see the deferred events, but a full disk must not keep them from reading the others.
        await Appender.FlushAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var connection = new WriteLockConnection(_address, _writeLock, _pagesMax);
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

    static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
