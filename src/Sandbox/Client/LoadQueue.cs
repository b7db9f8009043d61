namespace QuilActors.Sandbox;

/// <summary>Limits how many programs load at once. Callers for the same program share one load, which continues if they
/// give up. Thread-safe.</summary>
sealed class LoadQueue(SemaphoreSlim slots)
{
    // Invalid code would fail again, possibly after seconds of work for each request.
    static readonly TimeSpan InvalidCodeRetention = TimeSpan.FromMinutes(1);

    readonly Dictionary<Bytes32, Task<LoadedProgram>> _loads = [];

    public Task<LoadedProgram> RunAsync(Bytes32 id, Func<Task<LoadedProgram>> load)
    {
        lock (_loads)
            return _loads.GetValueOrDefault(id) ?? (_loads[id] = Task.Run(() => RunInSlotAsync(id, load)));
    }

    async Task<LoadedProgram> RunInSlotAsync(Bytes32 id, Func<Task<LoadedProgram>> load)
    {
        var retention = TimeSpan.Zero;
        await slots.WaitAsync();
        try
        {
            return await load();
        }
        catch (Refusal refusal) when (refusal.Code == IGuestRunner.InvalidCode)
        {
            retention = InvalidCodeRetention;
            throw;
        }
        finally
        {
            slots.Release();
            _ = ForgetAsync(id, retention);
        }
    }

    async Task ForgetAsync(Bytes32 id, TimeSpan delay)
    {
        await Task.Delay(delay);
        lock (_loads)
            _loads.Remove(id);
    }
}
