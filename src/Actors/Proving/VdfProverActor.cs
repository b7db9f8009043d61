using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Proving;

/// <summary>Computes one VDF proof at a time on the prover threads, in slices, so that it can pause or cancel within a
/// few milliseconds. Long runs write checkpoints and resume when they are started again after a crash; short runs start
/// over.</summary>
/// <remarks>Idle -> (opening, for long runs) -> running &lt;-> paused -> idle. Each slice is a message to itself,
/// queued after any that arrived meanwhile.</remarks>
sealed class VdfProverActor : ReceiveActor, IInspectable
{
    static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(250);

    readonly VdfArithmetics _arithmetics;
    readonly VdfArithmetic _arithmetic;
    readonly VdfProverSettings _settings;
    IActorRef? _checkpoints;
    string? _resumeFault;
    ActiveVdfRun? _active;
    ulong _runsEnded;

    VdfProverActor(VdfArithmetics arithmetics, VdfProverSettings settings)
    {
        _arithmetics = arithmetics;
        _arithmetic = arithmetics.Create();
        _settings = settings;
        Receive<StartVdf>(OnStart);
        Receive<VdfCheckpoints.RunOpened>(OnOpened);
        Receive<VdfCheckpoints.CheckpointStored>(OnStored);
        Receive<VdfCheckpoints.FormsLoaded>(OnForms);
        Receive<VdfCheckpoints.LoadForms>(load => Load(load, Sender));
        Receive<ProofShareWorker.ShareDone>(OnShare);
        Receive<Slice>(OnSlice);
        Receive<PauseVdf>(pause => SetPaused(pause.RunId, true));
        Receive<ResumeVdf>(resume => SetPaused(resume.RunId, false));
        Receive<CancelVdf>(OnCancel);
        Receive<GetVdfProgress>(_ => Sender.Tell(_active is { } active ? Progressed(active) : new VdfIdle()));
        Receive<Terminated>(OnTerminated);
    }

    /// <param name="arithmetics">The node's arithmetic factory.</param>
    /// <param name="settings">Null for the defaults, without checkpoints.</param>
    /// <param name="dispatcher">Dedicated threads.</param>
    /// <exception cref="ArgumentOutOfRangeException">A setting is out of range.</exception>
    public static Props Props(
        VdfArithmetics arithmetics, VdfProverSettings? settings = null,
        string dispatcher = NodeSystem.ProverDispatcher)
    {
        ArgumentNullException.ThrowIfNull(arithmetics);
        var used = settings ?? new();
        used.Check();
        return NodeProps.Of(() => new VdfProverActor(arithmetics, used)).WithDispatcher(dispatcher);
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["path"] = _arithmetic.Path,
        ["run"] = _active is { } active ? $"{active.RunId}" : "none",
        ["stage"] = _active is { } one ? $"{one.Stage} {one.Position}/{one.Start.Difficulty}" : "idle",
        ["resumable"] = _resumeFault is { } fault ? $"no: {fault}" : _checkpoints is null ? "no" : "long runs",
        ["runs ended"] = $"{_runsEnded}",
    };

    protected override void PreStart()
    {
        if (_settings.Resume is { } resume)
            _checkpoints = Context.Watch(Context.ActorOf(
                VdfCheckpoints.Props($"vdf{Self.Path.ToStringWithoutAddress()}", resume.Blobs), "checkpoints"));
    }

    protected override void PreRestart(Exception reason, object? message)
    {
        if (_active is { } active)
            Leave(new VdfFailed(active.RunId, $"the prover crashed: {reason.Message}"));
        base.PreRestart(reason, message);
    }

    // Keep the checkpoints, so that a later process can resume the run.
    protected override void PostStop()
    {
        if (_active is { } active)
            Leave(new VdfCancelled(active.RunId));
        _arithmetic.Dispose();
    }

    void OnStart(StartVdf start)
    {
        if (_active is { } active)
        {
            Sender.Tell(active.RunId == start.RunId
                ? Progressed(active)
                : new VdfBusy(start.RunId, active.RunId));
            return;
        }
        if (!start.Profile.Accepts(start.Challenge.Span) || !start.Profile.Accepts(start.Difficulty))
        {
            Context.Parent.Tell(new VdfFailed(
                start.RunId,
                $"VDF profile {start.Profile} does not accept a challenge of {start.Challenge.Length} bytes "
                + $"with T = {start.Difficulty}"));
            return;
        }
        _active = new(start);
        if (IsLong(start) && _checkpoints is { } checkpoints)
            checkpoints.Tell(new VdfCheckpoints.OpenRun(
                start, ProverOptions.CheapestWidth(start.Difficulty, _settings.Workers)));
        else
            Begin(_active, null, 0);
    }

    bool IsLong(StartVdf start) => _settings.Resume is { } resume && start.Difficulty >= resume.DifficultyMin;

    void OnOpened(VdfCheckpoints.RunOpened opened)
    {
        if (_active is not { Run: null } active || active.RunId != opened.RunId)
            return;
        active.IsKept = true;
        Begin(active, opened.Width, opened.BlockTo);
    }

    void Begin(ActiveVdfRun active, int? width, int resumeTo)
    {
        var start = active.Start;
        active.Run = new(
            start.Profile, start.Challenge.Span, start.Difficulty, _arithmetic,
            new(width, _settings.Workers, _settings.FormsBytesMax), resumeTo);
        active.CheckpointAt = Context.System.Scheduler.HighResMonotonicClock.Ticks;
        if (!active.IsPaused)
            Self.Tell(new Slice(active.Token));
    }

    void OnSlice(Slice slice)
    {
        // A slice of a run that ended or was paused meanwhile.
        if (_active is not { Run: { } run } active || !ReferenceEquals(slice.Token, active.Token) || active.IsPaused)
            return;
        var begun = Context.System.Scheduler.HighResMonotonicClock.Ticks;
        var stage = run.Stage;
        var ended = run.Advance(_settings.SliceSquarings);
        var now = Context.System.Scheduler.HighResMonotonicClock.Ticks;
        active.Spent(stage, now - begun);
        if (ended)
        {
            _settings.Metrics?.Proof(active.Stages, run.SelfCheckFailures);
            End(run.Stage == VdfStage.Done
                ? new VdfDone(active.RunId, run.Proof)
                : new VdfFailed(active.RunId, $"{run.SelfCheckFailures} self-checks failed"));
            return;
        }
        // Always report the last squaring: it is a short run's only rate measurement.
        if (now - active.PushedAt >= ProgressInterval.Ticks || (stage == VdfStage.Square && run.Stage != stage))
        {
            active.PushedAt = now;
            var progressed = Progressed(active);
            _settings.Metrics?.Rate(progressed.Progress.PerSecond);
            Context.Parent.Tell(progressed);
        }
        Checkpoint(active, run, now);
        foreach (var share in run.TakeShares())
            active.Workers.Add(Context.Watch(Context.ActorOf(
                ProofShareWorker.Props(_arithmetics, share, active.RunId))));
        if (run.Wanted is { } block)
            Load(new(active.RunId, block), Self);
        active.IsWaiting = run.IsWaiting;
        if (!active.IsWaiting)
            Self.Tell(slice);
    }

    /// <summary>Loads stride forms that did not fit in memory, for the prover or one of its workers.</summary>
    void Load(VdfCheckpoints.LoadForms load, IActorRef replyTo)
    {
        if (_checkpoints is { } checkpoints)
            checkpoints.Tell(load, replyTo);
        else
            replyTo.Tell(new VdfCheckpoints.FormsLoaded(load.RunId, load.Block, null));
    }

    void OnForms(VdfCheckpoints.FormsLoaded loaded)
    {
        if (_active is not { Run: { } run } active || active.RunId != loaded.RunId || run.Wanted != loaded.Block)
            return;
        run.Give(loaded.Checkpoint);
        GoOn(active);
    }

    /// <summary>Wakes a run that was waiting for forms or shares.</summary>
    void GoOn(ActiveVdfRun active)
    {
        if (!active.IsWaiting)
            return;
        active.IsWaiting = false;
        Self.Tell(new Slice(active.Token));
    }

    VdfProgressed Progressed(ActiveVdfRun active)
        => active.Progressed() with { NotResumable = IsLong(active.Start) ? _resumeFault : null };

    void Checkpoint(ActiveVdfRun active, ProverRun run, long now)
    {
        if (!active.IsKept || _settings.Resume is not { } resume
            || active.Outstanding == VdfResume.OutstandingMax
            || run.Position < active.CheckpointPosition + resume.CheckpointSquarings
            || now - active.CheckpointAt < resume.CheckpointSeconds * TimeSpan.TicksPerSecond
            || run.TakeCheckpoint(VdfResume.FormsMax) is not { } checkpoint)
            return;
        active.CheckpointAt = now;
        active.CheckpointPosition = checkpoint.Position;
        active.Outstanding++;
        _checkpoints!.Tell(new VdfCheckpoints.StoreCheckpoint(active.RunId, checkpoint));
    }

    void OnStored(VdfCheckpoints.CheckpointStored stored)
    {
        if (_active is not { } active || active.RunId != stored.RunId)
            return;
        active.Outstanding--;
        _resumeFault = stored.Fault;
        if (stored.Fault is not { } fault)
        {
            active.Run?.Stored(stored.Checkpoint);
            return;
        }
        active.IsKept = false;
        NotResumable(fault);
    }

    void OnShare(ProofShareWorker.ShareDone done)
    {
        if (_active is not { Run: { } run } active || !active.Workers.Remove(Sender))
            return;
        Context.Unwatch(Sender);
        Context.Stop(Sender);
        run.Return(done.Share);
        GoOn(active);
    }

    void OnTerminated(Terminated terminated)
    {
        if (terminated.ActorRef.Equals(_checkpoints))
        {
            _checkpoints = null;
            NotResumable("its journal could not be read or written");
            if (_active is not { } active)
                return;
            active.IsKept = false;
            if (active.Run is not { } run)
                Begin(active, null, 0);
            else if (run.Wanted is { } block)
                Load(new(active.RunId, block), Self);
            foreach (var worker in active.Workers)
                worker.Tell(new VdfCheckpoints.FormsLoaded(active.RunId, ProofShareWorker.AnyBlock, null));
        }
        else if (_active?.Workers.Contains(terminated.ActorRef) == true)
            throw new InvalidOperationException("a VDF proof worker stopped unexpectedly");
    }

    void NotResumable(string why)
    {
        _resumeFault = why;
        Context.GetLogger().Warning("VDF not resumable: {0}", why);
    }

    void SetPaused(ulong runId, bool paused)
    {
        if (_active is not { } active || active.RunId != runId || active.IsPaused == paused)
            return;
        active.IsPaused = paused;
        // A new token: a slice from before the pause may still be in the inbox.
        active.Token = new();
        if (!paused && active.Run is not null)
            Self.Tell(new Slice(active.Token));
    }

    void OnCancel(CancelVdf cancel)
    {
        if (_active is { } active && active.RunId == cancel.RunId)
            End(new VdfCancelled(cancel.RunId));
    }

    /// <summary>Ends the run and discards its checkpoints.</summary>
    void End(object outcome)
    {
        if (_active is { } active && IsLong(active.Start))
            _checkpoints?.Tell(new VdfCheckpoints.EndRun());
        Leave(outcome);
    }

    void Leave(object outcome)
    {
        foreach (var worker in _active!.Workers)
        {
            Context.Unwatch(worker);
            Context.Stop(worker);
        }
        _active.Run?.Dispose();
        _active = null;
        _runsEnded++;
        Context.Parent.Tell(outcome);
    }

    sealed record Slice(object Token);
}
