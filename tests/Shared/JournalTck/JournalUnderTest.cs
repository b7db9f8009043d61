using QuilActors.Storage.Events;

namespace QuilActors.Shared.JournalTck;

/// <summary>One fresh, empty store and what the conformance kit needs around it.</summary>
/// <param name="Journal">The store of events.</param>
/// <param name="TakeLease">Gives a shard to its next owner; returns the new epoch, starting at 1.</param>
/// <param name="Close">Releases it.</param>
sealed record JournalUnderTest(
    IJournal Journal, Func<int, Task<long>> TakeLease, Func<ValueTask> Close) : IAsyncDisposable
{
    /// <inheritdoc />
    public ValueTask DisposeAsync() => Close();
}
