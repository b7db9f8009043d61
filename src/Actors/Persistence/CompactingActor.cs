using Akka.Persistence;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Persistence;

/// <summary>An event-sourced actor with log compaction. It keeps two snapshots, in case one is unreadable, and the
/// events after the older one. Earlier events are deleted in small batches, one per new event, so that neither the
/// actor nor the journal stalls.</summary>
abstract class CompactingActor : NumberedJournal
{
    /// <summary>Events deleted per new event, so that even a backlog of years is eventually cleared.</summary>
    const int StepEvents = 1_024;

    long _releasedUpTo;

    /// <summary>Number of the first event that the journal still has; null until it is needed.</summary>
    long? _first;

    protected CompactingActor()
    {
        Command<SaveSnapshotSuccess>(OnSaved);
        Command<FirstEvent>(first => _first = first.Number);
    }

    /// <summary>Number of the last event in the newest snapshot; 0 for none.</summary>
    protected long NewestSnapshot { get; private set; }

    /// <summary>The same for the previous snapshot; 0 until another is stored. Recovery never needs the events up to
    /// it.</summary>
    protected long OlderSnapshot { get; private set; }

    /// <summary>The actor begins with this snapshot.</summary>
    protected void OnOffer(SnapshotOffer offer) => NewestSnapshot = offer.Metadata.SequenceNr;

    protected virtual void OnSaved(SaveSnapshotSuccess saved)
    {
        if (saved.Metadata.SequenceNr <= NewestSnapshot)
            return;
        DeleteSnapshots(new SnapshotSelectionCriteria(NewestSnapshot - 1));
        (OlderSnapshot, NewestSnapshot) = (NewestSnapshot, saved.Metadata.SequenceNr);
    }

    /// <summary>Allows the events up to this one to be deleted once recovery no longer needs them.</summary>
    /// <param name="number">By default, all events.</param>
    protected void Release(long number = long.MaxValue) => _releasedUpTo = Math.Max(_releasedUpTo, number);

    /// <summary>To be called with each new event.</summary>
    protected void Trim()
    {
        var end = Math.Min(_releasedUpTo, OlderSnapshot);
        if (end <= 0 || _first > end)
            return;
        if (_first is null)
        {
            _first = long.MaxValue;
            Background.Pipe(() => JournalRows.FirstAsync(Context.System.Events(), PersistenceId), Self,
                success: first => new FirstEvent(first?.SequenceNumber ?? long.MaxValue),
                failure: _ => new FirstEvent(null));
            return;
        }
        end = Math.Min(end, _first.Value + StepEvents - 1);
        DeleteMessages(end);
        _first = end + 1;
    }

    sealed record FirstEvent(long? Number);
}
