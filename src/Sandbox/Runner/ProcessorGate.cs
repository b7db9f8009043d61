using System.Diagnostics;

namespace QuilActors.Sandbox;

/// <summary>Applies a <see cref="ProcessorScheduler"/> to the threads of guests. Its timer runs only while a call
/// waits. Thread-safe.</summary>
sealed class ProcessorGate : IDisposable
{
    readonly ProcessorScheduler _scheduler = new(Environment.ProcessorCount);
    readonly Stopwatch _clock = Stopwatch.StartNew();
    readonly Lock _lock = new();
    readonly Action _interrupt;
    readonly Timer _timer;
    bool _isTicking;

    /// <param name="interrupt">Makes each guest that computes call <see cref="Claim.AwaitTurn"/>.</param>
    public ProcessorGate(Action interrupt) => (_interrupt, _timer) = (interrupt, new(_ => OnTick()));

    public void Dispose() => _timer.Dispose();

    void OnTick()
    {
        _interrupt();
        lock (_lock)
        {
            _isTicking = false;
            StartTimer();
        }
    }

    void StartTimer()
    {
        if (!_isTicking && _scheduler.Waiting > 0)
            _isTicking = _timer.Change(ProcessorScheduler.Slice, Timeout.InfiniteTimeSpan);
    }

    /// <summary>One call's use of the gate, by the call's own thread.</summary>
    public sealed class Claim : IDisposable
    {
        readonly ManualResetEventSlim _started = new(initialState: false, spinCount: 0);
        readonly ProcessorGate _gate;
        readonly ProcessorTurn _turn;
        readonly TimeSpan _deadline;
        bool _isRequested;

        public Claim(ProcessorGate gate, CallRequest call)
            => (_gate, _turn, _deadline) = (gate, new(call.App, _started.Set), gate._clock.Elapsed + call.Limits.Time);

        TimeSpan Now => _gate._clock.Elapsed;

        /// <inheritdoc cref="INodeChannel.AwaitTurn"/>
        public void AwaitTurn()
        {
            lock (_gate._lock)
            {
                _started.Reset();
                if (_isRequested)
                    _gate._scheduler.OnInterrupt(_turn, Now);
                else
                    Request();
                _gate.StartTimer();
                if (_turn.RunningSince is not null)
                    return;
            }
            if (!_started.Wait(TimeSpan.FromTicks(Math.Max(0, (_deadline - Now).Ticks))))
                throw GuestFault.TimedOut;
        }

        public void Release()
        {
            lock (_gate._lock)
            {
                if (_isRequested)
                    _gate._scheduler.Release(_turn, Now);
                _isRequested = false;
            }
        }

        public void Dispose()
        {
            Release();
            _started.Dispose();
        }

        void Request()
        {
            _isRequested = true;
            _gate._scheduler.Request(_turn, Now);
            if (_gate._scheduler.NeedsPreemption)
                _gate._interrupt();
        }
    }
}
