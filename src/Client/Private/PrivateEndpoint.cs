using System.Runtime.ExceptionServices;
using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Spaces.Graphs;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client.Private;

/// <summary>Runs SPARQL on the device's copy of a private graph. A query sends no request. An update appends the
/// statements that it changed and never its text, whose effect would differ between devices.</summary>
/// <param name="failure">Why the copy is no longer kept current, if it is not.</param>
sealed class PrivateEndpoint(GraphLog log, Func<Exception?> failure) : ISparqlEndpoint
{
    public GraphLimits Limits { get; set; } = GraphLimits.Default;

    public async Task<List<Term?[]>> SelectAsync(string query, CancellationToken cancel)
    {
        if (failure() is { } fault)
            ExceptionDispatchInfo.Throw(fault);
        return await log.ReadAsync((quads, request) => new ParsedQuery(query, request).Select(quads).ToList(), cancel);
    }

    public Task<(long Inserted, long Deleted)> UpdateAsync(string update, CancellationToken cancel)
        => UpdateAsync(update, null, cancel);

    public Task<(long Inserted, long Deleted)> UpdateAtomicallyAsync(string update, CancellationToken cancel)
        => UpdateAsync(update, null, cancel);

    public async Task<(long Inserted, long Deleted)> UpdateAsync(
        string update, string? baseIri, CancellationToken cancel)
    {
        (long, long) counts = default;
        await log.ChangeAsync((quads, request) =>
        {
            var changes = new Update(update, request).Run(quads, Statements.RequireUsersValid);
            var change = GraphChange.Of(quads, changes.Deleted, changes.Inserted, Limits);
            counts = (changes.Inserted.Count(), change.Deleted.Count);
            return change;
        }, baseIri, cancel);
        return counts;
    }

    /// <summary>Inserts storable statements in one update, without the budgets of a query.</summary>
    /// <param name="replaced">The subjects whose earlier statements are deleted, each with its graph.</param>
    public Task LoadAsync(QuadSet loaded, IEnumerable<(Term Subject, Term Graph)> replaced, CancellationToken cancel)
        => log.ChangeAsync((quads, _) =>
        {
            var changes = new Changes(quads, new QueryBudget(new QueryLimits { MemoryBytes = long.MaxValue }, cancel));
            foreach (var (subject, graph) in replaced)
                changes.Forget(subject, graph);
            var deleted = changes.Deleted.Where(quad => !loaded.Contains(quad));
            return GraphChange.Of(quads, deleted, loaded.Quads, Limits);
        }, null, cancel);

    /// <summary>Does nothing: the graph lasts as long as its <see cref="PrivateClient"/>.</summary>
    public void Dispose()
    {
    }
}
