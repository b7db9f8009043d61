using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The files of an app's instances that have stopped on this machine to make way for a rollout or a command.
/// They go into a new volume, or back to the same version if that starts again. Thread-safe.</summary>
sealed class StoppedFiles
{
    readonly List<Entry> _entries = [];

    /// <param name="exited">The files are there once this has completed.</param>
    public void Add(AppInstance instance, KeptFiles files, Task exited)
    {
        lock (_entries)
            _entries.Add(new(instance, files, exited));
    }

    /// <summary>Whether the instance that this one replaces is still stopping.</summary>
    public bool IsPendingFor(AppInstance next)
    {
        lock (_entries)
            return _entries.Exists(one => FileLoss.Replaces(next, one.Instance) && !one.Exited.IsCompleted);
    }

    /// <returns>The files of the instance that this one replaces, which the caller must discard; null for none.
    /// </returns>
    public KeptFiles? TakeFor(AppInstance next)
    {
        lock (_entries)
            return _entries.Find(one => FileLoss.Replaces(next, one.Instance)) is { } entry && _entries.Remove(entry)
                ? entry.Files : null;
    }

    public KeptFiles? Of(long? instance)
    {
        lock (_entries)
            return _entries.Find(one => one.Instance.Id == instance)?.Files;
    }

    /// <summary>Discards those that nothing in the plan can take any more.</summary>
    public void Review(ProcessPlan? plan)
    {
        lock (_entries)
        {
            foreach (var entry in _entries.FindAll(one => !FileLoss.MayResume(plan, one.Instance)))
            {
                entry.Files.Discard();
                _entries.Remove(entry);
            }
        }
    }

    sealed record Entry(AppInstance Instance, KeptFiles Files, Task Exited);
}
