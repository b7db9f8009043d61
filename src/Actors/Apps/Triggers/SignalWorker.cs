using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Apps;

/// <summary>How one run of a <see cref="SignalWorker"/> ended.</summary>
enum WorkOutcome
{
    /// <summary>The backoff ends.</summary>
    Performed,

    /// <summary>There was nothing to claim. The backoff stays, because the node may still be unable to work.</summary>
    Idle,

    /// <summary>This node could not do the work, and backs off.</summary>
    Postponed,
}

/// <summary>Claims and performs work while a signal is set, and does nothing otherwise. One claim is under way at a
/// time, and failures cause exponential backoff. Work that has begun belongs to the node, so that a deploy,
/// which may stop the actor, does not interrupt it.</summary>
abstract class SignalWorker : ReceiveActor, IWithTimers, IInspectable
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10));

    readonly string _signal;
    readonly int _concurrency;
    readonly HashSet<object> _runs = [];
    object? _claiming;
    bool _hasWork;
    TimeSpan _pause;
    string? _problem;

    protected SignalWorker(AppScope scope, string signal, int concurrency)
    {
        (Scope, _signal, _concurrency) = (scope, signal, concurrency);
        Receive<SignalWatcher.Started>(_ => Subscribe());
        Receive<SignalWatcher.Signalled>(_ =>
        {
            _hasWork = true;
            Next();
        });
        Receive<Claimed>(claimed =>
        {
            EndClaim(claimed.Run, claimed.HasMore);
            Next();
        });
        Receive<Finished>(OnFinished);
        Receive<PauseEnded>(_ => Resume());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected AppScope Scope { get; }

    protected virtual bool IsEnabled => true;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["signal"] = _signal,
        ["running"] = _runs.Count,
        ["more work"] = _hasWork,
        ["problem"] = _problem,
    };

    /// <summary>Starts in the actor's context, and continues outside it.</summary>
    /// <param name="claimed">Lets the next run start. Its argument says whether the signal was still set. A run that
    /// ends without calling it is repeated.</param>
    /// <exception cref="Refusal">Counts as <see cref="WorkOutcome.Postponed"/>.</exception>
    protected abstract Task<WorkOutcome> WorkAsync(Action<bool> claimed);

    /// <summary>Called once for a lasting failure.</summary>
    protected abstract void Report(string problem);

    /// <summary>Ends the pause, and starts any work that is waiting.</summary>
    protected void Resume()
    {
        Timers.Cancel(nameof(PauseEnded));
        Next();
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SignalWatcher.Started));
        Subscribe();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    void Subscribe() => SignalWatcher.Find(Scope).Tell(new SignalWatcher.Subscribe(_signal), Self);

    void Next()
    {
        if (!_hasWork || _claiming is not null || _runs.Count >= _concurrency || !IsEnabled || Scope.Claims.IsClosed
            || Timers.IsTimerActive(nameof(PauseEnded)))
            return;
        var (run, self) = (new object(), Self);
        (_hasWork, _claiming) = (false, run);
        _runs.Add(run);
        // The request that woke this worker may have nothing to do with the work that it claims.
        TraceSpan.Current = null;
        var node = Background.OfNode(Scope.System);
        Background.Pipe(() => node.RunAsync(() => Scope.Claims.CountAsync(Work)), self,
            success: outcome => new Finished(run, outcome, null),
            failure: fault => new Finished(run, WorkOutcome.Postponed, fault.GetBaseException()));

        Task<WorkOutcome> Work() => WorkAsync(more => self.Tell(new Claimed(run, more), self));
    }

    void EndClaim(object run, bool hasMore)
    {
        if (_claiming == run)
            (_claiming, _hasWork) = (null, _hasWork || hasMore);
    }

    void OnFinished(Finished finished)
    {
        _runs.Remove(finished.Run);
        EndClaim(finished.Run, hasMore: true);
        if (finished.Fault is { } fault && fault.Message != _problem)
            OnNewFault(fault);
        _problem = finished.Fault?.Message;
        if (finished.Outcome == WorkOutcome.Idle)
            Next();
        else if (finished.Outcome == WorkOutcome.Performed)
        {
            _pause = TimeSpan.Zero;
            Resume();
        }
        else if (!Timers.IsTimerActive(nameof(PauseEnded)))
        {
            _pause = Pauses.After(_pause);
            // Jitter spreads out the workers that one schedule time or one outage has started together.
            var pause = TimeSpan.FromMilliseconds(_pause.TotalMilliseconds * (1 - (Scope.RandomBytes(1)[0] / 512.0)));
            Timers.StartSingleTimer(nameof(PauseEnded), new PauseEnded(), pause);
        }
    }

    void OnNewFault(Exception fault)
    {
        if (fault is not (Refusal or AskTimeoutException))
            Context.GetLogger().Error(fault, "the work for {0} failed", _signal);
        else if (fault is Refusal { Code: not (Refusal.Unavailable or MessageReceiver.Outdated) })
            Report(fault.Message);
    }

    sealed record Claimed(object Run, bool HasMore) : IDeadLetterSuppression;

    sealed record Finished(object Run, WorkOutcome Outcome, Exception? Fault) : IDeadLetterSuppression;

    sealed record PauseEnded;
}
