using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/APP/CLASS: routes this node's calls to the actors of one class, and activates and passivates
/// those that run here.</summary>
sealed class ActorClass : ReceiveActor, IWithTimers, IInspectable, IMailboxOutput<IActorRef>
{
    /// <summary>No id has this name, because the plus sign would be escaped.</summary>
    const string PollerName = "+queue";
    const int DeliveriesMax = 8;

    readonly AppScope _scope;
    readonly string _class;
    readonly ActorRouter _router;
    readonly ActorMailboxes<IActorRef> _mailboxes;
    readonly Dictionary<ActorKey, IActorRef> _actors = [];
    DeployedApp _app;
    IActorRef? _poller;

    ActorClass(AppScope scope, DeployedApp app, string className)
    {
        (_scope, _app, _class, _router, _mailboxes) = (scope, app, className, new(scope), new(this));
        Receive<ActorHostCall>(OnHostCall);
        Receive<PeerRequest>(OnRequest);
        Receive<MethodFinished>(finished =>
        {
            _mailboxes.OnHandled(KeyOf(Sender), finished.Reply, Now);
            SchedulePassivation();
        });
        Receive<PassivationDue>(_ =>
        {
            _mailboxes.OnTick(Now);
            SchedulePassivation();
        });
        Receive<Terminated>(stopped =>
        {
            Invariant.Require(!stopped.ActorRef.Equals(_poller), "the poller runs as long as its actor class");
            _actors.Remove(KeyOf(stopped.ActorRef));
            _mailboxes.OnStopped(KeyOf(stopped.ActorRef), Now);
        });
        Receive<AppChanged>(changed =>
        {
            _app = changed.App;
            _poller?.Tell(changed);
            StartPoller();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    Instant Now => Clock.Steady(_scope.System);

    public static Props Props(AppScope scope, DeployedApp app, string className)
        => NodeProps.Of(() => new ActorClass(scope, app, className));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["active"] = _mailboxes.Active,
        ["waiting"] = _mailboxes.Waiting,
    };

    void IMailboxOutput<IActorRef>.Run(ActorRequest request, Instant deadline)
    {
        var key = request.Message.Actor;
        if (!_actors.TryGetValue(key, out var actor))
            actor = _actors[key] = Context.Watch(Context.ActorOf(StatefulActor.Props(_scope), key.PathName));
        actor.Tell(new RunMethod(_app, request, deadline));
    }

    void IMailboxOutput<IActorRef>.Passivate(ActorKey actor) => Context.Stop(_actors[actor]);

    public void Reply(IActorRef sender, ActorReply reply) => sender.Tell(new PeerResponse(ActorCalls.Encode(reply)));

    protected override void PreStart() => StartPoller();

    protected override void PostStop() => _mailboxes.Close();

    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    ActorKey KeyOf(IActorRef actor) => new(_class, Uri.UnescapeDataString(actor.Path.Name));

    void OnHostCall(ActorHostCall asked)
    {
        var sender = Sender;
        Background.Pipe(() => Background.OfNode(Context.System).RunAsync(() => _router.CallAsync(asked.Call)), sender,
            success: reply => new HostCallAnswered(reply.ToResponse()));
    }

    void OnRequest(PeerRequest received)
    {
        if (ActorCalls.Decode<ActorRequest>(received.Payload.Span) is { } request
            && request.Message.Actor.Class == _class)
            _mailboxes.OnRequest(request, Sender, Now);
        else
            Reply(Sender, ActorReply.Retry("a member could not read the request; run the same release on all"));
    }

    /// <summary>All classes of an app share one queue, which the first of them polls.</summary>
    void StartPoller()
    {
        if (_poller is not null || ActorSetup.ClassesOf(_app.Manifest).FirstOrDefault() != _class)
            return;
        var settings = new PollerSettings(
            AppNames.ActorQueue(_app.Name), batch => _router.DeliverAsync(batch.App, batch.Messages.Single()))
        {
            BatchSize = 1,
            Concurrency = DeliveriesMax,
            Pool = null,
        };
        _poller = Context.Watch(Context.ActorOf(QueuePoller.Props(_scope, _app, settings), PollerName));
    }

    void SchedulePassivation()
    {
        if (_mailboxes.NextPassivation is { } due && !Timers.IsTimerActive(nameof(PassivationDue)))
        {
            var delay = TimeSpan.FromSeconds(Math.Max(1, (due - Now).TotalSeconds));
            Timers.StartSingleTimer(nameof(PassivationDue), new PassivationDue(), delay);
        }
    }

    sealed record PassivationDue : IDeadLetterSuppression;
}
