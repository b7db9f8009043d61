using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Limits how many programs load at once. Callers for the same program share one load, which continues if they
/// give up. The versions of one app load one after another, so they take only one slot. Thread-safe.</summary>
sealed class LoadQueue(SemaphoreSlim slots)
{
    // Invalid code would fail again, possibly after seconds of work for each request.
    static readonly TimeSpan InvalidCodeRetention = TimeSpan.FromMinutes(1);

    readonly Dictionary<Bytes32, Task<LoadedProgram>> _loads = [];
    readonly Queue<(Bytes32 Id, long Failed)> _invalid = new();
    readonly Dictionary<string, Task> _lastOfApp = [];

    public Task<LoadedProgram> RunAsync(string app, Bytes32 id, Func<Task<LoadedProgram>> load)
    {
        lock (_loads)
        {
            while (_invalid.TryPeek(out var oldest) && Stopwatch.GetElapsedTime(oldest.Failed) > InvalidCodeRetention)
                _loads.Remove(_invalid.Dequeue().Id);
            if (_loads.TryGetValue(id, out var shared))
                return shared;
            foreach (var (idle, _) in _lastOfApp.Where(static one => one.Value.IsCompleted))
                _lastOfApp.Remove(idle);
            _lastOfApp[app] = _loads[id] = _lastOfApp.GetValueOrDefault(app, Task.CompletedTask)
                .ContinueWith(_ => RunInSlotAsync(id, load), TaskScheduler.Default).Unwrap();
            return _loads[id];
        }
    }

    async Task<LoadedProgram> RunInSlotAsync(Bytes32 id, Func<Task<LoadedProgram>> load)
    {
        var isInvalid = false;
        await slots.WaitAsync();
        try
        {
            return await load();
        }
        catch (Refusal refusal) when (refusal.Code == IGuestRunner.InvalidCode)
        {
            isInvalid = true;
            throw;
        }
        finally
        {
            slots.Release();
            lock (_loads)
            {
                if (isInvalid) _invalid.Enqueue((id, Stopwatch.GetTimestamp()));
                else _loads.Remove(id);
            }
        }
    }
}
