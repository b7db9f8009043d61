using Akka.Actor;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>A <see cref="SlotScheduler"/> for concurrent callers. A free slot costs no message and no timer.</summary>
sealed class SlotGate(ActorSystem system, SlotLimits limits)
{
    static readonly TimeSpan TimerMin = TimeSpan.FromMilliseconds(10);

    readonly ActorSystem _system = system;
    readonly Lock _lock = new();
    readonly SlotScheduler _scheduler = new(limits);
    readonly List<string> _reserving = [];
    bool _hasTimer;

    public SlotLimits Limits { get; } = limits;

    public int Running => _scheduler.Running;

    public int Waiting => _scheduler.Waiting;

    TimeSpan Now => _system.Scheduler.MonotonicClock;

    public int RunningOf(string app)
    {
        lock (_lock)
            return _scheduler.RunningOf(app);
    }

    /// <returns>The slot, which disposing releases; null if none became free.</returns>
    public ValueTask<IDisposable?> EnterAsync(string app, long memoryBytes)
    {
        var slot = new Slot(this, app, memoryBytes);
        lock (_lock)
        {
            if (_scheduler.TryTake(slot))
                return new(slot);
            var decided = slot.WaitAsync();
            _scheduler.Enqueue(slot, Now);
            StartTimer();
            return new(decided);
        }
    }

    /// <summary>Like <see cref="EnterAsync"/>, for work that can be tried again later. It may fill only a quarter of
    /// the queue, so that many triggers that fire together do not displace requests. One app gets half of that.
    /// </summary>
    public async Task<IDisposable?> ReserveAsync(string app, long memoryBytes)
    {
        lock (_lock)
        {
            var most = Math.Max(1, Limits.Waiting / 4);
            if (_reserving.Count >= most || 2 * _reserving.Count(one => one == app) >= most)
                return null;
            _reserving.Add(app);
        }
        var slot = await EnterAsync(app, memoryBytes);
        lock (_lock)
            _reserving.Remove(app);
        return slot;
    }

    void StartTimer()
    {
        if (_hasTimer || _scheduler.NextDeadline - Now is not { } delay)
            return;
        _hasTimer = true;
        _system.Scheduler.Advanced.ScheduleOnce(delay > TimerMin ? delay : TimerMin, OnTimer);
    }

    void OnTimer()
    {
        lock (_lock)
        {
            _hasTimer = false;
            _scheduler.Expire(Now);
            StartTimer();
        }
    }

    sealed class Slot(SlotGate gate, string app, long memoryBytes) : ISlotRequest, IDisposable
    {
        TaskCompletionSource<IDisposable?>? _decided;
        bool _isReleased;

        public string App => app;

        public long MemoryBytes => memoryBytes;

        public Task<IDisposable?> WaitAsync() => (_decided = new()).Task;

        // The waiting call must not continue under the lock.
        public void Decide(bool isGranted) => gate._system.Later(() => _decided!.SetResult(isGranted ? this : null));

        public void Dispose()
        {
            lock (gate._lock)
            {
                if (!_isReleased)
                    gate._scheduler.Release(this);
                _isReleased = true;
            }
        }
    }
}
