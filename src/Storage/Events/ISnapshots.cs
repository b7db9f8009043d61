using Akka.Persistence;

namespace QuilActors.Storage.Events;

/// <summary>The snapshot store. Actors reach it through the persistence plugin or <c>IIo</c>. I/O faults
/// throw.</summary>
interface ISnapshots
{
    /// <summary>Stores a snapshot; one of the same id and sequence number is replaced.</summary>
    ValueTask Save(SnapshotRow row);

    /// <summary>The snapshot with the highest sequence number within <paramref name="criteria"/>, or null.</summary>
    ValueTask<SnapshotRow?> Load(string id, SnapshotSelectionCriteria criteria);

    /// <summary>Deletes every snapshot within <paramref name="criteria"/>; idempotent.</summary>
    ValueTask Delete(string id, SnapshotSelectionCriteria criteria);
}

/// <summary>Evaluates snapshot selection criteria.</summary>
static class SnapshotSelection
{
    /// <summary>Whether a snapshot with this sequence number and time (UTC ticks) matches.</summary>
    public static bool Fits(this SnapshotSelectionCriteria criteria, long sequenceNr, long createdTicks)
        => sequenceNr >= criteria.MinSequenceNr && sequenceNr <= criteria.MaxSequenceNr
            && createdTicks <= criteria.MaxTimeStamp.Ticks
            && createdTicks >= (criteria.MinTimestamp ?? DateTime.MinValue).Ticks;
}
