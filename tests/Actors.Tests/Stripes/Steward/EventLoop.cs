using System.Runtime.ExceptionServices;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>Runs asynchronous code on one thread in virtual time, without the cost of an actor system.</summary>
sealed class EventLoop(ulong seed)
{
    readonly PriorityQueue<TaskCompletionSource, (Instant Due, long Number)> _events = new();
    Exception? _failure;
    long _count;

    public SimRandom Random { get; } = new(seed, "stewards");

    public Instant Now { get; private set; } = Instant.FromUnixMilliseconds(1_800_000_000_000);

    public Task DelayAsync(double seconds)
    {
        var due = new TaskCompletionSource();
        _events.Enqueue(due, (Now + TimeSpan.FromSeconds(seconds), ++_count));
        return due.Task;
    }

    public Task DelayUpToAsync(double seconds) => DelayAsync(seconds * (1 + Random.Below(1_000)) / 1_000);

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Below(items.Count)];

    /// <summary>Starts a process, whose failure ends the run.</summary>
    public void Start(Func<Task> process) => _ = WatchAsync(process);

    /// <returns>Whether the condition became true in time.</returns>
    public bool Run(double seconds, Func<bool>? until = null)
    {
        var (end, outer) = (Now + TimeSpan.FromSeconds(seconds), SynchronizationContext.Current);
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            while (until?.Invoke() != true && _events.TryPeek(out _, out var next) && next.Due <= end)
            {
                Now = next.Due;
                _events.Dequeue().SetResult();
                if (_failure is not null)
                    ExceptionDispatchInfo.Throw(_failure);
            }
            return until?.Invoke() == true;
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }

    async Task WatchAsync(Func<Task> process)
    {
        try
        {
            await DelayAsync(0).ConfigureAwait(false);
            await process();
        }
        catch (Exception e)
        {
            _failure ??= e;
        }
    }
}
