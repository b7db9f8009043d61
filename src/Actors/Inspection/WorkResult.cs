using Akka.Actor;
using Akka.Event;

namespace QuilActors.Actors.Inspection;

/// <summary>The result of an actor's own task. The mailbox unwraps it, or drops it if the actor has restarted since.
/// </summary>
sealed record WorkResult(object Message, CancellationToken Stopping)
    : IWrappedMessage, IDeadLetterSuppression, INoSerializationVerificationNeeded;
