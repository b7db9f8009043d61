using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim;

/// <summary>The discrete-event loop. It runs ready actor turns in the order that <see cref="Chaos"/> chooses, and
/// future events in order of virtual time.</summary>
sealed class EventLoop
{
    const int SweepMin = 16_384;

    readonly World _world;
    readonly EventHeap _heap = new();
    readonly SimRandom _order;
    readonly ReadyTurns _ready;
    long _seq;
    int _sweepAt = SweepMin;

    public EventLoop(World world)
    {
        _world = world;
        _order = new SimRandom(world.Seed, "sched");
        _ready = new ReadyTurns(world.Options.Chaos, _order, world.Seed);
    }

    /// <summary>Virtual time since the start, in 100 ns ticks.</summary>
    public long Ticks { get; private set; }

    /// <summary>Events so far.</summary>
    public long Events { get; private set; }

    /// <summary>Whether no future events remain.</summary>
    public bool IsEmpty => _heap.Count == 0;

    public void Push(long ticks, SimEvent happening)
    {
        _heap.Push(Math.Max(ticks, Ticks), Events, _seq++, happening);
        if (_heap.Count < _sweepAt)
            return;
        // Most timers are cancelled before they are due.
        _heap.Sweep();
        _sweepAt = Math.Max(SweepMin, 2 * _heap.Count);
    }

    public void AddTurn(SimProcess process, IThreadPoolWorkItem turn) => _ready.Add(Events, process, turn);

    /// <summary>Advances the time without running events.</summary>
    public void SkipTo(long ticks) => Ticks = Math.Max(Ticks, ticks);

    /// <summary>Runs the next event.</summary>
    /// <returns>False if none is left before that time.</returns>
    public bool Step(long end)
    {
        // Check for cancellation only when the event could run next.
        while (_heap.Count > 0 && (_ready.Count == 0 || _heap.TopTicks <= Ticks) && _heap.Top.IsCancelled)
            _heap.Pop();
        var isDue = _heap.Count > 0 && _heap.TopTicks <= Ticks;
        if (_ready.Count > 0 && !(isDue && IsHeapFirst()))
            RunTurn(_ready.Take());
        else if (_heap.Count > 0 && _heap.TopTicks <= end)
            RunEvent();
        else
            return false;
        Events++;
        return true;
    }

    bool IsHeapFirst() => _ready.IsInOrder
        ? _heap.TopCause < _ready.FirstCause
        : _order.Below(_ready.Count + 1) == _ready.Count;

    void RunTurn(ReadyTurns.Turn turn)
    {
        _world.BeforeEvent?.Invoke(_world);
        var process = turn.Process;
        if (process.IsDead)
            return;
        if (process.IsPaused || process.BusyUntil > Ticks)
            PutOff(process, turn.Work);
        else
            Guard(process, turn.Work);
    }

    // A separate method, so that the closure is not allocated for every event.
    void PutOff(SimProcess process, IThreadPoolWorkItem work)
    {
        if (process.IsPaused)
            process.WhenAwake(() => AddTurn(process, work));
        else
            Push(process.BusyUntil, new WorldAction(() => AddTurn(process, work), process));
    }

    void Guard(SimProcess process, IThreadPoolWorkItem work)
    {
        try
        {
            process.Execute(work);
        }
        catch (Exception e) when (e is not SimFailureException)
        {
            ThrowProduct($"{process.Node.Name}: {SimProcess.NameOf(work)}", e);
        }
    }

    void RunEvent()
    {
        Ticks = Math.Max(Ticks, _heap.TopTicks);
        var happening = _heap.Pop();
        _world.BeforeEvent?.Invoke(_world);
        var process = happening.Process;
        if (process is null)
            Guard(happening);
        else if (process.IsDead)
            return;
        else if (process.IsPaused)
            PutOff(process, happening);
        else if (process.BusyUntil > Ticks)
            Push(process.BusyUntil, happening);
        else
            Guard(happening);
    }

    void PutOff(SimProcess process, SimEvent happening) => process.WhenAwake(() => Push(Ticks, happening));

    void Guard(SimEvent happening)
    {
        try
        {
            happening.Happen();
        }
        catch (Exception e) when (e is not SimFailureException)
        {
            ThrowProduct($"{happening}", e);
        }
    }

    void ThrowProduct(string where, Exception cause)
        => _world.Throw(SimFailureKind.ProductException, "no-exception-outside-a-cell", where, cause);
}
