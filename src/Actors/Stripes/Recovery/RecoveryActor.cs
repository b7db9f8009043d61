using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/recovery: schedules recovery points, one at a time. The steward makes the periodic ones, and
/// any member those that an operator requests. It has no journal: its state is in the pins and on the holders.
/// </summary>
sealed class RecoveryActor : ReceiveActor
{
    readonly StorageScope _scope;
    readonly IActorRef _steward;
    readonly List<(IActorRef Sender, bool Force)> _waiting = [];
    IActorRef? _worker;
    IActorRef[]? _served;
    Instant _due;
    string? _failure;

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
        });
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
        foreach (var sender in _served ?? [])
        {
            if (finished.Refusal is { } refusal) sender.Tell(refusal);
            else SendStatus(sender);
        }
        _served = null;
        StartRequested();
    }

    void SendStatus(IActorRef sender)
    {
        var (key, failure) = (_scope.Account, _failure);
        Background.Pipe(() => RecoveryState.ReadAsync(_scope), sender, success: state => state.ToView(key, failure),
            failure: RefusalOf);
    }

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
