using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Machines;

/// <summary>Starts a VDF run on another machine.</summary>
/// <param name="start">The run.</param>
/// <param name="owner">Receives progress and the result.</param>
/// <returns>The actor that controls the run; null if there is no worker.</returns>
delegate IActorRef? BeginElsewhere(StartVdf start, IActorRef owner);

/// <summary>A prover that delegates to workers, with hedging: if a worker is briefly silent, the local prover starts
/// too and the first proof wins. Long runs stay local, where they can resume after a crash.</summary>
sealed class SharedProver : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>One slot of a local network. A prover reports progress four times as often.</summary>
    static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    readonly BeginElsewhere _begin;
    readonly IActorRef _own;
    StartVdf? _active;
    IActorRef? _elsewhere;
    bool _isHere;
    bool _isPaused;
    object? _told;
    long _made;
    long _madeElsewhere;

    SharedProver(Props own, BeginElsewhere begin)
    {
        _begin = begin;
        _own = Context.ActorOf(own, "own");
        Receive<StartVdf>(OnStart);
        Receive<PauseVdf>(pause => Steer(pause, pause.RunId, isPaused: true));
        Receive<ResumeVdf>(resume => Steer(resume, resume.RunId, isPaused: false));
        Receive<CancelVdf>(cancel =>
        {
            if (_active?.RunId == cancel.RunId)
                End(new VdfCancelled(cancel.RunId));
        });
        Receive<GetVdfProgress>(_ => Sender.Tell(_active is null ? new VdfIdle() : _told ?? new VdfIdle()));
        Receive<Silence>(_ => BeginHere());
        Receive<VdfProgressed>(OnProgressed);
        Receive<VdfDone>(done =>
        {
            if (_active?.RunId != done.RunId)
                return;
            _made++;
            _madeElsewhere += Sender.Equals(_own) ? 0 : 1;
            End(done);
        });
        Receive<VdfFailed>(failed =>
        {
            if (_active?.RunId != failed.RunId)
                return;
            if (Sender.Equals(_own))
                End(failed);
            else
                BeginHere();
        });
        // Belongs to a run that has already ended.
        Receive<VdfCancelled>(static _ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="own">Makes the prover of this machine.</param>
    /// <param name="begin">Begins a run on another one.</param>
    public static Props Props(Props own, BeginElsewhere begin) => NodeProps.Of(() => new SharedProver(own, begin));

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["run"] = _active is { } active ? $"{active.RunId} {(_isHere ? "here" : "elsewhere")}" : "none",
        ["proofs"] = $"{_made}, {_madeElsewhere} of them by other machines",
    };

    void OnStart(StartVdf start)
    {
        if (_active is { } active)
        {
            Sender.Tell(active.RunId != start.RunId ? new VdfBusy(start.RunId, active.RunId) : _told ?? new VdfIdle());
            return;
        }
        (_active, _isPaused, _told) = (start, false, null);
        _elsewhere = start.Difficulty < VdfResume.DifficultyDefault ? _begin(start, Self) : null;
        if (_elsewhere is null)
            BeginHere();
        else
            Timers.StartSingleTimer(Silence.Instance, Silence.Instance, SilenceMax);
    }

    void BeginHere()
    {
        if (_active is not { } start || _isHere)
            return;
        _isHere = true;
        _own.Tell(start);
        if (_isPaused)
            _own.Tell(new PauseVdf(start.RunId));
    }

    void OnProgressed(VdfProgressed progressed)
    {
        if (_active?.RunId != progressed.RunId)
            return;
        _told = progressed;
        if (!_isHere && !_isPaused)
            Timers.StartSingleTimer(Silence.Instance, Silence.Instance, SilenceMax);
        Context.Parent.Tell(progressed);
    }

    void Steer(object order, ulong runId, bool isPaused)
    {
        if (_active?.RunId != runId)
            return;
        _isPaused = isPaused;
        _elsewhere?.Tell(order);
        if (_isHere)
            _own.Tell(order);
        else if (isPaused)
            Timers.Cancel(Silence.Instance);
        else
            Timers.StartSingleTimer(Silence.Instance, Silence.Instance, SilenceMax);
    }

    void End(object outcome)
    {
        var cancel = new CancelVdf(_active!.RunId);
        _elsewhere?.Tell(cancel);
        if (_isHere)
            _own.Tell(cancel);
        Timers.Cancel(Silence.Instance);
        (_active, _elsewhere, _isHere) = (null, null, false);
        Context.Parent.Tell(outcome);
    }

    sealed class Silence
    {
        public static readonly Silence Instance = new();
    }
}
