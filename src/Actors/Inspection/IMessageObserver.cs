using Akka.Actor;

namespace QuilActors.Actors.Inspection;

/// <summary>Sees every user message just before its actor does. Called in the actor's turn: must be short.</summary>
public interface IMessageObserver
{
    /// <summary>The actor is about to handle the message.</summary>
    /// <param name="receiver">Whose turn it is.</param>
    /// <param name="number">Which actor of its system, from 1 on.</param>
    /// <param name="message">What it was told.</param>
    /// <param name="sender">Who told it; null for nobody.</param>
    void OnMessage(IActorRef receiver, long number, object message, IActorRef? sender);

    /// <summary>Somebody asks an actor something; the task ends with the answer or without one.</summary>
    void OnAsk(IActorRef receiver, object question, Task answer)
    {
    }

    /// <summary>Whether <see cref="OnTold"/> is wanted of that actor; asked once, when it is made.</summary>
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
