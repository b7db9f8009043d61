using Akka.Actor;

namespace QuilActors.Actors.Apps;

/// <summary>A condition variable for tasks, on the actor system's clock. Thread-safe.</summary>
sealed class ChangeSignal(ActorSystem system)
{
    readonly Lock _lock = new();
    readonly LinkedList<TaskCompletionSource> _waiting = [];

    public TimeSpan Now => system.Scheduler.MonotonicClock;

    /// <summary>Makes all waiting tasks test their conditions again.</summary>
    public void Notify()
    {
        lock (_lock)
        {
            foreach (var waiter in _waiting)
                Wake(waiter);
            _waiting.Clear();
        }
    }

    public void NotifyAfter(Task task) => Background.Run(async () =>
    {
        await task;
        Notify();
    });

    /// <returns>False after the timeout.</returns>
    /// <exception cref="OperationCanceledException">The owner of the calling task has stopped.</exception>
    public async Task<bool> UntilAsync(Func<bool> condition, TimeSpan? timeout = null)
    {
        var (deadline, stopping) = (Now + timeout, Background.Stopping);
        while (true)
        {
            // It waits from before the test, so that it misses no change.
            var (waiter, timer) = (Add(), new Cancelable(system.Scheduler));
            var stop = stopping.UnsafeRegister(_ => Wake(waiter.Value), null);
            try
            {
                stopping.ThrowIfCancellationRequested();
                if (condition())
                    return true;
                var left = deadline - Now;
                if (left <= TimeSpan.Zero)
                    return false;
                if (left is { } delay)
                    system.Scheduler.Advanced.ScheduleOnce(delay, () => Wake(waiter.Value), timer);
                await waiter.Value.Task;
            }
            finally
            {
                timer.Cancel(false);
                stop.Unregister();
                Remove(waiter);
            }
        }
    }

    LinkedListNode<TaskCompletionSource> Add()
    {
        lock (_lock)
            return _waiting.AddLast(new TaskCompletionSource());
    }

    void Remove(LinkedListNode<TaskCompletionSource> waiter)
    {
        lock (_lock)
            waiter.List?.Remove(waiter);
    }

    void Wake(TaskCompletionSource waiter) => system.Later(() => waiter.TrySetResult());
}
