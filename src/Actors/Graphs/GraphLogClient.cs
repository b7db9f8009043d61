using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Graphs;

namespace QuilActors.Actors.Graphs;

/// <summary>Calls the <see cref="GraphLogService"/>. Errors are <see cref="GraphException"/>s. Thread-safe.</summary>
/// <param name="system">For its clocks.</param>
/// <param name="services">/user/os, or its child for the services.</param>
sealed class GraphLogClient(ActorSystem system, IActorRef services)
{
    readonly TableClient _table = new(services);
    long _applied;

    /// <summary>A version that the log has reported as applied, so every later quorum read includes it.</summary>
    public long Applied => Volatile.Read(ref _applied);

    public static GraphException Unavailable(string reason)
        => new(GraphFault.Unavailable, reason, "nothing was changed; try again, or see `quil status`");

    public async Task<GraphHead> HeadAsync() => (await CallAsync(GraphLogService.Read, new GraphLogRequest("", 0)))!;

    /// <returns>Null after a conflict, which changes nothing.</returns>
    public async Task<GraphHead?> CallAsync(string action, GraphLogRequest request)
    {
        var (outcome, answer) = await AskAsync(action, request);
        if (answer.Code == GraphLogService.Conflict)
            return null;
        if (answer.IsRefusal)
        {
            throw action != GraphLogService.Commit || outcome == TableOutcome.Refused
                ? Unavailable($"the transaction log failed: {answer.Message}")
                : new GraphException(GraphFault.Unavailable, $"the update was interrupted: {answer.Message}",
                    "either all or none of it is stored; check before you send it again");
        }
        var head = GraphLogJson.Default.Decode<GraphHead>(answer);
        Volatile.Write(ref _applied, head.Applied);
        return head;
    }

    /// <summary>Does not wait, since the lease also expires.</summary>
    public void Release(string owner)
        => Background.OfNode(system).Run(() => AskAsync(GraphLogService.Release, new GraphLogRequest(owner, 0)));

    /// <summary>A linearizable read of the local replica, which an earlier call must have started.</summary>
    public async Task<Rows> RowsAsync()
    {
        var seen = await _table.ReadAsync();
        return seen.View?.Rows ?? throw Unavailable(seen.Fault ?? "the service table is restarting");
    }

    Task<TableResult> AskAsync(string action, GraphLogRequest request)
    {
        var now = new HybridClock().Peek(Clock.Now(system));
        return _table.CallAsync(GraphLogService.CallOf(action, request with { Hlc = Math.Max(request.Hlc, now) }));
    }
}
