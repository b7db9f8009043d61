using Akka.Actor;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Inspection;

/// <summary>The traces of one system. Thread-safe.</summary>
sealed class ActorTraces(ActorSystem system)
{
    /// <summary>The maximum number of concurrent traces.</summary>
    public const int TracesMax = 8;

    volatile ActorTrace[] _open = [];

    public ActorSystem System => system;

    public bool TryAdd(ActorTrace trace)
    {
        lock (this)
        {
            if (_open.Length == TracesMax)
                return false;
            _open = [.. _open, trace];
            return true;
        }
    }

    public void Remove(ActorTrace trace)
    {
        lock (this)
            _open = [.. _open.Where(open => open != trace)];
    }

    /// <summary>Called on the thread that handles the message.</summary>
    public void See(IActorRef receiver, object message, IActorRef? sender)
    {
        foreach (var trace in _open)
            trace.See(receiver, message, sender);
    }
}

/// <summary>Which messages of an actor a trace shows.</summary>
enum TraceDirection
{
    /// <summary>Those it handles.</summary>
    In,

    /// <summary>Those it sent, seen where another actor handles them or an ask is answered.</summary>
    Out,

    /// <summary>Both.</summary>
    Both,
}

/// <summary>Traces one actor's messages, across restarts, until disposed.</summary>
sealed class ActorTrace : IDisposable
{
    readonly ActorTraces _all;
    readonly IActorRef _actor;
    readonly Action<TraceLine> _sink;
    readonly TraceDirection _direction;
    readonly int _perSecondMax;
    readonly Lock _gate = new();
    long _second;
    int _shown;
    long _skipped;

    internal ActorTrace(
        ActorTraces all, IActorRef actor, TraceDirection direction, int perSecondMax, Action<TraceLine> sink)
        => (_all, _actor, _direction, _perSecondMax, _sink) = (all, actor, direction, perSecondMax, sink);

    /// <summary>The number of messages dropped by the rate limit.</summary>
    public long Skipped => Interlocked.Read(ref _skipped);

    /// <inheritdoc />
    public void Dispose() => _all.Remove(this);

    internal void See(IActorRef receiver, object message, IActorRef? sender)
    {
        var isIn = _direction != TraceDirection.Out && _actor.Equals(receiver);
        var isOut = _direction != TraceDirection.In && _actor.Equals(sender);
        if (!isIn && !isOut)
            return;
        if (!IsWithinRate())
        {
            Interlocked.Increment(ref _skipped);
            return;
        }
        message = InspectedQueue.Unwrap(message);
        _sink(new TraceLine(Clock.Now(_all.System), isIn ? "in" : "out", PathOf(sender), PathOf(receiver),
            message.GetType().Name, TextOf(message), Skipped));
    }

    /// <summary>An exception while formatting a message must not fail the actor.</summary>
    internal static string TextOf(object message)
    {
        try
        {
            return StateText.Of(message);
        }
        catch (Exception e)
        {
            return $"<{e.GetType().Name}>";
        }
    }

    static string PathOf(IActorRef? actor)
        => actor is null || actor.IsNobody() ? "" : actor.Path.ToStringWithoutAddress();

    bool IsWithinRate()
    {
        var second = (long)_all.System.Scheduler.MonotonicClock.TotalSeconds;
        lock (_gate)
        {
            if (second != _second)
                (_second, _shown) = (second, 0);
            return _shown++ < _perSecondMax;
        }
    }
}
