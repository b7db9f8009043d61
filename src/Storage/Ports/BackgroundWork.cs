using System.Runtime.ExceptionServices;

namespace QuilActors.Storage.Ports;

/// <summary>Owns the tasks of one actor, node or part of the host: it starts them, cancels them and waits for them.
/// Thread-safe.</summary>
/// <param name="parent">Also waits for these tasks, but does not cancel them.</param>
class BackgroundWork(BackgroundWork? parent = null) : IAsyncDisposable
{
    /// <summary>How long a shutdown waits for cancelled tasks, such as one that is blocked by a disk.</summary>
    public static readonly TimeSpan StopMax = TimeSpan.FromSeconds(5);

    static readonly AsyncLocal<BackgroundWork?> Ambient = new();

    // Not disposed, because a task that misses the deadline still uses it. It has no timer to release.
    readonly CancellationTokenSource _stop = new();
    TaskCompletionSource? _idle;
    Exception? _unreported;
    int _running;

    /// <summary>The owner of the calling task, if it has one.</summary>
    public static BackgroundWork? Current => Ambient.Value;

    public CancellationToken Stopping => _stop.Token;

    public bool IsStopped => _stop.IsCancellationRequested;

    public int Running => Volatile.Read(ref _running);

    /// <summary>Receives the exceptions of <see cref="Run"/>, except for cancellation by this owner. Without
    /// it, <see cref="DisposeAsync"/> throws the first.</summary>
    public Action<Exception>? OnFault { get; init; }

    /// <summary>Starts a task that nobody awaits, on the calling thread. After a stop it starts as cancelled.</summary>
    public void Run(Func<Task> start)
    {
        var lease = Enter();
        _ = ObserveAsync(Call(start, lease), lease);
    }

    /// <summary>Like <see cref="Run"/>, but the result or the exception goes to the caller.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> start)
    {
        using var lease = Enter();
        Ambient.Value = this;
        return await start();
    }

    /// <summary>Counts as a running task until the result is disposed, which must happen once.</summary>
    public virtual IDisposable? Enter()
    {
        Count(1);
        return new Entry(this);
    }

    /// <summary>Cancels the tasks without waiting.</summary>
    public void Stop() => _stop.Cancel();

    /// <summary>Cancels the tasks and waits for them.</summary>
    /// <returns>False if some still run after the timeout.</returns>
    public async Task<bool> TryStopAsync(TimeSpan timeout)
    {
        await _stop.CancelAsync();
        var created = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var idle = Interlocked.CompareExchange(ref _idle, created, null) ?? created;
        if (Running > 0)
            await idle.Task.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Running == 0;
    }

    public async ValueTask DisposeAsync()
    {
        await TryStopAsync(StopMax);
        if (Interlocked.Exchange(ref _unreported, null) is { } fault)
            ExceptionDispatchInfo.Throw(fault);
    }

    protected virtual void Fail(Exception fault)
    {
        if (OnFault is { } report) report(fault);
        else Interlocked.CompareExchange(ref _unreported, fault, null);
    }

    Task Call(Func<Task> start, IDisposable? lease)
    {
        var outer = Ambient.Value;
        Ambient.Value = this;
        try
        {
            return start();
        }
        catch
        {
            lease?.Dispose();
            throw;
        }
        finally
        {
            Ambient.Value = outer;
        }
    }

    async Task ObserveAsync(Task task, IDisposable? lease)
    {
        try
        {
            await task;
        }
        catch (Exception fault)
        {
            if (!IsStopped || fault is not OperationCanceledException)
                Fail(fault);
        }
        finally
        {
            lease?.Dispose();
        }
    }

    void Count(int change)
    {
        if (Interlocked.Add(ref _running, change) == 0)
            Interlocked.Exchange(ref _idle, null)?.SetResult();
        parent?.Count(change);
    }

    sealed class Entry(BackgroundWork owner) : IDisposable
    {
        public void Dispose() => owner.Count(-1);
    }
}
