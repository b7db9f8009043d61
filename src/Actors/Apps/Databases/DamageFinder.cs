using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/_history/damage: when this node finds a block lost, it reads what the newest state of each
/// database needs, since a block does not name its object. A primary then replaces a damaged log.</summary>
sealed class DamageFinder : ReceiveActor, IWithTimers
{
    public const string Name = "damage";

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    readonly AppScope _scope;
    bool _isDue, _isBusy;

    DamageFinder(AppScope scope)
    {
        _scope = scope;
        Receive<BlocksLost>(_ =>
        {
            _isDue = true;
            SearchIfDue();
        });
        Receive<Searched>(searched =>
        {
            _isDue |= !searched.IsComplete;
            Timers.StartSingleTimer(nameof(Paused), new Paused(), Pause);
        });
        Receive<Paused>(_ =>
        {
            _isBusy = false;
            SearchIfDue();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(AppScope scope) => NodeProps.Of(() => new DamageFinder(scope));

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(BlocksLost));

    void SearchIfDue()
    {
        if (_isBusy || !_isDue)
            return;
        (_isBusy, _isDue) = (true, false);
        Background.Pipe(SearchAsync, Self, success: () => new Searched(IsComplete: true),
            failure: _ => new Searched(IsComplete: false));
    }

    async Task SearchAsync()
    {
        var store = new DatabaseStore(_scope.Os, _scope.Ports.Objects, Background.Stopping);
        for (string? cursor = ""; cursor is not null;)
        {
            var page = await store.CallToolAsync<DatabaseSummaryPage>(DatabaseToolCalls.List(cursor));
            foreach (var summary in page.Items.Where(static one => one.Database.DamagedUpTo is null))
                await CheckAsync(store, summary.Database.App);
            cursor = page.Next;
        }
    }

    async Task CheckAsync(DatabaseStore store, string app)
    {
        try
        {
            await DatabaseRestore.VerifyAsync(store, app);
        }
        catch (DatabaseException damage) when (damage.Fault == DatabaseFault.Damaged)
        {
            _scope.System.Log.Warning("app {0}: {1}", app, DatabaseException.DamageWarning);
        }
    }

    sealed record Searched(bool IsComplete) : IDeadLetterSuppression;

    sealed record Paused;
}
