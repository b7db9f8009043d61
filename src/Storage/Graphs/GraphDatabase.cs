using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Access;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Sparql;

namespace QuilActors.Storage.Graphs;

/// <param name="Limits">Of each request.</param>
/// <param name="AtOnce">Requests that run; each may take its whole budget of memory.</param>
public sealed record GraphSettings(QueryLimits Limits, int AtOnce = 4)
{
    /// <summary>Of the numbers of terms; no user may know it. Nodes with the same give unordered rows in one order.
    /// </summary>
    public byte[]? Salt { get; init; }
}

/// <summary>How many statements an update wrote, whether or not they were so before.</summary>
public sealed record Stored(long Inserted, long Deleted);

/// <summary>What the user of a request may do now.</summary>
/// <param name="reads">False: the request reads nothing.</param>
public delegate Task<GraphRights> FindRights(bool reads);

/// <summary>The graphs of a node: read from the index, written through the shards. Until it is asked it holds no file,
/// thread or timer. Each refusal is a <see cref="GraphException"/>.</summary>
public sealed class GraphDatabase : IAsyncDisposable
{
    public const int WaitingMax = 256;

    /// <summary>Of the ops that go to the shards at once, by <see cref="OpBody.Size"/>: some 1,500 statements. Uploads
    /// wait behind no more than that.</summary>
    const int RoundBytesMax = 1 << 20;

    readonly IShardAtoms _shards;
    readonly IndexKeeper _index;
    readonly Gate _turns;

    /// <summary>Each update of this node sees all of the one before.</summary>
    readonly Gate _updating = new();

    /// <summary>No query of this node sees half a round.</summary>
    readonly Gate _writing = new();

    int _waiting;

    /// <param name="folder">For the index and for long answers. It may be deleted at any time.</param>
    /// <param name="warn">Gets a line when the index is replaced.</param>
    public GraphDatabase(
        string folder, IShardAtoms shards, GraphSettings settings, TimeProvider time, Action<string> warn)
    {
        (Folder, Limits, Time) = (Path.GetFullPath(folder), settings.Limits, time);
        (_shards, _turns) = (shards, new Gate(settings.AtOnce));
        Shares = new UserShares(Math.Max(1, settings.AtOnce / 2));
        _index = new IndexKeeper(Folder, ViewAsync, time, warn, settings.Salt);
    }

    public string Folder { get; }

    /// <summary>For a <see cref="ServiceSource"/>; null where there are none.</summary>
    public ReadServices? Services { get; init; }

    public QueryLimits Limits { get; }

    /// <summary>Half of the places for each user; to be entered first.</summary>
    public UserShares Shares { get; }

    internal TimeProvider Time { get; }

    /// <summary>Waits until a request may run.</summary>
    /// <param name="cancel">Nobody waits for its answer any more.</param>
    public Task<GraphTurn> EnterAsync(CancellationToken cancel) => EnterAsync(null, cancel);

    /// <param name="rights">Null for who may do all.</param>
    public async Task<GraphTurn> EnterAsync(FindRights? rights, CancellationToken cancel)
    {
        try
        {
            return Interlocked.Increment(ref _waiting) <= WaitingMax
                ? new GraphTurn(this, await _turns.EnterAsync(cancel), rights, cancel)
                : throw new GraphException(GraphFault.Unavailable, $"{WaitingMax} queries wait already", "try again");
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
        // Also for one that reads nothing: its stamps must be later than those of all that was acknowledged.
        await _shards.SyncAsync();
        return await (reads ? _index.UseAsync(RunAsync, cancel) : RunAsync(new QuadSet(), await ViewAsync()));

        async Task<Stored> RunAsync(IQuadSource source, GraphView view) => await StoreAsync(await change(source), view);
    }

    async Task<GraphView> ViewAsync()
    {
        using (await _writing.EnterAsync(CancellationToken.None))
            return await _shards.ViewAsync();
    }

    // Shards commit each for itself. All inserts are stored before the first delete is sent, so that an update that
    // breaks off leaves a value twice rather than not at all. A client that leaves does not end it.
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
            // Not as damage, which would have the update run once more.
            throw new GraphException((fault as GraphException)?.Fault ?? GraphFault.Unavailable,
                $"the update broke off: {fault.Message}",
                "all of it or a part may be stored; look, or send it again when `quil status` shows the other nodes");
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
