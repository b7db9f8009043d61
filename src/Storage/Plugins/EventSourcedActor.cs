using Akka.Actor;
using Akka.Event;
using Akka.Persistence;

namespace QuilActors.Storage.Plugins;

/// <summary>The base class of a node's persistent actors. Adds write fencing, replay checks and snapshots of an earlier
/// state.</summary>
abstract class EventSourcedActor : ReceivePersistentActor
{
    /// <summary>The sequence number of a snapshot taken now. An actor that snapshots an earlier state overrides this
    /// with the last event in that state.</summary>
    public new virtual long SnapshotSequenceNr => LastSequenceNr;

    /// <summary>The shard whose lease guards the writes; null for the node's own lease.</summary>
    protected virtual int? Shard => null;

    /// <summary>The epoch under which <see cref="Shard"/> is held.</summary>
    protected virtual long Epoch => 0;

    /// <summary>Whether events from a superseded writer fail recovery instead of being skipped, so that a fork is not
    /// hidden.</summary>
    protected virtual bool IsStrict => false;

    /// <summary>Whether the actor deletes obsolete events without a snapshot. If false, a stream that lacks its first
    /// events fails recovery.</summary>
    protected virtual bool BeginsAnywhere => false;

    /// <summary>Whether replay needs backpressure: events are handled slowly and may not all fit in memory.</summary>
    protected virtual bool IsPaced => false;

    /// <inheritdoc />
    public override void AroundPreStart()
    {
        Guard();
        base.AroundPreStart();
    }

    /// <inheritdoc />
    public override void AroundPostRestart(Exception reason, object message)
    {
        Guard();
        base.AroundPostRestart(reason, message);
    }

    /// <summary>Stores the events atomically, then calls the handler for each. Commands are processed meanwhile. An
    /// empty sequence does nothing.</summary>
    public new void PersistAllAsync<T>(IEnumerable<T> events, Action<T> handler)
    {
        T[] all = [.. events];
        if (all.Length > 0)
            base.PersistAllAsync(all, handler);
    }

    /// <summary>Stores a snapshot; the answer is a <see cref="SaveSnapshotSuccess"/> or
    /// <see cref="SaveSnapshotFailure"/>.</summary>
    public new void SaveSnapshot(object snapshot) => SaveSnapshot(snapshot, SnapshotSequenceNr);

    /// <summary>Stores a snapshot of the state after an earlier event.</summary>
    internal void SaveSnapshot(object snapshot, long sequenceNr) => SnapshotStore.Tell(new SaveSnapshot(
        new SnapshotMetadata(SnapshotterId, sequenceNr, Context.System.Scheduler.Now.UtcDateTime), snapshot), Self);

    /// <inheritdoc />
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not ReplayPause pause)
            return base.AroundReceive(receive, message);
        pause.Reached.TrySetResult();
        return true;
    }

    /// <inheritdoc />
    protected override void OnReplaySuccess() => Context.System.Events().Recovered?.Invoke(this);

    /// <summary>Ignores deletion acknowledgements, which would otherwise become dead letters.</summary>
    protected override void Unhandled(object message)
    {
        if (message is not (DeleteMessagesSuccess or DeleteSnapshotsSuccess))
            base.Unhandled(message);
    }

    void Guard()
        => Context.System.Events().Guard(
            PersistenceId, new WriteGuard(Shard, Epoch, IsStrict, BeginsAnywhere, IsPaced ? Self : null));
}

/// <summary>A backpressure marker during replay: the journal waits until the actor has processed it.</summary>
sealed record ReplayPause(TaskCompletionSource Reached) : IDeadLetterSuppression;

/// <summary>A persistent actor that can be snapshotted from outside at any time. It recovers from the same object in a
/// <see cref="SnapshotOffer"/>.</summary>
interface ISnapshotting
{
    /// <summary>The state after event <see cref="EventSourcedActor.SnapshotSequenceNr"/>, for a registered codec to
    /// encode. Runs inside the actor, so it must be fast, have no side effects and return an immutable value.</summary>
    /// <exception cref="NotSupportedException">There is none yet.</exception>
    object TakeSnapshot();
}
