using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Limits how many programs load at once. Callers for the same program share one load, which continues if they
/// give up. Thread-safe.</summary>
sealed class LoadQueue(SemaphoreSlim slots)
{
    // Invalid code would fail again, possibly after seconds of work for each request.
    static readonly TimeSpan InvalidCodeRetention = TimeSpan.FromMinutes(1);

    readonly Dictionary<Bytes32, Task<LoadedProgram>> _loads = [];
    readonly Queue<(Bytes32 Id, long Failed)> _invalid = new();

    public Task<LoadedProgram> RunAsync(Bytes32 id, Func<Task<LoadedProgram>> load)
    {
        lock (_loads)
        {
            while (_invalid.TryPeek(out var oldest) && Stopwatch.GetElapsedTime(oldest.Failed) > InvalidCodeRetention)
                _loads.Remove(_invalid.Dequeue().Id);
            return _loads.GetValueOrDefault(id) ?? (_loads[id] = Task.Run(() => RunInSlotAsync(id, load)));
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
