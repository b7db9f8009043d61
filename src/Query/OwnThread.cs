namespace QuilActors.Storage.Graphs;

/// <summary>Runs long work on a dedicated thread, so that it does not starve actors of pool threads. Work never waits
/// for other work. Idle threads are reused, because starting one costs more than a small query.</summary>
public static class OwnThread
{
    /// <summary>Enough for the deepest input that reaches a parser, on any platform. Unused stack costs no
    /// memory.</summary>
    const int StackBytes = 32 << 20;

    const int IdleMillisecondsMax = 2_000;

    static readonly Queue<Task> Pending = [];
    static int _idleThreads;

    public static Task<T> Run<T>(Func<T> work)
    {
        var task = new Task<T>(work, TaskCreationOptions.RunContinuationsAsynchronously);
        lock (Pending)
        {
            if (Pending.Count < _idleThreads) Monitor.Pulse(Pending);
            else StartThread();
            Pending.Enqueue(task);
        }
        return task;
    }

    // Each task has its caller's execution context; the thread must not retain that of its first caller.
    static void StartThread()
    {
        using (ExecutionContext.SuppressFlow())
            new Thread(RunUntilIdle, StackBytes) { IsBackground = true }.Start();
    }

    static void RunUntilIdle()
    {
        for (var hasRun = true; hasRun;)
            hasRun = TryRunNext();
    }

    static bool TryRunNext()
    {
        Task? task;
        lock (Pending)
        {
            _idleThreads++;
            for (var isInTime = true; isInTime && Pending.Count == 0;)
                isInTime = Monitor.Wait(Pending, IdleMillisecondsMax);
            _idleThreads--;
            if (!Pending.TryDequeue(out task))
                return false;
        }
        task.RunSynchronously(TaskScheduler.Default);
        return true;
    }
}
