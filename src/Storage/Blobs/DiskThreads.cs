namespace QuilActors.Storage.Blobs;

/// <summary>Threads for work that waits for a disk. On the thread pool it would stall a small machine's other work,
/// including the receipt of further blocks. They start on demand, and end when they have been idle for a while.
/// </summary>
/// <param name="countMax">With 1, work runs in the order of the calls.</param>
sealed class DiskThreads(int countMax)
{
    static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(20);

    readonly Queue<(Action Work, TaskCompletionSource Done)> _queue = new();
    int _count, _busy;

    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_queue)
        {
            _queue.Enqueue((work, done));
            Monitor.Pulse(_queue);
            if (_count < Math.Min(countMax, _busy + _queue.Count))
            {
                new Thread(Loop) { IsBackground = true, Name = "disk" }.UnsafeStart();
                _count++;
            }
        }
        return done.Task;
    }

    void Loop()
    {
        while (Take() is var (work, done))
        {
            Exception? fault = null;
            try
            {
                work();
            }
            catch (Exception e)
            {
                fault = e;
            }
            lock (_queue)
                _busy--;
            if (fault is null) done.SetResult();
            else done.SetException(fault);
        }
    }

    (Action Work, TaskCompletionSource Done)? Take()
    {
        lock (_queue)
        {
            while (_queue.Count == 0)
            {
                if (Monitor.Wait(_queue, IdleMax) || _queue.Count > 0)
                    continue;
                _count--;
                return null;
            }
            _busy++;
            return _queue.Dequeue();
        }
    }
}
