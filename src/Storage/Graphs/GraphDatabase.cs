using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Access;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Sparql;

namespace QuilActors.Storage.Graphs;

/// <summary>The settings of a <see cref="GraphDatabase"/>.</summary>
/// <param name="Limits">The limits of each request.</param>
/// <param name="AtOnce">The number of concurrent requests; each may use its whole memory budget.</param>
public sealed record GraphSettings(QueryLimits Limits, int AtOnce = 4)
{
    /// <summary>The salt for hashing terms, which must be secret from users. Nodes with the same salt return unordered
    /// results in the same order.</summary>
    public byte[]? Salt { get; init; }
}

/// <summary>How many statements an update wrote, including writes that changed nothing.</summary>
public sealed record Stored(long Inserted, long Deleted);

/// <summary>Looks up the current permissions of a request's user.</summary>
/// <param name="reads">False: the request reads nothing.</param>
public delegate Task<GraphRights> FindRights(bool reads);

/// <summary>A node's RDF store: reads use the index and writes go through the shards. It holds no file, thread or timer
/// before the first request. Errors are <see cref="GraphException"/>s.</summary>
public sealed class GraphDatabase : IAsyncDisposable
{
    public const int WaitingMax = 256;

    /// <summary>The size of one write batch (a round) by <see cref="OpBody.Size"/>, about 1,500 statements. This bounds
    /// how long an update can delay uploads.</summary>
    const int RoundBytesMax = 1 << 20;

    readonly IShardAtoms _shards;
    readonly IndexManager _index;
    readonly FifoSemaphore _turns;

    /// <summary>Serializes this node's updates, so each sees all of the previous one.</summary>
    readonly FifoSemaphore _updating = new();

    /// <summary>Keeps this node's queries from seeing half of a write batch.</summary>
    readonly FifoSemaphore _writing = new();

    int _waiting;

    /// <param name="folder">For the index and for long answers. It may be deleted at any time.</param>
    /// <param name="warn">Gets a line when the index is replaced.</param>
    public GraphDatabase(
        string folder, IShardAtoms shards, GraphSettings settings, TimeProvider time, Action<string> warn)
    {
        (Folder, Limits, Time) = (Path.GetFullPath(folder), settings.Limits, time);
        (_shards, _turns) = (shards, new FifoSemaphore(settings.AtOnce));
        Shares = new UserShares(Math.Max(1, settings.AtOnce / 2));
        _index = new IndexManager(Folder, ViewAsync, time, warn, settings.Salt);
    }

    public string Folder { get; }

    /// <summary>For a <see cref="ServiceSource"/>; null where there are none.</summary>
    public ReadServices? Services { get; init; }

    public QueryLimits Limits { get; }

    /// <summary>Limits each user to half of the request slots. Enter it before the database.</summary>
    public UserShares Shares { get; }

    internal TimeProvider Time { get; }

    /// <summary>Waits until a request may run.</summary>
    /// <param name="cancel">Cancelled when the caller abandons the request.</param>
    public Task<GraphTurn> EnterAsync(CancellationToken cancel) => EnterAsync(null, cancel);

    /// <param name="rights">Null for unrestricted access.</param>
    public async Task<GraphTurn> EnterAsync(FindRights? rights, CancellationToken cancel)
    {
        try
        {
            return Interlocked.Increment(ref _waiting) <= WaitingMax
                ? new GraphTurn(this, await _turns.EnterAsync(cancel), rights, cancel)
                : throw new GraphException(
                    GraphFault.Unavailable, $"{WaitingMax} queries are already waiting", "try again");
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    public ValueTask DisposeAsync() => _index.DisposeAsync();

    internal async Task<T> ReadAsync<T>(Func<IQuadSource, Task<T>> read, CancellationToken cancel)
    {
        await _shards.SyncAsync();
        return await _index.UseAsync((source, _) => read(source), cancel);
    }

    internal async Task<Stored> ChangeAsync(
        Func<IQuadSource, Task<Changes>> change, bool reads, CancellationToken cancel)
    {
        using var alone = await _updating.EnterAsync(cancel);
        // Even a blind write syncs first: its timestamps must be later than those of all acknowledged writes.
        await _shards.SyncAsync();
        return await (reads ? _index.UseAsync(RunAsync, cancel) : RunAsync(new QuadSet(), await ViewAsync()));

        async Task<Stored> RunAsync(IQuadSource source, GraphView view) => await StoreAsync(await change(source), view);
    }

    async Task<GraphView> ViewAsync()
    {
        using (await _writing.EnterAsync(CancellationToken.None))
            return await _shards.ViewAsync();
    }

    // Shards commit independently. Inserts are stored before any delete is sent, so an interrupted update leaves two
    // values rather than none. A client disconnect does not cancel it.
    async Task<Stored> StoreAsync(Changes changes, GraphView view)
    {
        var (inserts, deletes) = (new List<OpBody>(), new List<OpBody>());
        var bytes = 0L;
        try
        {
            var stored = new Stored(await GatherAsync(changes.Inserted.Select(view.Insert), inserts),
                await GatherAsync(changes.Deleted.Select(view.Delete), deletes));
            await WriteRoundAsync();
            return stored;
        }
        catch (Exception fault) when (fault is GraphException || GraphIndex.IsDamage(fault))
        {
            // Do not rethrow as index damage, which would run the update again.
            throw new GraphException((fault as GraphException)?.Fault ?? GraphFault.Unavailable,
                $"the update was interrupted: {fault.Message}",
                "all or part of it may be stored; check, or send it again when `quil status` shows the other nodes");
        }

        async Task<long> GatherAsync(IEnumerable<OpBody[]> statements, List<OpBody> round)
        {
            var count = 0L;
            foreach (var ops in statements.Where(static ops => ops.Length > 0))
            {
                count++;
                round.AddRange(ops);
                if ((bytes += ops.Sum(static op => op.Size)) >= RoundBytesMax)
                    await WriteRoundAsync();
            }
            return count;
        }

        async Task WriteRoundAsync()
        {
            using var unseen = await _writing.EnterAsync(CancellationToken.None);
            await _shards.WriteAsync(inserts);
            await _shards.WriteAsync(deletes);
            inserts.Clear();
            deletes.Clear();
            bytes = 0;
        }
    }
}
