namespace QuilActors.Storage.Plugins;

/// <summary>Detects missing leading events and forks during a replay.</summary>
/// <param name="id">The persistence id.</param>
/// <param name="from">The first sequence number after the snapshot.</param>
/// <param name="guard">The actor's replay options.</param>
sealed class ReplayCheck(string id, long from, WriteGuard guard)
{
    readonly HashSet<string> _writers = new(StringComparer.Ordinal);
    string? _writer;

    /// <exception cref="JournalFailedException">Something is missing, or the stream forked.</exception>
    public void On(long number, string writer)
    {
        if (_writer is null && number > from && !guard.BeginsAnywhere)
        {
            throw new JournalFailedException(
                $"events {from} to {number - 1} of {id} are deleted, and no snapshot holds them");
        }
        if (writer == _writer)
            return;
        if (!_writers.Add(writer) && guard.IsStrict)
        {
            throw new JournalFailedException(
                $"event {number} of {id} was written by {writer} after {_writer} had taken over");
        }
        _writer = writer;
    }
}
