using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Admin;

/// <summary>Inspects a running actor system from any thread, and carries out operator commands on its actors.</summary>
sealed class Inspector
{
    readonly InspectedActors _all;

    Inspector(ActorSystem system) => _all = InspectedActors.Of(system);

    /// <summary>Creates an inspector for the system.</summary>
    public static Inspector Of(ActorSystem system) => new(system);

    /// <summary>The actor at <paramref name="path"/> (<c>/user/a</c>) and what is below it, down to
    /// <paramref name="depth"/> levels, at most <paramref name="limit"/> actors, the upper levels first; null if there
    /// is none.</summary>
    public ActorView? Tree(string path = "/", int depth = int.MaxValue, int limit = int.MaxValue)
        => Tree(path, depth, limit, withPrivate: true);

    /// <param name="withPrivate">Whether the <see cref="PrivateActors"/> are included.</param>
    internal ActorView? Tree(string path, int depth, int limit, bool withPrivate)
        => Find(path, withPrivate) is { } top ? ActorLister.Tree(top, Queues(withPrivate), depth, limit) : null;

    /// <summary>A page of the actors at and below <see cref="ActorQuery.Path"/>; null if there is no such actor.
    /// </summary>
    /// <exception cref="FormatException"><see cref="ActorQuery.After"/> is not a valid cursor.</exception>
    public ActorPageView? List(ActorQuery query) => List(query, withPrivate: true);

    internal ActorPageView? List(ActorQuery query, bool withPrivate)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(query.Limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(query.Limit, ActorQuery.LimitMax);
        return Find(query.Path, withPrivate) is { } top ? ActorLister.List(top, Queues(withPrivate), query) : null;
    }

    InspectedQueue? Find(string path, bool withPrivate)
        => _all.Find(path) is { } found && (withPrivate || !PrivateActors.Contains(found.Path)) ? found : null;

    IReadOnlyList<InspectedQueue> Queues(bool withPrivate)
        => withPrivate ? _all.Queues : [.. _all.Queues.Where(static one => !PrivateActors.Contains(one.Path))];

    /// <summary>The reference at <paramref name="path"/>; null if there is none.</summary>
    public IActorRef? Resolve(string path) => _all.Find(path)?.Owner;

    /// <summary>Ends the actor at <paramref name="path"/>; false if there is none.</summary>
    public bool Stop(string path) => Change(path, static (actor, _) => actor.Stop());

    /// <summary>Whether <paramref name="actor"/> has terminated or does so within
    /// <paramref name="patience"/>.</summary>
    public static async Task<bool> Gone(IActorRef actor, TimeSpan patience)
    {
        using var late = new CancellationTokenSource(patience);
        try
        {
            return await actor.WatchAsync(late.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Restarts the actor at <paramref name="path"/> as its supervisor would; false if there is
    /// none.</summary>
    public bool Restart(string path) => Change(path, static (actor, _) =>
    {
        actor.Suspend();
        actor.Restart(new OperatorRestartException());
    });

    /// <summary>The actor at <paramref name="path"/> and those below it handle no messages until they are resumed;
    /// false if there is none.</summary>
    public bool Suspend(string path) => Change(path, static (actor, queue) =>
    {
        lock (queue)
            queue.Suspensions++;
        actor.Suspend();
    });

    /// <summary>Undoes one <see cref="Suspend"/>; false if the actor is missing or was not suspended. Suspensions for a
    /// journal write or an async handler are not affected.</summary>
    public bool Resume(string path)
    {
        if (_all.Find(path) is not { Owner: { } actor } queue)
            return false;
        lock (queue)
        {
            if (queue.Suspensions == 0)
                return false;
            queue.Suspensions--;
        }
        actor.Resume();
        return true;
    }

    /// <summary>Returns the details of the actor at <paramref name="path"/>; null if there is none. On a timeout,
    /// returns only what is visible from outside the actor.</summary>
    public async Task<ActorDetailView?> Details(string path, TimeSpan timeout)
    {
        if (_all.Find(path) is not { Owner: not null } queue)
            return null;
        var persistent = queue.Cell is { } cell ? CellAccess.ActorOf(cell) as Eventsourced : null;
        var seen = new ActorDetailView
        {
            Actor = ActorLister.Tree(queue, _all.Queues, 1, ActorQuery.LimitMax),
            PersistenceId = persistent?.PersistenceId ?? "",
            SequenceNumber = (ulong)(persistent?.LastSequenceNr ?? 0),
        };
        try
        {
            return (ActorDetailView?)await AskAsync(queue, queue => DetailsOf(queue.Cell!, seen), timeout);
        }
        catch (ActorBusyException e)
        {
            return seen with { Busy = e.Message };
        }
    }

    /// <summary>Shows messages of the actor at <paramref name="path"/> until the result is disposed; null if there is
    /// no such actor.</summary>
    /// <param name="path">E.g. <c>/user/a</c>.</param>
    /// <param name="direction">Which messages.</param>
    /// <param name="perSecondMax">Messages shown in one second; others are counted.</param>
    /// <param name="sink">Called on actor threads; must be fast and must not throw.</param>
    /// <exception cref="InvalidOperationException">Eight traces are already running.</exception>
    public ActorTrace? Trace(string path, TraceDirection direction, int perSecondMax, Action<TraceLine> sink)
    {
        if (_all.Find(path) is not { Owner: { } actor })
            return null;
        var trace = new ActorTrace(_all.Traces, actor, direction, perSecondMax, sink);
        return _all.Traces.TryAdd(trace)
            ? trace
            : throw new InvalidOperationException($"at most {ActorTraces.TracesMax} traces can run at once");
    }

    /// <exception cref="ActorBusyException">It did not answer in time.</exception>
    internal static async Task<object?> AskAsync(
        InspectedQueue queue, Func<InspectedQueue, object?> ask, TimeSpan timeout)
    {
        queue.Mark();
        try
        {
            return (await queue.Owner!.Ask<InspectionReply>(new InspectionRequest(ask), timeout)).Value;
        }
        catch (AskTimeoutException)
        {
            throw new ActorBusyException(queue.Suspensions > 0
                ? "suspended"
                : $"busy: OnReceive({queue.Cell?.CurrentMessage?.GetType().Name}) for "
                    + $"{queue.BusyFor.TotalMilliseconds:0} ms");
        }
    }

    internal static IReadOnlyList<NamedValue> StateOf(ActorBase? actor) => actor is IInspectable shown
        ? [.. shown.Inspect().OrderBy(static pair => pair.Key, StringComparer.Ordinal)
            .Select(static pair => new NamedValue(pair.Key, StateText.Of(pair.Value)))]
        : [];

    static ActorDetailView DetailsOf(ActorCell cell, ActorDetailView seen)
    {
        var actor = CellAccess.ActorOf(cell);
        var timers = new List<string>((actor as IWithTimers)?.Timers.ActiveTimers.Select(StateText.Of) ?? []);
        if (cell.ReceiveTimeout is { } timeout)
            timers.Add($"receive timeout {timeout.TotalSeconds:0.###} s");
        return seen with
        {
            Inspectable = actor is IInspectable,
            State =
            [
                .. StateOf(actor),
                .. ActorWork.StateOf(cell).Select(static one => new NamedValue(one.Name, StateText.Of(one.Value))),
            ],
            Behaviours = [cell.Props.Type.Name],
            Watchers = [.. CellAccess.WatchersOf(cell).Select(PathOf)],
            Watching = [.. CellAccess.WatchedBy(cell).Select(PathOf)],
            Timers = timers,
        };
    }

    static string PathOf(IActorRef actor) => actor.Path.ToStringWithoutAddress();

    bool Change(string path, Action<ActorRefWithCell, InspectedQueue> change)
    {
        if (_all.Find(path) is not { Owner: { } actor } queue || actor.Path.Elements.Count < 2)
            return false;
        change(actor, queue);
        return true;
    }
}

/// <summary>The cause recorded for a restart that an operator requested.</summary>
sealed class OperatorRestartException() : AkkaException("restart requested by the operator");

/// <summary>An actor did not answer in time; the message says what it is doing and for how long.</summary>
sealed class ActorBusyException(string message) : TimeoutException(message);
