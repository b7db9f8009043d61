using Akka.Actor;
using QuilActors.Actors.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Systems;

/// <summary>A backoff supervisor for <see cref="EncryptedActor"/>s. A failed child is stopped, so that no stale reply
/// from a store reaches its successor, and is recreated with exponential backoff.</summary>
abstract class BackoffSupervisor : ReceiveActor, IWithTimers
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    readonly Dictionary<string, SupervisedChild> _kept = [];

    protected BackoffSupervisor()
    {
        Receive<Terminated>(ended => OnEnded(ended.ActorRef.Path.Name));
        Receive<Revive>(revive => Start(revive.Name));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected int KeptCount => _kept.Count;

    /// <summary>The child with this name; null during backoff or if there is none.</summary>
    protected IActorRef? Find(string name) => _kept.GetValueOrDefault(name)?.Actor;

    /// <summary>Starts a child unless it is already supervised.</summary>
    /// <returns>Null during backoff.</returns>
    protected IActorRef? Keep(string name, Func<Props> props)
    {
        if (_kept.TryGetValue(name, out var kept))
            kept.Props ??= props;
        else
        {
            _kept[name] = new SupervisedChild { Props = props };
            Start(name);
        }
        return Find(name);
    }

    /// <summary>Stops a child until <see cref="Keep"/> is called for it again.</summary>
    protected void Release(string name)
    {
        if (!_kept.TryGetValue(name, out var kept))
            return;
        if (kept.Actor is { } actor)
            Context.Stop(actor);
        (kept.Actor, kept.Props) = (null, null);
    }

    /// <summary>Called after each start or restart of a child.</summary>
    protected virtual void OnStarted(string name, IActorRef child)
    {
    }

    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    void Start(string name)
    {
        var kept = _kept[name];
        if (kept.Props is null)
        {
            _kept.Remove(name);
            return;
        }
        kept.Actor = Context.Watch(Context.ActorOf(kept.Props(), name));
        kept.Started = Context.System.Scheduler.MonotonicClock;
        OnStarted(name, kept.Actor);
    }

    void OnEnded(string name)
    {
        if (!_kept.TryGetValue(name, out var kept))
            return;
        if (kept.Actor is null)
        {
            Start(name);
            return;
        }
        var wasWell = Context.System.Scheduler.MonotonicClock - kept.Started > 2 * Pauses.Max;
        kept.Pause = wasWell ? Pauses.First : Pauses.After(kept.Pause);
        kept.Actor = null;
        Timers.StartSingleTimer(new Revive(name), new Revive(name), kept.Pause);
    }

    sealed record Revive(string Name);

    sealed class SupervisedChild
    {
        /// <summary>Null once it is released.</summary>
        public Func<Props>? Props { get; set; }

        public IActorRef? Actor { get; set; }

        public TimeSpan Started { get; set; }

        public TimeSpan Pause { get; set; }
    }
}
