using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Topics;

/// <summary>One joined topic: passes candidates to the validator and its verdicts to the router. If the validator times
/// out or stops, its pending candidates end as LocalFault. The router bounds their number.</summary>
sealed class TopicActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

    readonly HashSet<long> _open = [];
    readonly Queue<(long Ticket, Instant Deadline)> _byAge = new();
    readonly List<VerdictReached> _verdicts = [];
    readonly Key _topic;
    readonly IActorRef _router, _manager;
    readonly TimeSpan _timeout;
    readonly ILoggingAdapter _log = Context.GetLogger();
    IActorRef _validator;
    long _candidates;

    public TopicActor(Key topic, IActorRef validator, IActorRef router, TimeSpan timeout)
    {
        _topic = topic;
        _validator = validator;
        _router = router;
        _manager = Context.Parent;
        _timeout = timeout;
        Receive<CandidatesArrived>(OnCandidates);
        Receive<Validated>(validated => Finish(validated.Ticket, validated.Verdict));
        Receive<NewValidator>(OnNewValidator);
        Receive<MessageAccepted>(accepted => _validator.Tell(accepted));
        Receive<Terminated>(OnTerminated);
        Receive<Sweep>(_ => OnSweep());
        Receive<Flush>(_ => OnFlush());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["topic"] = $"{_topic}",
        ["validator"] = _validator,
        ["candidates"] = _candidates,
        ["awaiting a verdict"] = _open.Count,
    };

    protected override void PreStart() => Context.Watch(_validator);

    void OnCandidates(CandidatesArrived arrived)
    {
        var deadline = Clock.Steady(Context.System) + _timeout;
        var wasEmpty = _byAge.Count == 0;
        foreach (var item in arrived.Items)
        {
            _candidates++;
            _open.Add(item.Ticket);
            _byAge.Enqueue((item.Ticket, deadline));
            _validator.Tell(new Candidate(item.Ticket, item.Topic, item.Author, item.From, item.Data));
        }
        if (wasEmpty && _byAge.Count > 0)
            Timers.StartSingleTimer(nameof(Sweep), new Sweep(), SweepInterval);
    }

    /// <summary>Ignores duplicate and late verdicts.</summary>
    void Finish(long ticket, Verdict verdict)
    {
        if (!_open.Remove(ticket))
            return;
        // Verdicts already in the mailbox are batched with this one.
        if (_verdicts.Count == 0)
            Self.Tell(new Flush());
        _verdicts.Add(new VerdictReached(ticket, verdict));
    }

    void OnFlush()
    {
        _router.Tell(new VerdictsReached([.. _verdicts]));
        _verdicts.Clear();
    }

    void OnNewValidator(NewValidator join)
    {
        if (join.Validator.Equals(_validator))
            return;
        Context.Unwatch(_validator);
        FailAll();
        _validator = join.Validator;
        Context.Watch(_validator);
    }

    void OnTerminated(Terminated terminated)
    {
        if (!terminated.ActorRef.Equals(_validator))
            return;
        FailAll();
        _manager.Tell(new ValidatorStopped(_topic, _validator));
    }

    void OnSweep()
    {
        var now = Clock.Steady(Context.System);
        var silent = 0;
        while (_byAge.TryPeek(out var oldest) && (oldest.Deadline <= now || !_open.Contains(oldest.Ticket)))
        {
            _byAge.Dequeue();
            if (!_open.Contains(oldest.Ticket))
                continue;
            silent++;
            Finish(oldest.Ticket, Verdict.LocalFault);
        }
        if (_byAge.Count > 0)
            Timers.StartSingleTimer(nameof(Sweep), new Sweep(), SweepInterval);
        if (silent > 0)
            _log.Warning("the validator of {0} did not answer {1} messages within {2}", _topic, silent, _timeout);
    }

    void FailAll()
    {
        foreach (var (ticket, _) in _byAge)
            Finish(ticket, Verdict.LocalFault);
        _byAge.Clear();
    }

    sealed record Flush;

    sealed record Sweep;
}
