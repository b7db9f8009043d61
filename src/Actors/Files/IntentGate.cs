using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files.Intents;

namespace QuilActors.Actors.Files;

/// <summary>What a request waits for.</summary>
enum IntentWait
{
    /// <summary>A consistent view of the intents.</summary>
    Readable,

    /// <summary>No undecided write is visible.</summary>
    Decided,

    /// <summary>No intent is open.</summary>
    Closed,
}

/// <summary>Holds requests back while a fenced write of their bucket or key is under way. Its writer normally ends it
/// within a few round trips; otherwise this node resolves it. Part of the files manager's actor.</summary>
sealed class IntentGate(IActorContext context, Func<IntentSubject, IntentView?> viewOf, Func<FencedWriter> newWriter)
{
    const int ResolveAfterRoundTrips = 4;

    static readonly TimeSpan ResolveAfter = TimeSpan.FromMilliseconds(250);

    // A subject stays here for as long as its timer or its resolution is running.
    readonly SortedDictionary<IntentSubject, List<Waiter>> _waiting = new(
        Comparer<IntentSubject>.Create(static (one, other) => one.Address.CompareTo(other.Address)));

    public int Count { get; private set; }

    TimeSpan Now => context.System.Scheduler.MonotonicClock;

    /// <summary>Runs the action now or later, or sends the sender a <see cref="FilesFailed"/>.</summary>
    public void When(IntentSubject subject, IntentWait wait, IActorRef sender, Action<IntentView> then)
    {
        if (viewOf(subject) is { } view && IsOver(wait, view))
        {
            then(view);
            return;
        }
        if (Count >= FilesManager.WaitingMax)
        {
            sender.Tell(new FilesFailed(FilesError.Busy, $"{Count} requests wait for writes in progress; try again"));
            return;
        }
        if (!_waiting.TryGetValue(subject, out var waiters))
        {
            _waiting.Add(subject, waiters = []);
            StartTimer(subject);
        }
        waiters.Add(new Waiter(wait, sender, then, Now + Deadlines.Sync));
        Count++;
    }

    public void OnAtomsChanged()
    {
        if (Count == 0)
            return;
        foreach (var (subject, waiters) in _waiting.ToList())
        {
            if (waiters.Count > 0 && viewOf(subject) is { } view)
                Take(waiters, waiter => IsOver(waiter.Wait, view)).ForEach(waiter => waiter.Then(view));
        }
    }

    public void OnTick(Tick tick)
    {
        if (!_waiting.TryGetValue(tick.Subject, out var waiters))
            return;
        var failed = tick.Result?.Failure;
        foreach (var waiter in Take(waiters, one => failed is { Error: not FilesError.Busy } || one.Deadline <= Now))
            waiter.Sender.Tell(failed ?? new FilesFailed(FilesError.Busy, "another write is in progress; try again"));
        if (waiters.Count == 0)
            _waiting.Remove(tick.Subject);
        else if (tick.Result is not null || viewOf(tick.Subject) is null)
            StartTimer(tick.Subject);
        else
        {
            var closesAll = waiters.Exists(static one => one.Wait == IntentWait.Closed);
            context.Continue(
                () => newWriter().ResolveAsync(tick.Subject, closesAll), result => tick with { Result = result });
        }
    }

    static bool IsOver(IntentWait wait, IntentView view) => wait switch
    {
        IntentWait.Decided => !view.IsUndecided,
        IntentWait.Closed => view.Open.Count == 0,
        _ => true,
    };

    void StartTimer(IntentSubject subject) => context.System.Scheduler.ScheduleTellOnce(
        DistanceStatus.Of(context.System).Distance.TimeFor(ResolveAfterRoundTrips, ResolveAfter),
        context.Self, new Tick(subject, null), context.Self);

    List<Waiter> Take(List<Waiter> waiters, Func<Waiter, bool> which)
    {
        var parts = waiters.ToLookup(which);
        List<Waiter> taken = [.. parts[true]];
        waiters.Clear();
        waiters.AddRange(parts[false]);
        Count -= taken.Count;
        return taken;
    }

    /// <summary>A timer fired, or a resolution ended with a result.</summary>
    public sealed record Tick(IntentSubject Subject, FilesResult<IntentSubject>? Result);

    sealed record Waiter(IntentWait Wait, IActorRef Sender, Action<IntentView> Then, TimeSpan Deadline);
}
