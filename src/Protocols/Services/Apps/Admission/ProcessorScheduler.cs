namespace QuilActors.Protocols.Services.Apps;

/// <summary>A call's claim to a processor. Only the scheduler changes it.</summary>
/// <param name="onStart">Called whenever it may compute. It must not call the scheduler.</param>
sealed class ProcessorTurn(string app, Action onStart)
{
    public string App => app;

    /// <summary>Null unless it may compute.</summary>
    public TimeSpan? RunningSince { get; private set; }

    public void Start(TimeSpan now)
    {
        RunningSince = now;
        onStart();
    }

    public void Stop() => RunningSince = null;
}

/// <summary>Fair-share scheduling of the calls that compute. The operating system shares processors among threads, so
/// this limits how many threads each app runs: an equal share of the processors but at least one, and any processors
/// that are left. An app therefore never waits for another, and its own calls take turns.</summary>
sealed class ProcessorScheduler(int processors)
{
    public static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(10);

    /// <summary>For this long, new calls and those that return from a host call overtake a preempted one.</summary>
    static readonly TimeSpan Penalty = 10 * Slice;

    /// <summary>An app that has been alone for this long has no limit, which saves it the thread switches.</summary>
    static readonly TimeSpan AloneTime = TimeSpan.FromSeconds(1);

    readonly Dictionary<string, AppTurns> _apps = new(StringComparer.Ordinal);
    string? _lastApp;
    TimeSpan _sharedUntil;
    int _running;

    public int Waiting { get; private set; }

    /// <summary>Whether a running call should give way, and must be interrupted for that.</summary>
    public bool NeedsPreemption => _running > processors && _apps.Count > 1 && _apps.Values.Any(IsOverShare);

    int Share => Math.Max(1, processors / _apps.Count);

    public void Request(ProcessorTurn turn, TimeSpan now)
    {
        if ((_lastApp ?? turn.App) != turn.App)
            _sharedUntil = now + AloneTime;
        _lastApp = turn.App;
        if (!_apps.TryGetValue(turn.App, out var app))
            _apps[turn.App] = app = new();
        Enqueue(app, turn, rank: now, now);
    }

    /// <summary>A running call has been interrupted. It may have to wait for another turn.</summary>
    public void OnInterrupt(ProcessorTurn turn, TimeSpan now)
    {
        var app = _apps[turn.App];
        // A call that timed out while it waited still runs the guest's code that frees its values.
        if (turn.RunningSince is not { } since || (now - since < Slice && !IsOverShare(app)))
            return;
        Stop(app, turn);
        Enqueue(app, turn, rank: now + Penalty, now);
    }

    /// <summary>Ends a request, whether it runs or waits.</summary>
    public void Release(ProcessorTurn turn, TimeSpan now)
    {
        var app = _apps[turn.App];
        if (turn.RunningSince is not null)
            Stop(app, turn);
        else if (app.Waiting.Remove(turn, out _, out _))
            Waiting--;
        if (app.Running + app.Waiting.Count == 0)
            _apps.Remove(turn.App);
        Grant(now);
    }

    bool IsOverShare(AppTurns app) => _running > processors && app.Running > Share;

    void Enqueue(AppTurns app, ProcessorTurn turn, TimeSpan rank, TimeSpan now)
    {
        if (_apps.Count > 1)
            _sharedUntil = now + AloneTime;
        app.Waiting.Enqueue(turn, rank);
        Waiting++;
        Grant(now);
    }

    void Stop(AppTurns app, ProcessorTurn turn)
    {
        turn.Stop();
        app.Running--;
        _running--;
    }

    void Grant(TimeSpan now)
    {
        while (Waiting > 0)
        {
            var app = _apps.Values.Where(static one => one.Waiting.Count > 0).MinBy(static one => one.Running)!;
            if (_running >= processors && app.Running >= Share && (_apps.Count > 1 || now < _sharedUntil))
                return;
            Waiting--;
            app.Running++;
            _running++;
            app.Waiting.Dequeue().Start(now);
        }
    }

    sealed class AppTurns
    {
        public int Running { get; set; }

        public PriorityQueue<ProcessorTurn, TimeSpan> Waiting { get; } = new();
    }
}
