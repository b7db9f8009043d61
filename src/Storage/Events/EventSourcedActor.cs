using Akka.Actor;
using Akka.Event;
using Akka.Persistence;

namespace QuilActors.Storage.Events;

/// <summary>A persistent actor of a node: with a word on its writes and on what its snapshots are of.</summary>
public abstract class EventSourcedActor : ReceivePersistentActor
{
    /// <summary>The number a snapshot taken now has. An actor whose snapshots are of an earlier state says here behind
    /// which event it was.</summary>
    public new virtual long SnapshotSequenceNr => LastSequenceNr;

    /// <summary>The shard whose lease guards the writes; null for the node's own lease.</summary>
    protected virtual int? Shard => null;

    /// <summary>The epoch under which <see cref="Shard"/> is held.</summary>
    protected virtual long Epoch => 0;

    /// <summary>Events of a writer that was replaced fail the recovery instead of being left out: evidence of a fork
    /// must not vanish.</summary>
    protected virtual bool IsStrict => false;

    /// <summary>An actor that deletes all events of what is over, without a snapshot: those that are left tell all.
    /// For others a stream that lacks its first events is a fault.</summary>
    protected virtual bool BeginsAnywhere => false;

    /// <summary>Its events take longer to handle than to read, and may be more than fit into memory.</summary>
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

    /// <summary>Stores all events or none, then calls the handler for each; commands go on meanwhile. No events are
    /// none to store.</summary>
    public new void PersistAllAsync<T>(IEnumerable<T> events, Action<T> handler)
    {
        T[] all = [.. events];
        if (all.Length > 0)
            base.PersistAllAsync(all, handler);
    }

    /// <summary>Stores a snapshot; the answer is a <see cref="SaveSnapshotSuccess"/> or
    /// <see cref="SaveSnapshotFailure"/>.</summary>
    public new void SaveSnapshot(object snapshot) => SnapshotStore.Tell(new SaveSnapshot(
        new SnapshotMetadata(SnapshotterId, SnapshotSequenceNr, Context.System.Scheduler.Now.UtcDateTime), snapshot),
        Self);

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

    /// <summary>A deletion that nobody waits for is no dead letter.</summary>
    protected override void Unhandled(object message)
    {
        if (message is not (DeleteMessagesSuccess or DeleteSnapshotsSuccess))
            base.Unhandled(message);
    }

    void Guard()
        => Context.System.Events().Guard(
            PersistenceId, new WriteGuard(Shard, Epoch, IsStrict, BeginsAnywhere, IsPaced ? Self : null));
}

/// <summary>Behind some events of a recovery: the journal waits until the actor has come to it.</summary>
sealed record ReplayPause(TaskCompletionSource Reached) : IDeadLetterSuppression;

/// <summary>A persistent actor whose state can be stored from outside at any time. It takes the same object back by a
/// <see cref="SnapshotOffer"/>.</summary>
public interface ISnapshotting
{
    /// <summary>The state behind event <see cref="EventSourcedActor.SnapshotSequenceNr"/>; a registered codec writes
    /// it. Runs in the actor's own turn: quick, without effects, and nothing in it changes later.</summary>
    /// <exception cref="NotSupportedException">There is none yet.</exception>
    object TakeSnapshot();
}
