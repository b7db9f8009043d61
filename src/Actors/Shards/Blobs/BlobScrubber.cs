using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>/user/shards/blobs/scrub: has the blob manager verify every referenced block, at a limited rate. Its
/// position is stored after each step, so a node that restarts often still completes passes.</summary>
sealed class BlobScrubber : ReceiveActor, IWithTimers
{
    /// <summary>A smaller block is charged this much, for the seek.</summary>
    public const int BlockCostMin = 32 << 10;

    public static readonly TimeSpan StartAfter = TimeSpan.FromSeconds(10);

    const string Note = "scrub";
    const byte NoteVersion = 1;
    const long StepBytesMax = 32 << 20;

    static readonly TimeSpan IdleMax = TimeSpan.FromHours(1);

    readonly ActorSystem _system = Context.System;
    readonly IActorRef _keeper = Context.Parent;
    readonly ShardSettings _settings;
    readonly IActorRef _region;

    // Only the one running step uses these.
    BlobWalk? _walk;
    ScrubProgress _progress;

    BlobScrubber(ShardSettings settings, IActorRef region)
    {
        (_settings, _region) = (settings, region);
        Receive<Step>(_ => Run(StepAsync));
        Receive<Stepped>(done =>
        {
            _keeper.Tell(_progress);
            Timers.StartSingleTimer(nameof(Step), new Step(), done.Pause);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ShardSettings settings, IActorRef region)
        => NodeProps.Of(() => new BlobScrubber(settings, region));

    protected override void PreStart() => Run(LoadAsync);

    void Run(Func<Task<TimeSpan>> step)
        => Background.Pipe(step, Self, success: pause => new Stepped(pause),
            failure: _ => new Stepped(StartAfter));

    async Task<TimeSpan> StepAsync()
    {
        var scrub = _settings.Scrub;
        var since = Clock.Now(_system) - Instant.FromUnixMilliseconds(_progress.CompletedMs);
        // A pass that seems to have ended in the future was timed by a wrong clock, and postpones nothing.
        if (_walk is null && _progress.CompletedMs != 0 && since >= TimeSpan.Zero && since < scrub.Interval)
            return scrub.Interval - since < IdleMax ? scrub.Interval - since : IdleMax;
        _walk ??= new BlobWalk(_settings, _region);
        if (await _walk.PeekAsync() is not { } page)
            return StartAfter;
        var (hashes, bytes, cost) = (new List<Bytes32>(), 0L, 0L);
        foreach (var blob in page.TakeWhile(_ => cost < Math.Min(scrub.BytesPerSecond, StepBytesMax)))
        {
            hashes.Add(blob.Hash);
            (bytes, cost) = (bytes + blob.Size, cost + Math.Max(blob.Size, BlockCostMin));
        }
        if (hashes.Count > 0 && await _keeper.Ask<object>(new CheckBlobs(hashes), Deadlines.Files) is not BlobsChecked)
            return StartAfter;
        _walk.Advance(hashes.Count);
        _progress = _progress with { Bytes = _progress.Bytes + bytes };
        if (_walk.Cursor is null)
            (_walk, _progress) = (null, _progress with { CompletedMs = Clock.Now(_system).UnixMilliseconds });
        if (hashes.Count > 0 || _walk is null)
            await SaveAsync();
        return TimeSpan.FromSeconds(Math.Max(cost, BlockCostMin) / (double)scrub.BytesPerSecond);
    }

    async Task<TimeSpan> LoadAsync()
    {
        var note = await _settings.Blobs.NoteAsync(Note);
        var reader = new CanonicalReader(note);
        var (version, completed, isRunning) = (reader.U8(), reader.I64(), reader.Flag());
        var walk = new BlobWalk(_settings, _region, reader.U32(), reader.U64());
        if (reader.Complete && version == NoteVersion)
            (_progress, _walk) = (new ScrubProgress(0, completed), isRunning ? walk : null);
        return StartAfter;
    }

    async Task SaveAsync()
    {
        var note = new ArrayBufferWriter<byte>();
        var writer = new CanonicalWriter(note);
        writer.U8(NoteVersion);
        writer.I64(_progress.CompletedMs);
        writer.Flag(_walk is not null);
        writer.U32(_walk?.Cursor?.Shard ?? 0);
        writer.U64(_walk?.Cursor?.Position ?? 0);
        try
        {
            await _settings.Blobs.KeepNoteAsync(Note, note.WrittenMemory);
        }
        catch (BlobStoreException)
        {
            // A full disk does not stop the scrub; a restart then repeats some of it.
        }
    }

    sealed record Step;

    sealed record Stepped(TimeSpan Pause);
}
