using System.Diagnostics.CodeAnalysis;
using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client.Private;

/// <summary>A graph that only its members can read. The device holds it in memory, and follows the others' updates in
/// the background. Thread-safe.</summary>
[Experimental(Experiments.Diagnostic)]
[SuppressMessage("Design", "CA1001", Justification = "The client closes its spaces when it is disposed.")]
public sealed class PrivateGraph : PrivateSpace
{
    readonly Graph _graph;
    readonly Lock _following = new();
    GraphFollower? _follower;

    internal PrivateGraph(PrivateClient client, Space space) : base(client, space)
    {
        Log = new GraphLog(space);
        Endpoint = new PrivateEndpoint(Log, () => _follower?.Failure);
        _graph = new Graph(Endpoint);
    }

    /// <summary>The default graph. A query sends no request, and sees this object's updates and all others that were
    /// complete when <see cref="SyncAsync"/> was last called. Updates are serializable. Failures of the space are
    /// thrown as <see cref="PrivateException"/>.</summary>
    public Graph Graph
    {
        get
        {
            // One that was joined, or opened as any space, follows only if its statements are wanted.
            Follow();
            return _graph;
        }
    }

    /// <summary>The budgets of each query and update.</summary>
    public QueryLimits Limits { get => Log.Limits; set => Log.Limits = value; }

    /// <summary>A command turns this off, since it synchronizes only once.</summary>
    internal bool Follows { get; set; } = true;

    internal GraphLog Log { get; }

    internal PrivateEndpoint Endpoint { get; }

    /// <summary>Applies all updates that any device had completed when this call began.</summary>
    public override async Task SyncAsync(CancellationToken cancel = default)
    {
        await base.SyncAsync(cancel);
        await Log.CatchUpAsync(cancel);
        if (_follower?.Failure is null)
            return;
        await StopFollowingAsync();
        Follow();
    }

    /// <summary>Writes the device's copy as N-Quads, without synchronizing.</summary>
    public override Task ExportAsync(TextWriter output, CancellationToken cancel = default)
        => Log.UseAsync(async quads =>
        {
            foreach (var lines in QuadLineWriter.Chunks(quads))
                await output.WriteAsync(Encoding.UTF8.GetString(lines.Span).AsMemory(), cancel);
        }, cancel);

    internal void RemoveTimeLimit() => Limits = Limits with { Time = Timeout.InfiniteTimeSpan };

    /// <summary>Starts to follow the log, unless it already does or <see cref="Follows"/> is false.</summary>
    internal void Follow()
    {
        lock (_following)
        {
            if (Follows)
                _follower ??= new GraphFollower(Space, Log);
        }
    }

    internal override Task CopyToAsync(PrivateSpace target, CancellationToken cancel)
        => Log.UseAsync(quads => ((PrivateGraph)target).Endpoint.LoadAsync(quads, [], cancel), cancel);

    internal override async ValueTask CloseAsync()
    {
        Follows = false;
        await StopFollowingAsync();
        Log.Dispose();
    }

    async Task StopFollowingAsync()
    {
        GraphFollower? follower;
        lock (_following)
            (follower, _follower) = (_follower, null);
        if (follower is not null)
            await follower.DisposeAsync();
    }
}
