using Akka.Actor;

namespace QuilActors.Actors.Inspection;

/// <summary>Sees every user message just before its actor does. Called in the actor's turn: must be short.</summary>
interface IMessageObserver
{
    /// <summary>The actor is about to handle the message.</summary>
    /// <param name="receiver">The receiving actor.</param>
    /// <param name="number">The actor's creation index in its system, from 1.</param>
    /// <param name="message">The message.</param>
    /// <param name="sender">The sender, or null.</param>
    void OnMessage(IActorRef receiver, long number, object message, IActorRef? sender);

    /// <summary>Called for each ask; the task completes with the reply or fails.</summary>
    void OnAsk(IActorRef receiver, object question, Task answer)
    {
    }

    /// <summary>Whether to call <see cref="OnTold"/> for this actor; checked once, at its creation.</summary>
    bool Follows(long number) => false;

    /// <summary>A message was put into the mailbox of an actor that is followed.</summary>
    void OnTold(IActorRef receiver, object message, IActorRef? sender)
    {
    }

    /// <summary>A message that <see cref="OnTold"/> reported has left the mailbox. Not called again when the message
    /// comes back from a stash.</summary>
    internal void OnDequeued(IActorRef receiver, object message, IActorRef? sender)
    {
    }
}
