namespace QuilActors.Sandbox;

/// <summary>Runs asynchronous steps one at a time, in the order of the calls. Thread-safe.</summary>
sealed class StepQueue
{
    Task _last = Task.CompletedTask;

    public async Task<T> RunAsync<T>(Func<Task<T>> step)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _last, done.Task);
        try
        {
            return await step();
        }
        finally
        {
            done.SetResult();
        }
    }
}
