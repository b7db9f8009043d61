using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Logs;

/// <summary>/user/logs/store: makes all changes to the <see cref="LogStore"/>, one at a time. No app ever waits for it.
/// </summary>
sealed class LogStoreActor : ReceiveActor, IWithTimers
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    readonly NetworkTime _time = NetworkTime.Of(Context.System);
    readonly NodePorts _ports;
    readonly LogArchive _archive;
    readonly IActorRef _os, _self = Context.Self;
    bool _isOpen, _isFlushQueued;

    LogStoreActor(NodePorts ports, LogArchive archive, IActorRef os)
    {
        (_ports, _archive, _os) = (ports, archive, os);
        Receive<Tick>(_ => OnTick());
        ReceiveAsync(Background.Handler<FlushLogs>(async _ =>
        {
            var (sender, self, parent) = (Sender, Self, Context.Parent);
            var isStored = await TryChangeAsync(FlushAsync);
            _isFlushQueued = false;
            parent.Tell(new Flushed());
            if (isStored && _archive.Own.HasBacklog)
                self.Tell(new Tick());
            if (!sender.Equals(self))
                sender.Tell(isStored);
        }));
        ReceiveAsync(Background.Handler<StoreCopies>(async copies
            => Sender.Tell(await TryChangeAsync(store => store?.AppendAsync(copies.Appends
                .Where(one => one.After == store.EndOf(one.Series)).SelectMany(static one => one.Batches))))));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    bool LacksApps => !_archive.Own.HasApps && _ports.Apps?.Directory.Count > 0;

    public static Props Props(NodePorts ports, LogArchive archive, IActorRef os)
        => NodeProps.Of(() => new LogStoreActor(ports, archive, os));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);

    void OnTick()
    {
        if (_isFlushQueued || !(LacksApps || _archive.Own.HasNews(_archive.Now)))
            return;
        _isFlushQueued = true;
        Self.Tell(new FlushLogs());
    }

    async Task FlushAsync(LogStore? store)
    {
        if (LacksApps && await _os.TryAsk(new GetAppRuntime(HasApp: false), Deadlines.Replica) is AppRuntime runtime)
            _archive.Own.Attach(runtime, () => _self.Tell(new Tick()));
        await _archive.Own.FlushAsync(store, _archive.Now);
    }

    /// <param name="change">Is given null while the disk is nearly full.</param>
    async Task<bool> TryChangeAsync(Func<LogStore?, Task?> change)
    {
        var (store, hasRoom) = (_archive.Store, !HealthModel.IsLow(_ports.Admin.Disk()));
        try
        {
            if (!_isOpen)
                await store.OpenAsync();
            _archive.Own.Begin(store, _archive.Now);
            _archive.IsLoaded = _isOpen = true;
            await (change(hasRoom ? store : null) ?? Task.CompletedTask);
            await store.TrimAsync(_time.Agreed?.UnixMilliseconds ?? 0);
            (_archive.Problem, _ports.Feed.LogBytes) = (null, store.Streams.Values.Sum(static one => one.Bytes));
            return hasRoom;
        }
        catch (Exception e) when (e is IOException or IStoreFault)
        {
            (_archive.Problem, _isOpen) = (e.Message, false);
            return false;
        }
    }

    /// <summary>To the parent, at least once a minute.</summary>
    public sealed record Flushed : IDeadLetterSuppression;

    sealed record Tick : IDeadLetterSuppression;
}
