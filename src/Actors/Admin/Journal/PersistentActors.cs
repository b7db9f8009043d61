using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>The running persistent actors of a system, by the names of their event streams.</summary>
sealed class PersistentActors
{
    static readonly TimeSpan ReplayMax = TimeSpan.FromMinutes(1);

    readonly ActorSystem _system;

    PersistentActors(ActorSystem system) => _system = system;

    /// <summary>Returns the persistent actors of the system.</summary>
    public static PersistentActors Of(ActorSystem system) => new(system);

    /// <summary>Their paths by persistence id.</summary>
    public IReadOnlyDictionary<string, string> Paths()
    {
        var paths = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (id, queue) in All())
            paths[id] = queue.Path;
        return paths;
    }

    /// <summary>The number of actors that are still recovering.</summary>
    public int Recovering => All().Count(static actor
        => CellAccess.ActorOf(actor.Queue.Cell!) is Eventsourced { IsRecovering: true });

    /// <summary>Rebuilds the state of <paramref name="persistenceId"/> after event <paramref name="at"/>; null if no
    /// running actor has this id. A copy of the actor recovers in a separate system whose journal stops there and never
    /// signals completion, so no side effects start.</summary>
    /// <exception cref="JournalFailedException">An event cannot be applied.</exception>
    public async Task<ReplayedStateView?> Replay(string persistenceId, long at)
    {
        if (Find(persistenceId) is not { Cell: { } cell })
            return null;
        var stores = _system.Events();
        var journal = new JournalUpTo(stores.Journal!, persistenceId, at);
        var system = NodeSystem.Create(_system.Name, new EventStoresSetup(
            journal, stores.Snapshots is { } snapshots ? new SnapshotsUpTo(snapshots, at) : null, stores));
        try
        {
            system.ActorOf(cell.Props.WithDispatcher("akka.actor.default-dispatcher"), "replayed");
            await journal.End.WaitAsync(ReplayMax);
            var queue = InspectedActors.Of(system).Find("/user/replayed")!;
            return (ReplayedStateView?)await Inspector.AskAsync(queue, queue =>
            {
                var actor = (Eventsourced)CellAccess.ActorOf(queue.Cell!)!;
                return new ReplayedStateView(persistenceId, actor.LastSequenceNr, journal.First - 1, journal.Events,
                    actor.GetType().Name, actor is IInspectable, Inspector.StateOf(actor));
            }, ReplayMax);
        }
        finally
        {
            Background.OfNode(_system).Run(system.Terminate);
        }
    }

    /// <summary>The state of the actor of <paramref name="persistenceId"/> as a snapshot that is not stored yet; null
    /// if no running actor has this id.</summary>
    /// <exception cref="NotSupportedException">The actor does not implement <see cref="ISnapshotting"/>, or is still
    /// recovering.</exception>
    /// <exception cref="ActorBusyException">It did not answer in time.</exception>
    public async Task<SnapshotRow?> TakeSnapshot(string persistenceId, TimeSpan timeout)
        => Find(persistenceId) is { } queue
            ? (SnapshotRow?)await Inspector.AskAsync(queue, SnapshotOf, timeout)
            : null;

    SnapshotRow SnapshotOf(InspectedQueue queue)
    {
        if (CellAccess.ActorOf(queue.Cell!) is not EventSourcedActor { IsRecoveryFinished: true } actor)
            throw new NotSupportedException($"{queue.Cell!.Props.Type.Name} is still recovering");
        var state = (actor as ISnapshotting)?.TakeSnapshot()
            ?? throw new NotSupportedException($"{actor.GetType().Name} takes no snapshots: it replays all its events");
        var codec = _system.Events().CodecFor(state);
        return new SnapshotRow(actor.PersistenceId, actor.SnapshotSequenceNr, _system.Scheduler.Now.UtcTicks,
            codec.Encode(state), codec.Identifier, codec.Manifest);
    }

    InspectedQueue? Find(string id) => All().FirstOrDefault(actor => actor.Id == id).Queue;

    IEnumerable<(string Id, InspectedQueue Queue)> All()
    {
        foreach (var queue in InspectedActors.Of(_system).Queues)
        {
            if (queue.Cell is { } cell && CellAccess.ActorOf(cell) is Eventsourced actor)
                yield return (actor.PersistenceId, queue);
        }
    }

    sealed class JournalUpTo(IJournal inner, string replayedId, long at) : IJournal
    {
        readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task End => _end.Task;

        public long First { get; private set; }

        public long Events { get; private set; }

        public ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
            => throw new NotSupportedException("a replayed actor writes nothing");

        /// <summary>The limit does not apply to the pages of a snapshot: single events, or another stream.</summary>
        public IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
            => id == replayedId && from != to ? ReplayOwn(id, from, to, max) : inner.Replay(id, from, to, max);

        async IAsyncEnumerable<JournalRow> ReplayOwn(string id, long from, long to, long max)
        {
            First = from;
            await foreach (var row in inner.Replay(id, from, Math.Min(to, at), max))
            {
                Events++;
                yield return row;
            }
        }

        /// <summary>Called after the last event. It never completes, so neither does the recovery.</summary>
        public async ValueTask<long> Highest(string id)
        {
            _end.TrySetResult();
            return await new TaskCompletionSource<long>().Task;
        }

        public ValueTask DeleteTo(string id, long n)
            => throw new NotSupportedException("a replayed actor deletes nothing");
    }

    sealed class SnapshotsUpTo(ISnapshots inner, long at) : ISnapshots
    {
        public ValueTask Save(SnapshotRow row) => ValueTask.CompletedTask;

        public ValueTask<SnapshotRow?> Load(string id, SnapshotSelectionCriteria criteria)
            => inner.Load(id, new SnapshotSelectionCriteria(Math.Min(at, criteria.MaxSequenceNr),
                criteria.MaxTimeStamp, criteria.MinSequenceNr, criteria.MinTimestamp));

        public ValueTask Delete(string id, SnapshotSelectionCriteria criteria) => ValueTask.CompletedTask;
    }
}
