using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;
using QuilActors.TestKit.Sim;

namespace QuilActors.TestKit.VirtualTime;

/// <summary>Runs actor systems on one thread in virtual time, for tests of a few actors. Nothing runs until the test
/// advances it, and turns run in FIFO order. <see cref="World"/> adds nodes, disks and a network.</summary>
sealed class VirtualClock : IVirtualHost
{
    static readonly long StartTicks = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks;

    readonly Queue<IThreadPoolWorkItem> _turns = new();
    readonly PriorityQueue<VirtualTimer, (long Due, long Seq)> _timers = new();
    readonly int _thread = Environment.CurrentManagedThreadId;
    long _seq;
    string? _failure;

    /// <summary>UTC since 0001-01-01, 100 ns ticks.</summary>
    public long UtcTicks => StartTicks + MonoTicks;

    /// <summary>Since the start, 100 ns ticks.</summary>
    public long MonoTicks { get; private set; }

    /// <summary>Starts an actor system on this clock.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="stores">Null: in memory.</param>
    /// <param name="seed">Its random seed.</param>
    public ActorSystem Start(string name = "test", EventStoresSetup? stores = null, ulong seed = 0)
        => VirtualSystems.Start(this, name, stores ?? new EventStoresSetup(new MemoryJournal(), new MemorySnapshots()),
            new NodeSystemSetup { Random = new SimRandom(seed, name), MeasuresTimes = false }, throughput: 100);

    /// <summary>Runs turns and fires timers until the condition holds or virtual time has advanced by
    /// <paramref name="max"/>.</summary>
    /// <returns>Whether the condition holds.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan max)
    {
        var outer = SynchronizationContext.Current;
        // With a synchronization context, an actor's await would resume there instead of in the actor.
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            var end = MonoTicks + max.Ticks;
            while (!condition())
            {
                if (!Step(end))
                    return condition();
            }
            return true;
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }

    /// <summary>Starts a task and advances virtual time until it completes.</summary>
    /// <exception cref="TimeoutException">It takes longer than that.</exception>
    public T Await<T>(Func<Task<T>> start, TimeSpan max)
    {
        var end = new Outcome<T>();
        Task? task = null;
        return RunUntil(() =>
        {
            task ??= end.TakeAsync(start);
            return end.IsThere;
        }, max) ? end.Value : throw new TimeoutException($"a task did not end within {max}");
    }

    /// <summary>Runs all that happens in that much virtual time.</summary>
    public void Advance(TimeSpan span) => RunUntil(static () => false, span);

    /// <summary>Runs all turns waiting and those they cause; time stands still.</summary>
    public void Settle() => RunUntil(() => _turns.Count == 0, TimeSpan.Zero);

    void IVirtualHost.Enqueue(IThreadPoolWorkItem turn)
    {
        RequireOwnThread();
        _turns.Enqueue(turn);
    }

    void IVirtualHost.Arm(long dueMono, VirtualTimer timer)
    {
        RequireOwnThread();
        _timers.Enqueue(timer, (dueMono, _seq++));
    }

    bool Step(long end)
    {
        if (_failure is not null)
            throw new InvalidOperationException(_failure);
        if (_turns.TryDequeue(out var turn))
        {
            turn.Execute();
            return true;
        }
        while (_timers.TryPeek(out var timer, out var at))
        {
            if (timer.IsCancelled)
            {
                _timers.Dequeue();
                continue;
            }
            if (at.Due > end)
                break;
            MonoTicks = Math.Max(MonoTicks, at.Due);
            _timers.Dequeue().Fire();
            return true;
        }
        MonoTicks = Math.Max(MonoTicks, end);
        return false;
    }

    /// <summary>Defers the error to the next step, since throwing on a runtime thread could crash the
    /// process.</summary>
    void RequireOwnThread()
    {
        if (Environment.CurrentManagedThreadId != _thread)
            _failure ??= $"a foreign thread called into the virtual clock: {Environment.StackTrace}";
    }
}
