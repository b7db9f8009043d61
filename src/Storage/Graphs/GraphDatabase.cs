using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Graphs;

/// <summary>The settings of a <see cref="GraphDatabase"/>.</summary>
/// <param name="Limits">The limits of each request.</param>
/// <param name="AtOnce">The number of concurrent requests; each may use its whole memory budget.</param>
sealed record GraphSettings(QueryLimits Limits, int AtOnce = 4)
{
    /// <summary>The salt for hashing terms, which must be secret from users. Nodes with the same salt return unordered
    /// results in the same order.</summary>
    public byte[]? Salt { get; init; }

    /// <summary>Null if the index is not encrypted.</summary>
    internal StorageKey? Key { get; init; }
}

/// <summary>How many statements an update wrote, including writes that changed nothing.</summary>
sealed record Stored(long Inserted, long Deleted);

/// <summary>Looks up the current permissions of a request's user.</summary>
/// <param name="reads">False: the request reads nothing.</param>
delegate Task<GraphRights> FindRights(bool reads);

/// <summary>A node's RDF store: reads use the index and writes go through the shards. It holds no file, thread or timer
/// before the first request. Errors are <see cref="GraphException"/>s.</summary>
sealed class GraphDatabase : IAsyncDisposable
{
    public const int WaitingMax = 256;

    readonly GraphWriter _writer;
    readonly IndexManager _index;
    readonly FifoSemaphore _turns;

    /// <summary>Serializes this node's updates, so that they do not conflict with each other.</summary>
    readonly FifoSemaphore _updating = new();

    int _waiting;

    /// <param name="folder">For the index and for long answers. It may be deleted at any time.</param>
    /// <param name="warn">Gets a line when the index is replaced.</param>
    public GraphDatabase(
        string folder, IShardAtoms shards, GraphSettings settings, TimeProvider time, Action<string> warn)
    {
        (Folder, Limits, Time) = (Path.GetFullPath(folder), settings.Limits, time);
        (_writer, _turns) = (new GraphWriter(shards), new FifoSemaphore(settings.AtOnce));
        Shares = new UserShares(Math.Max(1, settings.AtOnce / 2));
        Lookups = new GraphLookups(time);
        _index = new IndexManager(Folder, time, warn, settings.Salt) { Key = settings.Key };
    }

    public string Folder { get; }

    /// <summary>For a <see cref="ServiceSource"/>; null where there are none.</summary>
    public ReadServices? Services { get; init; }

    public QueryLimits Limits { get; }

    /// <summary>Limits each user to half of the request slots. Enter it before the database.</summary>
    public UserShares Shares { get; }

    /// <summary>Null where there is no service table.</summary>
    internal IGraphTransactions? Transactions { get; init; }

    /// <summary>Whether only the journal's reserve is left on the disk. Updates may then only delete.</summary>
    internal Func<bool> IsDiskFull { get; init; } = static () => false;

    internal GraphLookups Lookups { get; }

    internal TimeProvider Time { get; }

    /// <summary>Waits until a request may run.</summary>
    /// <param name="cancel">Cancelled when the caller abandons the request.</param>
    public Task<QueryContext> EnterAsync(CancellationToken cancel) => EnterAsync(null, cancel);

    /// <param name="rights">Null for unrestricted access.</param>
    public async Task<QueryContext> EnterAsync(FindRights? rights, CancellationToken cancel)
    {
        try
        {
            return Interlocked.Increment(ref _waiting) <= WaitingMax
                ? new QueryContext(this, await _turns.EnterAsync(cancel), rights, cancel)
                : throw new GraphException(
                    GraphFault.Unavailable, $"{WaitingMax} queries are already waiting", "try again");
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    public ValueTask DisposeAsync()
    {
        Lookups.Dispose();
        return _index.DisposeAsync();
    }

    internal async Task<T> ReadAsync<T>(Func<IQuadSource, GraphView, Task<T>> read, CancellationToken cancel)
    {
        var snapshot = await SnapshotAsync();
        return await _index.UseAsync(snapshot, read, cancel);
    }

    internal async Task<Stored> ChangeAsync(
        Func<IQuadSource, Task<Changes>> change, bool reads, Atomicity atomicity, CancellationToken cancel)
    {
        if (Transactions is null && atomicity == Atomicity.Required)
            throw new GraphException(GraphFault.Unavailable, "atomic updates need the service table");
        using var alone = await _updating.EnterAsync(cancel);
        var stored = new Stored(0, 0);
        // Even a blind write syncs first: its timestamps must be later than those of all acknowledged writes.
        if (Transactions is null)
            await PrepareAsync(await _writer.SyncedViewAsync());
        else
            await Transactions.RunAsync(_writer.SyncedViewAsync, PrepareAsync, cancel);
        return stored;

        Task<WriteSet> PrepareAsync(GraphView view) => reads
            ? _index.UseAsync(view, (source, _) => EvaluateAsync(source, view), cancel)
            : EvaluateAsync(new QuadSet(), view);

        async Task<WriteSet> EvaluateAsync(IQuadSource source, GraphView view)
        {
            var changes = await change(source);
            if (changes.Inserted.Any() && IsDiskFull())
            {
                throw new GraphException(GraphFault.DiskFull, "the disk is full, except for the journal's reserve",
                    "free space on the node's disk, or delete objects or statements");
            }
            var writes = Transactions is null ? null : GraphWriter.WriteSetOf(changes, view, atomicity);
            stored = writes is null
                ? await _writer.WriteBatchesAsync(changes, view)
                : new Stored(writes.Inserted, writes.Deleted);
            return writes ?? WriteSet.Empty;
        }
    }

    Task<GraphView> SnapshotAsync()
        => Transactions?.SnapshotAsync(_writer.SyncedViewAsync) ?? _writer.SyncedViewAsync();
}
