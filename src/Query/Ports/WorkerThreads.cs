namespace QuilActors.Query.Ports;

/// <summary>Threads for work that waits for a disk or computes for long. On the thread pool it would stall a small
/// machine's other work. They start on demand, wait without spinning, and end when they have been idle for a while.
/// </summary>
/// <param name="countMax">With 1, work runs in the order of the calls.</param>
/// <param name="stackBytes">0 for the default.</param>
sealed class WorkerThreads(string name, int countMax, int stackBytes = 0)
{
    static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(20);

    readonly Queue<Action> _queue = new();
    int _count, _idle;

    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            try
            {
                work();
                done.SetResult();
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    /// <param name="work">Must not throw.</param>
    public void Post(Action work)
    {
        lock (_queue)
        {
            if (_count < countMax && _idle <= _queue.Count)
                AddThread();
            _queue.Enqueue(work);
            Monitor.Pulse(_queue);
        }
    }

    void AddThread()
    {
        try
        {
            new Thread(Loop, stackBytes) { IsBackground = true, Name = name }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The process is at its limit of threads, but the queued work must still run.
            if (_count > 0)
                return;
            // Work that needs a large stack would overflow a pool thread's, and end the process.
            if (stackBytes > 0)
                throw;
            ThreadPool.UnsafeQueueUserWorkItem(_ => Loop(), null);
        }
        _count++;
    }

    void Loop()
    {
        for (var hasRun = true; hasRun;)
            hasRun = TryRunNext();
    }

    /// <summary>A method of its own, so that an idle thread does not retain its last work.</summary>
    bool TryRunNext()
    {
        var work = Take();
        work?.Invoke();
        return work is not null;
    }

    Action? Take()
    {
        lock (_queue)
        {
            _idle++;
            for (var isInTime = true; isInTime && _queue.Count == 0;)
                isInTime = Monitor.Wait(_queue, IdleMax);
            _idle--;
            if (!_queue.TryDequeue(out var work))
                _count--;
            return work;
        }
    }
}
