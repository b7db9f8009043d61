using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Sparql;
using QuilActors.Storage.Sparql.Patterns;

namespace QuilActors.Storage.Graphs;

/// <summary>One request while it may run. Its time counts while it computes, not while it waits for other nodes or for
/// the index. A user's request is given no other graphs than <see cref="UserGraphs"/>.</summary>
public sealed class GraphTurn : IDisposable
{
    readonly GraphDatabase _database;
    readonly IDisposable _place;
    readonly CancellationToken _cancel;
    readonly CancellationTokenSource _end;
    readonly FindRights? _rights;
    QueryBudget? _budget;
    TimeSpan _left;
    bool _computes;

    internal GraphTurn(GraphDatabase database, IDisposable place, FindRights? rights, CancellationToken cancel)
        => (_database, _place, _rights, _cancel, _end, _left)
            = (database, place, rights, cancel, new(Timeout.InfiniteTimeSpan, database.Time), database.Limits.Time);

    /// <summary>What its text is read and run with.</summary>
    /// <param name="time">Counts where it is less than the node allows.</param>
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

    /// <summary>On graphs that have all that was acknowledged, through any node.</summary>
    /// <param name="read">May be run twice. Terms that it did not look at cannot be read afterwards.</param>
    public Task<T> ReadAsync<T>(Func<IQuadSource, T> read)
        => _database.ReadAsync(source => RunAsync(read, source, reads: true), _cancel);

    /// <summary>Ends when a majority has journalled the changes.</summary>
    /// <param name="change">May be run twice.</param>
    /// <param name="reads">False: it is given empty graphs, and the index is left alone.</param>
    public Task<Stored> ChangeAsync(Func<IQuadSource, Changes> change, bool reads = true)
        => _database.ChangeAsync(source => RunAsync(change, source, reads), reads, _cancel);

    public void Dispose()
    {
        _end.Dispose();
        _place.Dispose();
    }

    async Task<T> RunAsync<T>(Func<IQuadSource, T> work, IQuadSource all, bool reads)
    {
        var source = _rights is null ? all : new UserGraphs(all, await _rights(reads), CheckTime);
        return await ComputeAsync(() => work(source));
    }

    // What is cleared is read while it is stored, and no budget ends that.
    void CheckTime()
    {
        if (_computes)
            _budget?.CheckTime();
    }
}
