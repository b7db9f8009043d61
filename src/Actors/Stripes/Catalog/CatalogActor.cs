using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>From the catalog to its parent, once: the account has, or has had, a holder.</summary>
sealed record StorageInUse;

/// <summary>/user/storage/catalog: answers <see cref="CatalogQuery"/>. It indexes nothing until the account has a
/// holder or the first query comes, and then leaves that to a child. It also updates the <see cref="FenceStatus"/>.
/// </summary>
sealed class CatalogActor : ReceiveActor, IWithTimers
{
    static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    readonly Props _indexerProps;
    readonly IActorRef _shards;
    readonly IBlobStore _blobs;
    readonly FenceStatus _status = FenceStatus.Of(Context.System);
    IActorRef? _indexer;
    bool _isInUse, _hasReadRoot;

    CatalogActor(IActorRef shards, ShardPlacement first, IBlobStore blobs, Props indexer)
    {
        (_shards, _blobs, _indexerProps) = (shards, blobs, indexer);
        Receive<AtomsChanged>(changed =>
        {
            if (changed.Atoms is { } atoms
                && first.Around(changed.Shard).ShardOf(StorageAtoms.Root.Id.Data) == changed.Shard)
                OnRoot(atoms.Find(StorageAtoms.Root));
        });
        Receive<FenceNote>(note =>
        {
            if (!_hasReadRoot)
                _status.Fence ??= note.Fence;
        });
        Receive<CatalogQuery>(query => (_indexer ??= StartIndexer()).Forward(query));
        Receive<Terminated>(_ => Timers.StartSingleTimer(nameof(Rebuild), new Rebuild(), RestartAfter));
        Receive<Rebuild>(_ => _indexer = StartIndexer());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodePorts ports, IActorRef shards)
        => Props(shards, ports.Genesis.Placement, ports.Indexes, ports.Blobs);

    public static Props Props(IActorRef shards, ShardPlacement first, IndexStore indexes, IBlobStore blobs)
        => NodeProps.Of(() => new CatalogActor(
            shards, first, blobs, NodeProps.Of(() => new CatalogIndexer(shards, first, indexes, blobs))));

    protected override void PreStart()
    {
        Background.Pipe(() => FenceNote.ReadAsync(_blobs), Self, failure: _ => new FenceNote(Fence: null));
        _shards.Tell(new SubscribeAtoms(Self));
    }

    // The indexer starts again after a pause.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    void OnRoot(AtomHistory? root)
    {
        _hasReadRoot = true;
        if (StorageAtoms.ReadFence(root) is var fence && fence != _status.Fence)
        {
            _status.Fence = fence;
            Background.Run(() => new FenceNote(fence).KeepAsync(_blobs));
        }
        if (_isInUse || root is null)
            return;
        (_isInUse, _indexer) = (true, _indexer ?? StartIndexer());
        Context.Parent.Tell(new StorageInUse());
    }

    IActorRef StartIndexer() => Context.Watch(Context.ActorOf(_indexerProps, "indexer"));

    sealed record Rebuild;
}
