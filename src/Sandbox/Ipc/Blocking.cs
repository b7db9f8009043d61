namespace QuilActors.Sandbox;

/// <summary>Runs blocking work on a thread of its own, so that it cannot starve the thread pool.</summary>
static class Blocking
{
    const TaskCreationOptions Options
        = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    public static Task RunAsync(Action work)
        => Task.Factory.StartNew(work, CancellationToken.None, Options, TaskScheduler.Default);

    public static Task<T> RunAsync<T>(Func<T> work)
        => Task.Factory.StartNew(work, CancellationToken.None, Options, TaskScheduler.Default);
}
