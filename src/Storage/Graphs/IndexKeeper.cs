using Microsoft.Data.Sqlite;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using SQLitePCL;

namespace QuilActors.Storage.Graphs;

/// <summary>Opens the index when a request needs it, brings it up to date for each, replaces a damaged one, and closes
/// it when none has come for a while. Between requests nothing follows the shards.</summary>
/// <param name="folder">Of its files.</param>
/// <param name="view">What the shards hold now.</param>
/// <param name="time">For the closing.</param>
/// <param name="warn">Gets a line when a file is replaced.</param>
/// <param name="salt">See <see cref="GraphSettings.Salt"/>.</param>
sealed class IndexKeeper(
    string folder, Func<Task<GraphView>> view, TimeProvider time, Action<string> warn, byte[]? salt) : IAsyncDisposable
{
    public static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(10);

    readonly Gate _gate = new();
    readonly CancellationTokenSource _end = new();
    GraphIndex? _index;
    ITimer? _idle;
    bool _isTrusted;

    /// <summary>Counts how often all was replaced: several requests may meet the same damage.</summary>
    int _edition;

    /// <summary>Runs something on a snapshot; once more on new files, if it meets damage, and once more if a file was
    /// deleted just then.</summary>
    /// <param name="use">It must be fit to be repeated.</param>
    /// <param name="cancel">Ends the waiting. The work on the index goes on: the next request would need it too.
    /// </param>
    public async Task<T> UseAsync<T>(Func<IQuadSource, GraphView, Task<T>> use, CancellationToken cancel)
    {
        var wasGone = false;
        for (int? damaged = null, edition = null; ;)
        {
            try
            {
                IndexSnapshot snapshot;
                GraphView shown;
                using (await _gate.EnterAsync(cancel))
                {
                    shown = await view();
                    var isReplaced = damaged == _edition;
                    edition = isReplaced ? ++_edition : _edition;
                    snapshot = await OwnThread.Run(() => Follow(shown, isReplaced));
                }
                using (snapshot)
                    return await use(snapshot, shown);
            }
            catch (Exception fault) when (damaged is null && GraphIndex.IsDamage(fault))
            {
                warn($"the index in {folder} is built anew from the shards: {fault.Message}");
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
        await _end.CancelAsync();
        await CloseAsync();
    }

    GraphException Explain(Exception fault)
        => _end.IsCancellationRequested ? Ending()
            : fault is SqliteException { SqliteErrorCode: raw.SQLITE_FULL }
                || (fault is IOException io && Blobs.DiskFull.Is(io))
                ? new(GraphFault.DiskFull, "the disk has no room for the index or the answer",
                    "free space on the node's disk, or ask another node")
            : new(GraphFault.Unavailable, $"the index cannot be used: {fault.Message}",
                $"see that {folder} can be written; it may be deleted");

    static GraphException Ending() => new(GraphFault.Unavailable, "the node is ending", "ask another node");

    IndexSnapshot Follow(GraphView shown, bool isReplaced)
    {
        try
        {
            _end.Token.ThrowIfCancellationRequested();
            if (isReplaced)
            {
                salt = System.Security.Cryptography.RandomNumberGenerator.GetBytes(TermNumbers.SaltBytes);
                Close();
                GraphIndex.Delete(folder);
            }
            _index ??= new GraphIndex(folder) { IsTrusted = _isTrusted, Salt = salt, Warn = warn };
            _index.Follow(shown, _end.Token);
            _isTrusted = true;
            _idle?.Dispose();
            _idle = time.CreateTimer(state => _ = CloseAsync(), null, IdleMax, Timeout.InfiniteTimeSpan);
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
