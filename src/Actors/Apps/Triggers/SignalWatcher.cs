using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_signals: follows the service table's <see cref="Signals"/> with the node's only long poll
/// for them, and notifies the workers that have subscribed.</summary>
sealed class SignalWatcher : ReceiveActor, IWithTimers, IInspectable
{
    public const string Name = "_signals";

    static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>How often it forgets what it has seen, and reads all signals that are set.</summary>
    static readonly TimeSpan RescanInterval = TimeSpan.FromMinutes(1);

    readonly AppScope _scope;
    readonly Dictionary<string, List<IActorRef>> _subscribers = [];

    /// <summary>The signals that may be set, for workers that subscribe later.</summary>
    readonly HashSet<string> _seen = [];
    long _cursor;
    Instant _rescanAt;

    SignalWatcher(AppScope scope)
    {
        _scope = scope;
        Receive<Subscribe>(subscribe => Add(subscribe.Signal, Sender));
        Receive<WorkerStopped>(stopped =>
        {
            if (_subscribers[stopped.Signal] is var workers && workers.Remove(stopped.Worker) && workers.Count == 0)
                _subscribers.Remove(stopped.Signal);
        });
        Receive<Polled>(OnPolled);
        Receive<Retry>(_ => Poll());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AppScope scope) => NodeProps.Of(() => new SignalWatcher(scope));

    public static ICanTell Find(AppScope scope) => scope.System.ActorSelection(scope.Os.Path / "apps" / Name);

    public IReadOnlyDictionary<string, object?> Inspect()
        => new Dictionary<string, object?> { ["signals"] = _subscribers.Count, ["cursor"] = _cursor };

    protected override void PreStart()
    {
        Context.System.EventStream.Publish(new Started());
        Context.ActorOf(BucketTriggerSync.Props(_scope), "buckets");
        Poll();
    }

    void Add(string signal, IActorRef worker)
    {
        if (!_subscribers.TryGetValue(signal, out var workers))
            _subscribers[signal] = workers = [];
        if (!workers.Contains(worker))
            workers.Add(Context.WatchWith(worker, new WorkerStopped(signal, worker)));
        if (_seen.Contains(signal))
            worker.Tell(new Signalled());
    }

    void Poll()
    {
        if (Clock.Steady(Context.System) is var now && now >= _rescanAt)
        {
            (_cursor, _rescanAt) = (0, now + RescanInterval);
            _seen.Clear();
        }
        Background.Pipe(() => PollAsync(_cursor), Self, failure: _ => new Polled(null));
    }

    async Task<Polled> PollAsync(long cursor)
    {
        var answer = await _scope.AskTableAsync(TriggerCalls.PollSignals(cursor));
        return new(answer.IsRefusal ? null : TriggerJson.Default.Decode<SignalPage>(answer));
    }

    void OnPolled(Polled polled)
    {
        if (polled.Page is not { } page)
        {
            Timers.StartSingleTimer(nameof(Retry), new Retry(), RetryDelay);
            return;
        }
        _cursor = page.Cursor;
        _seen.UnionWith(page.Names);
        foreach (var worker in page.Names.SelectMany(name => _subscribers.GetValueOrDefault(name) ?? []))
            worker.Tell(new Signalled());
        Poll();
    }

    /// <summary>The sender gets <see cref="Signalled"/> until it stops. It may subscribe to one signal.</summary>
    public sealed record Subscribe(string Signal) : IDeadLetterSuppression;

    public sealed record Signalled : IDeadLetterSuppression;

    /// <summary>On the event stream: workers must subscribe again.</summary>
    public sealed record Started : IDeadLetterSuppression;

    sealed record WorkerStopped(string Signal, IActorRef Worker);

    sealed record Polled(SignalPage? Page) : IDeadLetterSuppression;

    sealed record Retry;
}
