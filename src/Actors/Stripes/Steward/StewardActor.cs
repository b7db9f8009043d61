using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/steward: runs a <see cref="Steward"/> one step at a time, and answers
/// <see cref="StewardRequest"/> meanwhile. A member that is not elected runs only jobs for recovery points, and surveys
/// while it is ineligible, to notice when that ends.</summary>
sealed class StewardActor : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>After this many failed rounds in a row, the member is ineligible for as many poll intervals.</summary>
    const int FailuresMax = 3;

    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly IStewardPorts _ports;
    readonly Func<DealRound>? _newDeals;
    readonly List<(IActorRef Sender, StewardOrders Orders)> _waiting = [];
    readonly List<SuspectPiece> _suspects = [];
    readonly Queue<Job> _jobs = new();
    Steward _steward;
    StewardReport _report = StewardReport.Idle;
    (int Count, string Reason, Instant Until) _failures;
    RecoveryReadiness _phrase = RecoveryReadiness.Unchecked;
    bool _isElected, _isBusy;

    StewardActor(IStewardPorts ports, Func<DealRound>? newDeals)
    {
        (_ports, _newDeals, _steward) = (ports, newDeals, new Steward(ports, newDeals?.Invoke()));
        Receive<StewardElected>(OnElected);
        Receive<StewardRequest>(OnRequest);
        Receive<StripeBlocksNow>(_ => Enqueue(Flush()));
        Receive<StripeData>(data
            => Enqueue(async steward => new DataStriped(await steward.StripeDataAsync(data.SealedBlocks))));
        Receive<LiftFence>(_ => Enqueue(static async steward =>
        {
            await steward.LiftFenceAsync();
            return Akka.Done.Instance;
        }));
        Receive<StripeNarrowly>(some
            => Enqueue(async steward => new DataStriped(await steward.StripeNarrowlyAsync(some.Blocks))));
        Receive<RecoveryReadiness>(phrase => _phrase = phrase);
        Receive<RoundDue>(_ => StartRound());
        Receive<Surveyed>(OnSurveyed);
        Receive<Worked>(OnWorked);
        Receive<JobAdvanced>(advanced =>
        {
            if (advanced.Answer is null) _jobs.Enqueue(advanced.Job);
            else advanced.Job.Sender.Tell(advanced.Answer);
            EndRound(TimeSpan.Zero);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(IStewardPorts ports, Func<DealRound>? newDeals = null)
        => NodeProps.Of(() => new StewardActor(ports, newDeals));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["elected"] = _isElected,
        ["eligible"] = _report.IsEligible,
        ["at work"] = _isBusy,
        ["jobs waiting"] = _jobs.Count,
    };

    void OnElected(StewardElected elected)
    {
        (var wasElected, _isElected) = (_isElected, elected.IsThisMember);
        if (_isElected && !wasElected)
            StartRound();
        else if (!_isElected && !_isBusy && _report is { IsEligible: true, Status.Steward: not null })
            (_steward, _report) = (new Steward(_ports, _newDeals?.Invoke()), StewardReport.Idle);
    }

    void OnRequest(StewardRequest request)
    {
        _suspects.AddRange(request.Suspects.Take(StewardRequest.SuspectsMax - _suspects.Count));
        if (request.Orders == StewardOrders.None)
        {
            Sender.Tell(_report);
            return;
        }
        // The sender's election is newer than this member's own.
        _isElected = true;
        _waiting.Add((Sender, request.Orders));
        StartRound();
    }

    Func<Steward, Task<object?>> Flush()
    {
        Instant? newest = null;
        return async steward =>
        {
            newest ??= await _ports.QueryAsync(static catalog => catalog.Unstriped().LastOrDefault().Written);
            return await steward.FlushAsync(newest.Value) is { } left ? new BlocksStriped(left) : null;
        };
    }

    void Enqueue(Func<Steward, Task<object?>> step)
    {
        _jobs.Enqueue(new Job(Sender, step));
        StartRound();
    }

    void StartRound()
    {
        if (_isBusy || (!_isElected && _report.IsEligible && _jobs.Count + _waiting.Count == 0))
            return;
        _isBusy = true;
        IActorRef[] senders = [.. _waiting.Select(static one => one.Sender)];
        var orders = _waiting.Aggregate(StewardOrders.None, static (all, one) => all | one.Orders);
        _steward.OnPhraseChecked(_phrase);
        _suspects.ForEach(_steward.OnFailedRead);
        _suspects.Clear();
        _waiting.Clear();
        Background.Pipe(() => _steward.SurveyAsync(orders), Self,
            success: status => new Surveyed(new StewardReport(true, status, []), senders),
            failure: e => new Surveyed(StewardReport.Failed(ReasonOf(e)), senders));
    }

    void OnSurveyed(Surveyed surveyed)
    {
        _report = _failures.Count >= FailuresMax && _ports.Steady < _failures.Until
            ? surveyed.Report.WithFailure(_failures.Reason)
            : surveyed.Report with { IsEligible = surveyed.Report.IsEligible && !_steward.IsCutOff };
        foreach (var sender in surveyed.Senders)
            sender.Tell(
                _report with { Unreadable = [.. _steward.Census.Unreadable.Take(StewardReport.UnreadableMax)] });
        if (_isElected && surveyed.Report.IsEligible)
        {
            Background.Pipe(() => _steward.WorkAsync(), Self, success: pause => new Worked(pause, null),
                failure: e => new Worked(_ports.Tuning.RoundInterval, ReasonOf(e)));
        }
        else
            AdvanceJob(_ports.Tuning.RoundInterval);
    }

    void OnWorked(Worked worked)
    {
        _failures = worked.Failure is { } reason
            ? (_failures.Count + 1, reason, _ports.Steady + (FailuresMax * _ports.Tuning.PollInterval))
            : default;
        var isSteward = _isElected && _report.Status.Code is not null && !_steward.IsFenced;
        Context.Parent.Tell(new StewardRoundEnded(isSteward, _steward.Census.NeedsRecoveryPoint, _steward.Holders));
        AdvanceJob(worked.Pause);
    }

    // One step for each round, so that a long job does not hold up repairs.
    void AdvanceJob(TimeSpan pause)
    {
        if (_jobs.TryDequeue(out var job))
        {
            Background.Pipe(() => job.Step(_steward), Self, success: answer => new JobAdvanced(job, answer),
                failure: e => new JobAdvanced(job, new StorageRefused(StorageRefusal.Unavailable, ReasonOf(e))));
        }
        else
            EndRound(pause);
    }

    void EndRound(TimeSpan pause)
    {
        _isBusy = false;
        if (pause > TimeSpan.Zero && _waiting.Count == 0)
            Timers.StartSingleTimer(nameof(RoundDue), new RoundDue(), pause);
        else
            StartRound();
    }

    string ReasonOf(Exception failure)
    {
        if (failure.GetBaseException() is StorageUnavailableException expected)
            return expected.Message;
        _log.Error(failure, "a step of the steward failed");
        return "the steward failed; see `quil log`";
    }

    /// <param name="Step">Returns the answer, or null if it must run again.</param>
    sealed record Job(IActorRef Sender, Func<Steward, Task<object?>> Step);

    sealed record RoundDue;

    sealed record Surveyed(StewardReport Report, IActorRef[] Senders);

    sealed record Worked(TimeSpan Pause, string? Failure);

    sealed record JobAdvanced(Job Job, object? Answer);
}
