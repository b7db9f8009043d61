using System.Runtime.CompilerServices;
using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Graphs;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Graphs;

/// <summary>Snapshots and transactions over the shards and the <see cref="GraphLog"/>. A view of the shards has all
/// transactions that were applied before its quorum read, and none that is missing from a later read of the log.
/// Overlaying those in between gives an exact state, so readers take no lock. Thread-safe.</summary>
sealed class GraphTransactions(
    ActorSystem system, RegionAtoms shards, IActorRef services, Func<int, byte[]> randomBytes) : IGraphTransactions
{
    const int AttemptsMax = 6, OwnerBytes = 16;

    readonly GraphLogClient _log = new(system, services);
    readonly AtomKey _marker = GraphLog.Marker(shards.App).Key;

    /// <summary>A weak set of the shard states that are known to have no write of a transaction.</summary>
    readonly ConditionalWeakTable<AtomMap, object?> _beforeLog = [];

    volatile CachedOverlay? _cached;
    int _isRecovering;

    public async Task<GraphView> SnapshotAsync(Func<Task<GraphView>> synced)
    {
        var applied = _log.Applied;
        var view = await synced();
        if (await PrecedesLogAsync(view, synced))
            return view;
        var head = await _log.HeadAsync();
        if (head.Version != applied)
            return await OverlaidAsync(synced, head);
        _cached = null;
        return view;
    }

    public async Task RunAsync(Func<Task<GraphView>> synced, PrepareWrites prepare, CancellationToken cancel)
    {
        using var commit = NewCommit();
        var work = TimeSpan.Zero;
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            cancel.ThrowIfCancellationRequested();
            if (attempt > 0)
                await commit.AcquireAsync(work);
            var (started, applied) = (Clock.Steady(system), _log.Applied);
            var view = await synced();
            var head = await _log.HeadAsync();
            if (head.Version == applied && (attempt > 0 || head.Lease is null))
            {
                var writes = await prepare(view);
                if (writes.Parts.Count == 0 || await commit.TryCommitAsync(applied, writes.Parts))
                    return;
            }
            work = Clock.Steady(system) - started;
        }
        throw GraphLogClient.Unavailable($"the update conflicted with others {AttemptsMax} times");
    }

    GraphCommit NewCommit() => new(_log, shards, Convert.ToHexStringLower(randomBytes(OwnerBytes)));

    // A write of the first transaction can arrive before the marker, but a later quorum read finds the marker.
    async Task<bool> PrecedesLogAsync(GraphView view, Func<Task<GraphView>> synced)
    {
        if (view.Shards.All(atoms => _beforeLog.TryGetValue(atoms, out _)))
            return true;
        if (view.Has(_marker) || (await synced()).Has(_marker))
            return false;
        foreach (var atoms in view.Shards)
            _beforeLog.AddOrUpdate(atoms, null);
        return true;
    }

    // The overlay starts at a head that this request has read. An older one could hide the writes of a later load.
    async Task<GraphView> OverlaidAsync(Func<Task<GraphView>> synced, GraphHead head)
    {
        if (head is { IsPending: true, Lease: null } && Interlocked.Exchange(ref _isRecovering, 1) == 0)
            Background.OfNode(system).Run(RecoverAsync);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var view = await synced();
            if (!head.IsPending && (await _log.HeadAsync()).Version == head.Applied)
                return view;
            var rows = await _log.RowsAsync();
            if (OverlayOf(rows, head.Applied) is { } overlay)
                return view.With(overlay);
            head = GraphLog.Head(rows);
        }
        throw GraphLogClient.Unavailable("this node cannot keep up with the updates through other nodes");
    }

    WriteOverlay? OverlayOf(Rows rows, long applied)
    {
        if (GraphLog.Since(rows, applied) is not { } parts)
            return null;
        var (cached, versions) = (_cached, (applied, GraphLog.Head(rows).Version));
        if (cached is null || cached.Versions != versions)
            _cached = cached = new CachedOverlay(versions, new Lazy<WriteOverlay>(() => new WriteOverlay(parts)));
        return cached.Overlay.Value;
    }

    /// <summary>Applies the transaction of a writer that died, without waiting for the next update.</summary>
    async Task RecoverAsync()
    {
        try
        {
            using var commit = NewCommit();
            await commit.AcquireAsync(TimeSpan.Zero);
        }
        catch (GraphException)
        {
            // The next request tries again.
        }
        finally
        {
            Volatile.Write(ref _isRecovering, 0);
        }
    }

    sealed record CachedOverlay((long, long) Versions, Lazy<WriteOverlay> Overlay);
}
