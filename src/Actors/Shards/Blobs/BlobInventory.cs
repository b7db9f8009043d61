using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To the blob manager: every referenced block that is not on the disk has been reported.</summary>
sealed record InventoryTaken;

/// <summary>To the blob manager: before the start, no active member had these blocks.</summary>
sealed record UnheldRead(Bytes32[] Hashes);

/// <summary>Rebuilds the list of missing blocks after a start, then stops. Absent blocks are derived from the shards,
/// so no crash can hide one. Corrupt blocks still have files, so they are read from a note. Another note lists the
/// blocks that no member had, which cannot be determined again while a member is down.</summary>
sealed class BlobInventory : ReceiveActor, IWithTimers
{
    public const int NotedMax = 16_384;

    public const string MissingNote = "missing-blocks", UnheldNote = "unheld-blocks";

    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly IActorRef _keeper = Context.Parent;
    readonly IBlobStore _store;
    readonly LocalBlobs _local;
    readonly BlobWalk _walk;
    bool _isNoteRead;

    BlobInventory(ShardSettings settings, IActorRef region, LocalBlobs local)
    {
        (_store, _local, _walk) = (settings.Blobs, local, new BlobWalk(settings, region));
        Receive<Step>(_ => _walk.Cursor is null, _ =>
        {
            _keeper.Tell(new InventoryTaken());
            Context.Stop(Self);
        });
        Receive<Step>(step => Background.Pipe(() => StepAsync(), Self, failure: _ => new Stalled()));
        Receive<Stalled>(_ => Timers.StartSingleTimer(nameof(Step), new Step(), RetryAfter));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ShardSettings settings, IActorRef region, LocalBlobs local)
        => NodeProps.Of(() => new BlobInventory(settings, region, local));

    protected override void PreStart() => Self.Tell(new Step());

    async Task<object> StepAsync()
    {
        if (!_isNoteRead)
        {
            _isNoteRead = true;
            if (await HashNotes.ReadAsync(_store, UnheldNote) is [_, ..] unheld)
                _keeper.Tell(new UnheldRead(unheld), ActorRefs.NoSender);
            Report([.. await HashNotes.ReadAsync(_store, MissingNote)]);
        }
        if (await _walk.PeekAsync() is not { } page)
            return new Stalled();
        Bytes32[] hashes = [.. page.Select(static blob => blob.Hash)];
        Report(await _local.FindMissingAsync(hashes));
        _walk.Advance(hashes.Length);
        return new Step();
    }

    void Report(List<Bytes32> hashes)
    {
        if (hashes.Count > 0)
            _keeper.Tell(new BlobsSuspected(hashes), ActorRefs.NoSender);
    }

    sealed record Step;

    sealed record Stalled;
}
