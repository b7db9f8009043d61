using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;
using QuilActors.Query;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Storage.Graphs;

/// <summary>The execution context of one admitted request. Its time budget counts computation, not waiting for other
/// nodes or the index. A user's request sees only <see cref="UserGraphs"/>.</summary>
sealed class QueryContext : IDisposable
{
    readonly GraphDatabase _database;
    readonly IDisposable _place;
    readonly CancellationToken _cancel;
    readonly CancellationTokenSource _end;
    readonly FindRights? _rights;
    QueryBudget? _budget;
    TimeSpan _left;
    bool _computes;

    internal QueryContext(GraphDatabase database, IDisposable place, FindRights? rights, CancellationToken cancel)
        => (_database, _place, _rights, _cancel, _end, _left)
            = (database, place, rights, cancel, new(Timeout.InfiniteTimeSpan, database.Time), database.Limits.Time);

    /// <summary>Creates the context in which the request is parsed and run.</summary>
    /// <param name="time">A time limit, used if it is below the node's.</param>
    public SparqlRequest Request(string? baseIri = null, Dataset? dataset = null, TimeSpan? time = null)
    {
        _left = time < _left ? time.Value : _left;
        _budget = new QueryBudget(_database.Limits with { Time = _left }, _end.Token);
        return new SparqlRequest(_budget, new Instant(_database.Time.GetUtcNow().UtcTicks), new Random())
        { Base = baseIri, Dataset = dataset };
    }

    /// <summary>Work that needs no graph, like parsing.</summary>
    public async Task<T> ComputeAsync<T>(Func<T> work)
    {
        var started = _database.Time.GetTimestamp();
        await using var gone = _cancel.Register(_end.Cancel);
        _end.CancelAfter(_left > TimeSpan.Zero ? _left : TimeSpan.Zero);
        _computes = true;
        try
        {
            return await OwnThread.Run(work);
        }
        finally
        {
            _computes = false;
            _end.CancelAfter(Timeout.InfiniteTimeSpan);
            _left -= _database.Time.GetElapsedTime(started);
        }
    }

    /// <summary>Reads from graphs that include every write acknowledged through any node.</summary>
    /// <param name="read">May run twice. Terms load lazily and cannot be loaded after it returns.</param>
    public Task<T> ReadAsync<T>(Func<IQuadSource, T> read)
        => _database.ReadAsync((source, _) => RunAsync(read, source, reads: true), _cancel);

    /// <summary>Ends when a majority has journalled the changes.</summary>
    /// <param name="change">Runs again after a conflict with another update.</param>
    /// <param name="reads">False: it is given empty graphs, and the index is left alone.</param>
    public Task<Stored> ChangeAsync(Func<IQuadSource, Changes> change, bool reads = true)
        => ChangeAsync(change, reads, Atomicity.Default);

    internal Task<Stored> ChangeAsync(Func<IQuadSource, Changes> change, bool reads, Atomicity atomicity)
    {
        var (left, restore) = (_left, _budget?.Checkpoint());
        return _database.ChangeAsync(source =>
        {
            // Each attempt gets the same budget.
            _left = left;
            restore?.Invoke();
            return RunAsync(change, source, reads);
        }, reads, atomicity, _cancel);
    }

    public void Dispose()
    {
        _end.Dispose();
        _place.Dispose();
    }

    /// <summary>The user's current permissions on graphs; null for unrestricted access.</summary>
    internal async Task<GraphRights?> RightsAsync() => _rights is null ? null : await _rights(reads: false);

    /// <summary>Reads the graphs of all users. The caller must apply <see cref="RightsAsync"/>.</summary>
    internal Task<T> ReadUnrestrictedAsync<T>(Func<IQuadSource, GraphView, T> read)
        => _database.ReadAsync((source, view) => ComputeAsync(() => read(source, view)), _cancel);

    async Task<T> RunAsync<T>(Func<IQuadSource, T> work, IQuadSource all, bool reads)
    {
        var source = _rights is null ? all : new UserGraphs(all, await _rights(reads), CheckTime);
        return await ComputeAsync(() => work(source));
    }

    // Cleared graphs are read again while the update is stored, and the time limit must not interrupt that.
    void CheckTime()
    {
        if (_computes)
            _budget?.CheckTime();
    }
}
