namespace QuilActors.Actors.Inspection;

/// <summary>A message that must not be delivered before the event it depends on is durable. Simulations check this for
/// every such message.</summary>
interface IPromise
{
    /// <summary>The event stream.</summary>
    string PersistenceId { get; }

    /// <summary>The event's number there.</summary>
    long SequenceNr { get; }
}
