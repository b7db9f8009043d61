using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>/user/os/files/events: delivers bucket events to their queues, then removes them from the shards.
/// <see cref="EventOutbox"/> decides which and when. Started with the first event.</summary>
sealed class BucketEventSender : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>The most events per round.</summary>
    const int EventsMax = 64;

    readonly EventOutbox _outbox;
    readonly ShardClient _shards;
    readonly TableClient _table;
    readonly ILoggingAdapter _log = Context.GetLogger();
    Instant _notBefore;
    bool _isAtWork;
    long _dropped;

    BucketEventSender(FilesSettings settings, IActorRef services)
    {
        _outbox = new EventOutbox(settings.Author, settings.Members) { CurrentMembers = settings.CurrentMembers };
        (_shards, _table) = (new ShardClient(settings.Shards, settings.Placement), new TableClient(services));
        Receive<AtomFact>(fact =>
        {
            _outbox.Apply(fact, Now);
            Next();
        });
        Receive<Look>(_ => Next());
        // Catch up first: another node may have delivered these events while this one was offline.
        Receive<ShardsSynced>(synced => Background.Pipe(
            () => SendAsync(_outbox.Take(Now, EventsMax), Clock.Agreed(Context.System)), Self,
            failure: _ => RoundEnded.Failed));
        Receive<RoundEnded>(End);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    public static Props Props(FilesSettings settings, IActorRef services)
        => NodeProps.Of(() => new BucketEventSender(settings, services));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["waiting"] = _outbox.Count,
        ["dropped"] = _dropped,
        ["at work"] = _isAtWork,
    };

    void Next()
    {
        if (_isAtWork || _outbox.Due is not { } due)
            return;
        if ((due > _notBefore ? due : _notBefore) - Now is { Ticks: > 0 } wait)
        {
            Timers.StartSingleTimer(nameof(Look), new Look(), wait);
            return;
        }
        _isAtWork = true;
        Context.Continue(
            () => _shards.AskAsync(new SyncShards()), synced => synced.IsOk ? synced.Value : RoundEnded.Failed);
    }

    async Task<RoundEnded> SendAsync(IReadOnlyList<(AtomKey Key, BucketEvent Event)> due, Instant? now)
    {
        var answers = await Task.WhenAll(due.Select(one => _table.AskAsync(one.Event.ToCall())));
        // While the time is unknown, no event is dropped for its age.
        var over = due.Zip(answers).Where(pair => EventOutbox.IsOver(pair.First.Event, pair.Second,
            now ?? Instant.FromUnixMilliseconds(pair.First.Event.CreatedMs))).ToList();
        AtomKey[] keys = [.. over.Select(pair => pair.First.Key)];
        AtomKey[] postponed = [.. due.Where((_, index) => EventOutbox.IsQueueFull(answers[index]))
            .Select(one => one.Key).Except(keys)];
        return await _shards.WriteAsync(FileCommit.Removals(keys)) is not null ? RoundEnded.Failed
            : new RoundEnded(keys, postponed, keys.Length + postponed.Length == due.Count,
                [.. over.Where(pair => pair.Second.IsRefusal).Select(pair => pair.Second.Message)]);
    }

    void End(RoundEnded round)
    {
        foreach (var key in round.Over)
            _outbox.Remove(key);
        foreach (var key in round.Postponed)
            _outbox.Postpone(key, Now);
        if (round.Refusals.Count > 0 && _dropped % 1000 < round.Refusals.Count)
            _log.Warning("dropping bucket events: {0}", round.Refusals[0]);
        _dropped += round.Refusals.Count;
        (_isAtWork, _notBefore) = (false, round.IsWhole ? default : Now + EventOutbox.RetryPause);
        Next();
    }

    sealed record Look;

    sealed record RoundEnded(
        IReadOnlyList<AtomKey> Over, IReadOnlyList<AtomKey> Postponed, bool IsWhole, IReadOnlyList<string> Refusals)
    {
        public static RoundEnded Failed { get; } = new([], [], false, []);
    }
}
