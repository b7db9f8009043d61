using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>From the files manager, which has checked bucket and key. Answer: <see cref="UploadBegun"/>.</summary>
sealed record OpenMultipart(
    Bytes32 UploadId, string Bucket, string Key, string ContentType,
    IReadOnlyList<KeyValuePair<string, string>> Metadata, ReadOnlyMemory<byte> WrappedKey, long BucketCreatedMs);

/// <summary>To the files manager: start an upload actor for this part.</summary>
sealed record StartPart(Bytes32 UploadId, uint Part, Bytes32 File, ReadOnlyMemory<byte> WrappedKey, DataKey? DataKey)
    : IFilesRequest<PartBegun>;

/// <summary>To the files manager: the abandoned ones among the next shared uploads, without a quorum read.</summary>
sealed record FindAbandonedUploads(Bytes32 After, long IdleSinceMs) : IFilesRequest<AbandonedUploads>
{
    public AbandonedUploads In(UploadIndex uploads)
    {
        var page = uploads.After(After).Take(FilesLimits.UploadItemsMax).ToList();
        return new(page.FindAll(row => uploads.IsAbandoned(row, IdleSinceMs)), page.LastOrDefault()?.Body.Id);
    }
}

/// <param name="Last">The last upload that was examined; null at the end.</param>
sealed record AbandonedUploads(IReadOnlyList<UploadRow> Items, Bytes32? Last);

/// <summary>/user/os/files/shared-uploads: serves the multipart uploads in the shards, and ends abandoned ones. It
/// starts with the first such upload and persists nothing.</summary>
sealed class SharedUploadsActor : ReceiveActor, IWithTimers, IInspectable
{
    public const string Name = "shared-uploads";

    /// <summary>The most open uploads of a network; more are Busy.</summary>
    public const int OpenMax = 100_000;

    static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(10);

    readonly FilesSettings _settings;
    readonly IActorRef _manager = Context.Parent;
    readonly Queue<UploadRow> _abandoned = new();
    ShardClient _shards;
    Bytes32? _next;
    long _idleSinceMs, _swept;

    SharedUploadsActor(FilesSettings settings)
    {
        (_settings, _shards) = (settings, new ShardClient(settings.Shards, settings.Placement));
        Receive<ShardPlacement>(placement => _shards = new ShardClient(settings.Shards, placement));
        Receive<OpenMultipart>(message => Reply(() => Upload(message.UploadId).OpenAsync(message, Now)));
        Receive<BeginPart>(message => Reply(() => BeginAsync(Upload(message.UploadId), message)));
        Receive<KeepPart>(message => Reply(() => Upload(message.UploadId).KeepAsync(message, Now)));
        Receive<ListParts>(message => Reply(() => Upload(message.UploadId).ListAsync(message)));
        Receive<CompleteMultipart>(message => Reply(() => new SharedCompletion(NewWriter(), message, Now).RunAsync()));
        Receive<AbortUpload>(message => Reply(() => Upload(message.UploadId).AbortAsync()));
        Receive<Sweep>(_ =>
        {
            // While the time is unknown, no upload counts as idle.
            _idleSinceMs = Clock.Agreed(Context.System) is { } now
                ? (now - settings.MultipartIdle).UnixMilliseconds : 0;
            _next = Bytes32.Zero;
            ContinueSweep();
        });
        Receive<Found>(found =>
        {
            _next = found.Page.Value?.Last;
            foreach (var row in found.Page.Value?.Items ?? [])
                _abandoned.Enqueue(row);
            ContinueSweep();
        });
        Receive<Swept>(OnSwept);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Now(Context.System);

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new SharedUploadsActor(settings));

    public IReadOnlyDictionary<string, object?> Inspect()
        => new Dictionary<string, object?> { ["abandoned uploads ended"] = _swept };

    protected override void PreStart() => ContinueSweep();

    FencedWriter NewWriter()
        => new(Context.System, _shards, _manager, new Bytes32(_settings.RandomBytes(Bytes32.Length)));

    SharedUpload Upload(Bytes32 id) => new(NewWriter(), id);

    void Reply<T>(Func<Task<FilesResult<T>>> answer)
        where T : notnull
        => Context.Reply(Sender, answer);

    async Task<FilesResult<PartBegun>> BeginAsync(SharedUpload upload, BeginPart message)
    {
        var read = await upload.ReadAsync((_, row) => new MultipartUpload(row.Body, []).Begin(message));
        return read.IsOk ? await _manager.AskFilesAsync(read.Value) : read.Failure;
    }

    void OnSwept(Swept swept)
    {
        _swept += swept.Result.IsOk ? 1 : 0;
        if (swept.Result.Failure is { Error: not FilesError.NoSuchUpload })
        {
            _next = null;
            _abandoned.Clear();
        }
        ContinueSweep();
    }

    // Each upload is checked again in its fenced write, so all nodes may sweep at once.
    void ContinueSweep()
    {
        var sinceMs = _idleSinceMs;
        if (_abandoned.TryDequeue(out var upload))
        {
            Context.Continue(
                () => Upload(upload.Body.Id).EndAsync(upload, (uploads, row) => uploads.IsAbandoned(row, sinceMs)),
                result => new Swept(result));
        }
        else if (_next is { } after)
        {
            Context.Continue(
                () => _manager.AskFilesAsync(new FindAbandonedUploads(after, sinceMs)), page => new Found(page));
        }
        else
            Timers.StartSingleTimer(nameof(Sweep), new Sweep(), SweepEvery);
    }

    sealed record Sweep;

    sealed record Found(FilesResult<AbandonedUploads> Page);

    sealed record Swept(FilesResult<UploadAborted> Result);
}
