using QuilActors.Query.Ports;

namespace QuilActors.Query;

/// <summary>Runs long work on a dedicated thread, so that it does not starve actors of pool threads. Work waits for
/// other work only if the process is at its limit of threads.</summary>
static class OwnThread
{
    /// <summary>Enough for the deepest input that reaches a parser, on any platform. Unused stack costs no
    /// memory.</summary>
    const int StackBytes = 32 << 20;

    static readonly WorkerThreads Threads = new("query", int.MaxValue, StackBytes);

    public static Task<T> Run<T>(Func<T> work)
    {
        // The task carries its caller's execution context.
        var task = new Task<T>(work, TaskCreationOptions.RunContinuationsAsynchronously);
        Threads.Post(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }
}
