namespace QuilActors.Engine;

/// <summary>An actor of Akka.NET whose handlers are declared by type.</summary>
public abstract class ReceiveActor : Akka.Actor.ReceiveActor, Akka.Actor.IWithTimers
{
    Akka.Actor.ITimerScheduler Akka.Actor.IWithTimers.Timers
    {
        get => field!;
        set
        {
            field = value;
            if (this is IWithTimers actor)
                actor.Timers = new TimerScheduler(value);
        }
    }

    /// <summary>The actor itself.</summary>
    protected new IActorRef Self => ActorRef.Of(base.Self);

    /// <summary>The sender of the current message.</summary>
    protected new IActorRef Sender => ActorRef.Of(base.Sender);
}

/// <summary>An actor with timers, which are cancelled when it stops.</summary>
public interface IWithTimers
{
    /// <summary>Set before the actor starts.</summary>
    ITimerScheduler Timers { get; set; }
}

/// <summary>The timers of one actor.</summary>
public interface ITimerScheduler
{
    /// <summary>Sends the actor a message periodically.</summary>
    void StartPeriodicTimer(object key, object msg, TimeSpan interval);

    /// <summary>Sends the actor a message periodically, after an initial delay.</summary>
    void StartPeriodicTimer(object key, object msg, TimeSpan initialDelay, TimeSpan interval);

    /// <summary>Sends the actor a message once.</summary>
    void StartSingleTimer(object key, object msg, TimeSpan timeout);

    /// <summary>Whether that timer runs.</summary>
    bool IsTimerActive(object key);

    /// <summary>Cancels a timer.</summary>
    void Cancel(object key);

    /// <summary>Cancels all timers.</summary>
    void CancelAll();
}

sealed class TimerScheduler(Akka.Actor.ITimerScheduler timers) : ITimerScheduler
{
    public void StartPeriodicTimer(object key, object msg, TimeSpan interval)
        => timers.StartPeriodicTimer(key, msg, interval);

    public void StartPeriodicTimer(object key, object msg, TimeSpan initialDelay, TimeSpan interval)
        => timers.StartPeriodicTimer(key, msg, initialDelay, interval);

    public void StartSingleTimer(object key, object msg, TimeSpan timeout)
        => timers.StartSingleTimer(key, msg, timeout);

    public bool IsTimerActive(object key) => timers.IsTimerActive(key);

    public void Cancel(object key) => timers.Cancel(key);

    public void CancelAll() => timers.CancelAll();
}
