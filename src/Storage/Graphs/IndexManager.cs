using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>Manages the index: opens it on demand, updates it before each request, rebuilds it if damaged and closes it
/// when idle. It is not updated between requests.</summary>
/// <param name="folder">The index folder.</param>
/// <param name="time">The clock for the idle timeout.</param>
/// <param name="warn">Gets a line when a file is replaced.</param>
/// <param name="salt">See <see cref="GraphSettings.Salt"/>.</param>
sealed class IndexManager(string folder, TimeProvider time, Action<string> warn, byte[]? salt) : IAsyncDisposable
{
    public static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(10);

    readonly FifoSemaphore _gate = new();
    readonly BackgroundWork _work = new();
    GraphIndex? _index;
    ITimer? _idle;
    bool _isTrusted;

    /// <summary>Counts full rebuilds, so that requests that hit the same damage cause only one.</summary>
    int _edition;

    public StorageKey? Key { get; init; }

    /// <summary>Runs a function on a snapshot. Retries once after rebuilding a damaged index, and once if a file was
    /// deleted concurrently.</summary>
    /// <param name="shown">What the snapshot shows. It may be slightly older than that of the previous call.</param>
    /// <param name="use">Must be safe to repeat.</param>
    /// <param name="cancel">Cancels the wait but not the index update, which the next request would need too.</param>
    public async Task<T> UseAsync<T>(
        GraphView shown, Func<IQuadSource, GraphView, Task<T>> use, CancellationToken cancel)
    {
        var wasGone = false;
        for (int? damaged = null, edition = null; ;)
        {
            try
            {
                IndexSnapshot snapshot;
                using (await _gate.EnterAsync(cancel))
                {
                    var isReplaced = damaged == _edition;
                    edition = isReplaced ? ++_edition : _edition;
                    snapshot = !isReplaced && _index?.IsCurrent(shown) == true
                        ? Follow(shown, isReplaced)
                        : await OwnThread.Run(() => Follow(shown, isReplaced));
                }
                using (snapshot)
                    return await use(snapshot, shown);
            }
            catch (Exception fault) when (damaged is null && GraphIndex.IsDamage(fault))
            {
                warn($"rebuilding the index in {folder} from the shards: {fault.Message}");
                damaged = edition ?? -1;
            }
            catch (Exception fault) when (!wasGone && fault is FileNotFoundException or DirectoryNotFoundException
                or SqliteException { SqliteErrorCode: raw.SQLITE_CANTOPEN })
            {
                wasGone = true;
            }
            catch (Exception fault)
                when (fault is SqliteException or InvalidDataException or IOException or UnauthorizedAccessException)
            {
                throw Explain(fault);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
        await CloseAsync();
    }

    GraphException Explain(Exception fault)
        => _work.IsStopped ? Ending()
            : fault is SqliteException { SqliteErrorCode: raw.SQLITE_FULL }
                || (fault is IOException io && Blobs.DiskFull.Is(io))
                ? new(GraphFault.DiskFull, "not enough disk space for the index or the result",
                    "free space on the node's disk, or ask another node")
            : new(GraphFault.Unavailable, $"the index cannot be used: {fault.Message}",
                $"check that {folder} is writable; it can safely be deleted");

    static GraphException Ending() => new(GraphFault.Unavailable, "the node is shutting down", "ask another node");

    IndexSnapshot Follow(GraphView shown, bool isReplaced)
    {
        try
        {
            _work.Stopping.ThrowIfCancellationRequested();
            if (isReplaced)
            {
                salt = System.Security.Cryptography.RandomNumberGenerator.GetBytes(TermNumbers.SaltBytes);
                Close();
                GraphIndex.Delete(folder);
            }
            _index ??= new GraphIndex(folder) { IsTrusted = _isTrusted, Salt = salt, Warn = warn, Key = Key };
            _index.Follow(shown, _work.Stopping);
            _isTrusted = true;
            _idle?.Dispose();
            _idle = time.CreateTimer(_ => _work.Run(CloseAsync), null, IdleMax, Timeout.InfiniteTimeSpan);
            return _index.Snapshot();
        }
        catch (Exception fault)
        {
            Close();
            if (fault is OperationCanceledException)
                throw Ending();
            throw;
        }
    }

    async Task CloseAsync()
    {
        using (await _gate.EnterAsync(CancellationToken.None))
            Close();
    }

    void Close()
    {
        _idle?.Dispose();
        _index?.Dispose();
        (_idle, _index) = (null, null);
    }
}
