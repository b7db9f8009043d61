namespace QuilActors.Storage.Events;

/// <summary>A snapshot that keeps most of its state in journal events, which it shares with other snapshots.</summary>
interface IIncrementalSnapshot
{
    /// <summary>Returns what the actor is offered. If this fails, the snapshot counts as unreadable.</summary>
    Task<object> CompleteAsync(IJournal journal);
}
