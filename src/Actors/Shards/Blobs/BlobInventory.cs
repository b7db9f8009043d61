using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>To the blob manager: every referenced block that is not on the disk has been reported.</summary>
sealed record InventoryTaken;

/// <summary>To the blob manager: before the start, no active member had these blocks.</summary>
sealed record UnheldRead(Bytes32[] Hashes);

/// <summary>To the inventory: check all blocks.</summary>
sealed record CompleteInventory : IDeadLetterSuppression;

/// <summary>Rebuilds the list of missing blocks after a start, then stops. Absent blocks are derived from the shards,
/// so no crash can hide one. Corrupt blocks still have files, so they are read from a note. Another note lists the
/// blocks that no member had, which cannot be determined again while a member is down. If nothing points to a loss, it
/// pauses after a sample and leaves the rest to the scrub, until a change of members needs the count.</summary>
sealed class BlobInventory : ReceiveActor, IWithTimers
{
    public const int NotedMax = 16_384;

    /// <summary>The walk is in hash order, so its first pages are a random sample.</summary>
    const int SamplePages = 8;

    public const string MissingNote = "missing-blocks", UnheldNote = "unheld-blocks";

    /// <summary>Not empty while a complete check is under way, so that a restart begins it again.</summary>
    const string UnfinishedNote = "inventory";

    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly IActorRef _keeper = Context.Parent;
    readonly IBlobStore _store;
    readonly LocalBlobs _local;
    readonly BlobWalk _walk;
    volatile bool _checksAll;
    bool _isNoteRead, _isPaused;
    int _pages;

    BlobInventory(ShardSettings settings, IActorRef region, LocalBlobs local)
    {
        (_store, _local, _walk) = (settings.Blobs, local, new BlobWalk(settings, region));
        _checksAll = !settings.Scrub.IsEnabled;
        Receive<Step>(_ => _walk.Cursor is null, _ =>
        {
            _keeper.Tell(new InventoryTaken());
            Context.Stop(Self);
        });
        Receive<CompleteInventory>(_ =>
        {
            if (_isPaused)
                Self.Tell(new Step());
            (_checksAll, _isPaused) = (true, false);
        });
        Receive<Step>(_ => !_checksAll && _pages >= SamplePages, _ => _isPaused = true);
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
            if (await _store.MayHaveLostBlobsAsync())
                _checksAll = true;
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
        // A shard's last page does not count, so that small shards are checked in full.
        if (_walk.Cursor is { Position: > 0 } && ++_pages == SamplePages)
            await EndSampleAsync();
        if (_pages >= SamplePages && _walk.Cursor is null)
            await HashNotes.KeepAsync(_store, UnfinishedNote, []);
        return new Step();
    }

    async Task EndSampleAsync()
    {
        if (_checksAll)
            await HashNotes.KeepAsync(_store, UnfinishedNote, [Bytes32.Zero]);
        else if (await HashNotes.ReadAsync(_store, UnfinishedNote) is [_, ..])
            _checksAll = true;
    }

    void Report(List<Bytes32> hashes)
    {
        if (hashes.Count == 0)
            return;
        _checksAll = true;
        _keeper.Tell(new BlobsSuspected(hashes), ActorRefs.NoSender);
    }

    sealed record Step;

    sealed record Stalled;
}
