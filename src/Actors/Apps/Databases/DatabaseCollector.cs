using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_history: trims the histories of databases, and deletes the objects that a
/// <see cref="DatabaseDeletion"/> names. The first member in reach does the work; several at once do no harm.</summary>
sealed class DatabaseCollector : ReceiveActor, IWithTimers
{
    public const string Name = "_history";

    static readonly TimeSpan Interval = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(100);

    readonly AppScope _scope;

    DatabaseCollector(AppScope scope)
    {
        _scope = scope;
        Receive<Step>(step => Background.Pipe(
            () => CollectAsync(step.From), Self, success: next => new Stepped(next), failure: Fail));
        Receive<Stepped>(done
            => Timers.StartSingleTimer(nameof(Step), new Step(done.Next), done.Next is null ? Interval : Pause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AppScope scope) => NodeProps.Of(() => new DatabaseCollector(scope));

    protected override void PreStart()
    {
        Context.ActorOf(DamageFinder.Props(_scope), DamageFinder.Name);
        Self.Tell(new Stepped(null));
    }

    /// <summary>A leader of an earlier release has no databases, and an outage is reported elsewhere.</summary>
    Stepped Fail(Exception fault)
    {
        if (fault is not (OperationCanceledException or Refusal { Code: Refusal.NoAction or Refusal.Unavailable }))
            _scope.System.Log.Warning("the expired history of a database was not deleted: {0}", fault.Message);
        return new(null);
    }

    /// <returns>Where to continue; null if nothing is left to do.</returns>
    async Task<string?> CollectAsync(string? from)
    {
        if (_scope.Peers.InReach[0] != _scope.Self)
            return null;
        var answer = await _scope.AskTableAsync(DatabaseToolCalls.Collect(from));
        var garbage = DatabaseToolCalls.Read<DatabaseGarbage>(answer);
        var store = new DatabaseStore(_scope.Os, _scope.Ports.Objects, Background.Stopping);
        var hasDeleted = false;
        foreach (var deletions in garbage.Deletions.GroupBy(static one => one.Database))
        {
            try
            {
                await HistoryEraser.RunAsync(store, deletions);
                hasDeleted = true;
            }
            catch (DatabaseException unreadableList)
            {
                Fail(unreadableList);
            }
        }
        return garbage.Next ?? (hasDeleted ? from ?? "" : null);
    }

    sealed record Step(string? From);

    sealed record Stepped(string? Next) : IDeadLetterSuppression;
}
