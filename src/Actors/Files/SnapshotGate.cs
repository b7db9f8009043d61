using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Shards;

namespace QuilActors.Actors.Files;

/// <summary>Indexing a large snapshot takes the files manager minutes. Its pages and all later messages then leave
/// the mailbox and return one at a time, in order, so that reads can overtake them and go to another member.</summary>
sealed class SnapshotGate(IActorRef manager)
{
    readonly Queue<(object Message, IActorRef Sender)> _held = new();

    public bool IsHolding => _held.Count > 0;

    /// <returns>What the manager is to handle now, if anything.</returns>
    public object? Pass(object message, IActorRef sender)
    {
        // A restart leaves the turn of the previous gate in the mailbox.
        if (message is Turn turn)
            return turn.Gate == this ? Release() : null;
        if (!IsHolding && message is not AtomsChanged { IsOfLargeSnapshot: true })
            return message;
        _held.Enqueue((message, sender));
        if (_held.Count == 1)
            manager.Tell(new Turn(this), sender);
        return null;
    }

    object Release()
    {
        var (message, _) = _held.Dequeue();
        if (_held.TryPeek(out var next))
            manager.Tell(new Turn(this), next.Sender);
        return message;
    }

    sealed record Turn(SnapshotGate Gate) : IDeadLetterSuppression;
}
