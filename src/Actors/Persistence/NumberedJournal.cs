using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Persistence;

/// <summary>An event-sourced actor whose items are located by sequence number, so its journal must have no
/// gaps.</summary>
abstract class NumberedJournal : EventSourcedActor
{
    /// <summary>A rejected write uses up its sequence number. Only a restart can assign it to the same item
    /// again.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
        => throw new ChainStoppedException($"{PersistenceId} refused event {sequenceNr}: {cause.Message}");
}
