using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/recovery: schedules recovery points, one at a time. The steward makes the periodic ones, and
/// any member those that an operator requests. It has no journal: its state is in the pins and on the holders.
/// Meanwhile it renews the header whenever the holders change, and tells the steward whether the phrase works.
/// </summary>
sealed class RecoveryActor : ReceiveActor
{
    /// <summary>While the holders do not change and the phrase works, it is checked once in this many polls.</summary>
    const int PollsPerCheck = 6;

    /// <summary>This many failed attempts in a row are a problem of the storage's health.</summary>
    const int FailuresMax = 3;

    readonly StorageScope _scope;
    readonly IActorRef _steward;
    readonly List<(IActorRef Sender, bool Force)> _waiting = [];
    IActorRef? _worker;
    IActorRef[]? _served;
    Instant _due;
    string? _failure;
    int _failures;
    (IReadOnlyList<(HolderRecord, bool)> Holders, Instant Due) _checked = ([], default);
    bool _isChecking;

    RecoveryActor(StorageScope scope, IActorRef steward)
    {
        (_scope, _steward) = (scope, steward);
        Receive<GetAccountStatus>(_ => SendStatus(Sender));
        Receive<MakeRecoveryPoint>(make =>
        {
            _waiting.Add((Sender, make.Force));
            StartRequested();
        });
        Receive<StewardRoundEnded>(round =>
        {
            if (round.IsSteward && _served is null && Clock.Steady(Context.System) >= _due)
                Start(new Update(round.PinsHoldSpace), []);
            if (round.IsSteward)
                CheckIfDue(round.Holders);
        });
        Receive<Checked>(OnChecked);
        Receive<Finished>(OnFinished);
    }

    public static Props Props(StorageScope scope, IActorRef steward)
        => NodeProps.Of(() => new RecoveryActor(scope, steward));

    static StorageRefused RefusalOf(Exception failure) => failure.GetBaseException() switch
    {
        RecoveryException { Fault: RecoveryFault.Conflict } e => new(StorageRefusal.Conflict, $"{e.Message}; {e.Hint}"),
        RecoveryException e => new(StorageRefusal.Unavailable, $"{e.Message}; {e.Hint}"),
        var other => new(StorageRefusal.Unavailable, other.Message),
    };

    void CheckIfDue(IReadOnlyList<(HolderRecord, bool)> holders)
    {
        if (_isChecking || (Clock.Steady(Context.System) < _checked.Due && holders.SequenceEqual(_checked.Holders)))
            return;
        (_isChecking, _checked.Holders) = (true, holders);
        Background.Pipe(new HeaderKeeper(_scope).RenewAsync, Self,
            success: state => new Checked(state.Phrase, state.Obstacle() is null
                && (state.Renewal is null || state.IsUnreadable)),
            failure: _ => new Checked(null, NeedsPoint: false));
    }

    void OnChecked(Checked result)
    {
        var now = Clock.Steady(Context.System);
        var poll = (_scope.Ports.Storage ?? StorageTuning.Of(_scope.Ports.Genesis.Profile)).PollInterval;
        var isSettled = result is { Phrase.Problem: null, NeedsPoint: false };
        (_isChecking, _checked.Due) = (false, now + (isSettled ? PollsPerCheck * poll : poll));
        if (result.NeedsPoint && now + poll < _due)
            _due = now + poll;
        var stall = _failures < FailuresMax ? null : $"new recovery points keep failing: {_failure}";
        if (result.Phrase is { } phrase)
            _steward.Tell(phrase with { Problem = phrase.Problem ?? stall });
    }

    // A running attempt cannot serve a new request, because its cut is older.
    void StartRequested()
    {
        if (_served is not null || _waiting.Count == 0)
            return;
        Start(new MakeRecoveryPoint(_waiting.Exists(static one => one.Force)),
            [.. _waiting.Select(static one => one.Sender)]);
        _waiting.Clear();
    }

    void Start(object job, IActorRef[] senders)
    {
        _served = senders;
        _worker ??= Context.ActorOf(
            NodeProps.Of(() => new Worker(_scope, _steward)).WithDispatcher(NodeSystem.PinnedDispatcher), "writer");
        _worker.Tell(job);
    }

    void OnFinished(Finished finished)
    {
        if (finished.Refusal?.Message is { } failure && failure != _failure)
            Context.GetLogger().Warning("no recovery point was made: {0}", failure);
        (_failure, _due) = (finished.Refusal?.Message, Clock.Steady(Context.System) + finished.Pause);
        _failures = _failure is null ? 0 : _failures + 1;
        foreach (var sender in _served ?? [])
        {
            if (finished.Refusal is { } refusal) sender.Tell(refusal);
            else SendStatus(sender);
        }
        // The new header may name the holders of a moment ago.
        (_served, _checked.Holders) = (null, []);
        StartRequested();
    }

    void SendStatus(IActorRef sender)
    {
        var (key, failure) = (_scope.Account, _failure);
        Background.Pipe(() => RecoveryState.ReadAsync(_scope), sender, success: state => state.ToView(key, failure),
            failure: RefusalOf);
    }

    /// <param name="NeedsPoint">Only a new recovery point can make the phrase work with the present holders.</param>
    sealed record Checked(RecoveryReadiness? Phrase, bool NeedsPoint);

    sealed record Update(bool IsChanged);

    /// <param name="Pause">Until the next periodic attempt.</param>
    sealed record Finished(TimeSpan Pause, StorageRefused? Refusal = null);

    /// <summary>Runs the writer on a thread of its own, since it reads and compresses all metadata.</summary>
    sealed class Worker : ReceiveActor
    {
        readonly RecoveryWriter _writer;

        public Worker(StorageScope scope, IActorRef steward)
        {
            _writer = new RecoveryWriter(Context.System, scope, steward);
            ReceiveAsync(Background.Handler<MakeRecoveryPoint>(
                make => ReportAsync(() => _writer.MakeAsync(make.Force))));
            ReceiveAsync(Background.Handler<Update>(
                update => ReportAsync(() => _writer.UpdateAsync(update.IsChanged))));
        }

        async Task ReportAsync(Func<Task<TimeSpan>> work)
        {
            var (parent, log, interval) = (Context.Parent, Context.GetLogger(), _writer.Tuning.RecoveryInterval);
            try
            {
                parent.Tell(new Finished(await work()));
            }
            catch (Exception e)
            {
                if (e is not (RecoveryException or StorageUnavailableException or AskTimeoutException
                    or OperationCanceledException))
                    log.Error(e, "making a recovery point failed");
                parent.Tell(new Finished(interval / 4, RefusalOf(e)));
            }
        }
    }
}
