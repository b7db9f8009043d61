using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Keeps a <see cref="StripeCatalog"/> up to date. Queries wait while it is incomplete, because an absent atom
/// would look like a deleted one.</summary>
sealed class CatalogIndexer : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan NoteRetry = TimeSpan.FromSeconds(10);

    readonly Queue<(CatalogQuery Query, IActorRef Sender, TimeSpan Expires)> _waiting = new();
    readonly ProjectionFollower<StripeCatalog> _follower;
    readonly IActorRef _shards;
    readonly IBlobStore _blobs;
    IReadOnlyList<HolderRecord>? _noted;
    bool _isNoting;

    public CatalogIndexer(IActorRef shards, ShardPlacement first, IndexStore indexes, IBlobStore blobs)
    {
        (_shards, _blobs) = (shards, blobs);
        _follower = new(first, indexes,
            new("stripes", static (_, index) => new StripeCatalog(index), static (catalog, fact) => catalog.Apply(fact))
            {
                IsResident = StripeCatalog.IsResident,
            });
        Receive<AtomsChanged>(OnChanged);
        Receive<CatalogQuery>(query =>
        {
            _waiting.Enqueue((query, Sender, Now + CatalogQuery.Timeout));
            Answer();
        });
        Receive<NoteFailed>(_ => Timers.StartSingleTimer(nameof(Noted), new Noted(null), NoteRetry));
        Receive<Noted>(done =>
        {
            (_noted, _isNoting) = (done.Holders, false);
            NoteHolders();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    bool IsComplete => _follower is { IsSwitching: false, Known: { AreHeard: true, AreWhole: true } };

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["index"] = _follower.Origin,
        ["stripes"] = _follower.Now.StripeCount,
        ["striped bytes"] = _follower.Now.StripedBytes,
        ["unstriped bytes"] = _follower.Now.UnstripedBytes,
        ["queries waiting"] = _waiting.Count,
    };

    protected override void PreStart() => _shards.Tell(_follower.Subscription(Self));

    protected override void PostStop() => _follower.Close();

    void OnChanged(AtomsChanged changed)
    {
        _follower.Take(changed);
        Answer();
        NoteHolders();
    }

    void Answer()
    {
        while (_waiting.TryPeek(out var next) && (IsComplete || next.Expires <= Now))
        {
            _waiting.Dequeue();
            if (next.Expires > Now)
                next.Sender.Tell(next.Query.Run(_follower.Now, _follower.Known));
        }
    }

    void NoteHolders()
    {
        var holders = _follower.Now.Holders;
        if (_isNoting || ReferenceEquals(holders, _noted) || !IsComplete || (holders.Count == 0 && _noted is null))
            return;
        _isNoting = true;
        Background.Pipe(() => HoldersNote.KeepAsync(_blobs, holders.Select(static holder => holder.Name)), Self,
            success: () => new Noted(holders), failure: _ => new NoteFailed());
    }

    sealed record Noted(IReadOnlyList<HolderRecord>? Holders);

    sealed record NoteFailed;
}
