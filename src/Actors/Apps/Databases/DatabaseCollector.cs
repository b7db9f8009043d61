using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_history: trims the histories of databases, and deletes the objects that a
/// <see cref="DatabaseDeletion"/> names. The first member in reach does the work; several at once do no harm.</summary>
sealed class DatabaseCollector : ReceiveActor, IWithTimers
{
    public const string Name = "_history";

    /// <summary>What it deletes of one database before the next has its turn.</summary>
    const int ObjectsMax = 10_000;

    static readonly TimeSpan Interval = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(100);

    readonly AppScope _scope;

    DatabaseCollector(AppScope scope)
    {
        _scope = scope;
        Receive<Step>(step => Background.Pipe(
            () => CollectAsync(step), Self, success: next => new Stepped(next), failure: Fail));
        Receive<Stepped>(done
            => Timers.StartSingleTimer(nameof(Step), done.Next ?? new Step(), done.Next is null ? Interval : Pause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AppScope scope) => NodeProps.Of(() => new DatabaseCollector(scope));

    protected override void PreStart()
    {
        Context.ActorOf(DamageFinder.Props(_scope), DamageFinder.Name);
        Self.Tell(new Stepped(null));
    }

    /// <summary>An outage is reported elsewhere.</summary>
    Stepped Fail(Exception fault)
    {
        if (fault is not (OperationCanceledException or Refusal { Code: Refusal.Unavailable }))
            _scope.System.Log.Warning("the expired history of a database was not deleted: {0}", fault.Message);
        return new(null);
    }

    /// <returns>Null if nothing is left to do.</returns>
    async Task<Step?> CollectAsync(Step step)
    {
        if (_scope.Peers.InReach[0] != _scope.Self)
            return null;
        var answer = await _scope.AskTableAsync(DatabaseToolCalls.Collect(step.From, step.After));
        var garbage = DatabaseToolCalls.Read<DatabaseGarbage>(answer);
        var store = new DatabaseStore(_scope.Os, _scope.Ports.Objects, Background.Stopping);
        var (databases, hasDeleted) = (garbage.Deletions.ToLookup(static one => one.Database), step.HasDeleted);
        foreach (var deletions in databases)
        {
            try
            {
                await HistoryEraser.RunAsync(store, deletions, ObjectsMax);
                hasDeleted = true;
            }
            catch (DatabaseException unreadableList)
            {
                Fail(unreadableList);
            }
        }
        var from = garbage.Next ?? step.From;
        if (databases.Count == DatabaseDeletions.ClaimsMax)
            return new(from, databases.Max(static one => one.Key), hasDeleted);
        return garbage.Next is not null || hasDeleted ? new(from) : null;
    }

    /// <param name="From">The app at which trimming continues.</param>
    /// <param name="After">The last database that has had its turn in this round.</param>
    /// <param name="HasDeleted">Whether the round has made progress, so that another follows at once.</param>
    sealed record Step(string? From = null, long After = 0, bool HasDeleted = false);

    sealed record Stepped(Step? Next) : IDeadLetterSuppression;
}
