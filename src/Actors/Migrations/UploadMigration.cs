using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Migrations;

/// <summary>/user/os/files/multipart: moves the open multipart uploads from this node's journal to the shards, one
/// <see cref="UploadCopy"/> at a time. An upload ends in the journal only after its copy, and stays among the
/// <see cref="PendingImports"/> until then. At last an empty snapshot replaces the events.</summary>
sealed class UploadMigration : EventSourcedActor, IWithTimers, IInspectable
{
    public const string Stream = "os/files/multipart";

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5));

    /// <summary>The events of each open upload, beginning with <see cref="UploadEvent.Opened"/>.</summary>
    readonly SortedDictionary<Bytes32, List<UploadEvent>> _open = [];
    readonly Queue<Bytes32> _queue = new();
    readonly ShardClient _shards;
    FilesFailed? _failure;
    TimeSpan _pause = Pauses.First;
    bool _hasEvents;

    UploadMigration(FilesSettings settings)
    {
        _shards = new ShardClient(settings.Shards, settings.Placement);
        Recover<SnapshotOffer>(offer =>
        {
            foreach (var e in ((UploadsSnapshot)offer.Snapshot).Events)
                Apply(e);
        });
        Recover<UploadEvent>(Apply);
        Recover<RecoveryCompleted>(_ =>
        {
            if (Context.System.Events().IsCopy)
                return;
            foreach (var id in _open.Keys)
                _queue.Enqueue(id);
            Report();
            CopyNext();
        });
        Command<Retry>(_ => CopyNext());
        Command<CopyEnded>(OnCopyEnded);
        Command<SaveSnapshotSuccess>(saved =>
        {
            DeleteMessages(saved.Metadata.SequenceNr);
            DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
        });
        // The next start tries again.
        Command<SaveSnapshotFailure>(static _ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => Stream;

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new UploadMigration(settings));

    public static void RegisterCodecs(ActorSystem system)
    {
        system.Events().Register(new UploadEventCodec());
        system.Events().Register(new UploadsSnapshotCodec());
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["uploads to copy"] = _open.Count,
        ["failure"] = _failure?.Message,
    };

    void Apply(UploadEvent e)
    {
        _hasEvents = true;
        if (e is UploadEvent.Opened)
            _open[e.UploadId] = [e];
        else if (e is UploadEvent.Ended)
            _open.Remove(e.UploadId);
        else
            _open[e.UploadId].Add(e);
    }

    void Report() => Context.Parent.Tell(new PendingImports(
        _open.ToDictionary(static one => one.Key, static one => ((UploadEvent.Opened)one.Value[0]).Bucket), _failure));

    void CopyNext()
    {
        if (_queue.TryDequeue(out var id))
        {
            var copy = new UploadCopy(_shards, Context.Parent, _open[id]);
            Context.Continue<ShardsSynced>(copy.RunAsync, result => new CopyEnded(id, result.Failure));
        }
        else if (_hasEvents)
        {
            SaveSnapshot(new UploadsSnapshot([]));
        }
    }

    void OnCopyEnded(CopyEnded copy)
    {
        _failure = copy.Failure;
        if (_failure is not null)
        {
            // The other uploads go first, in case the failure concerns only this one.
            _queue.Enqueue(copy.Id);
            Report();
            Timers.StartSingleTimer(nameof(Retry), new Retry(), _pause);
            _pause = Pauses.After(_pause);
            return;
        }
        Persist(new UploadEvent.Ended(copy.Id, ReadOnlyMemory<byte>.Empty), ended =>
        {
            Apply(ended);
            Report();
            CopyNext();
        });
    }

    sealed record Retry;

    sealed record CopyEnded(Bytes32 Id, FilesFailed? Failure);
}
