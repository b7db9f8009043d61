using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To /user/os/files: apply the buckets' lifecycle rules now. Answer: <see cref="ObjectsExpired"/> or
/// <see cref="FilesFailed"/>.</summary>
sealed record ExpireObjects : IFilesRequest<ObjectsExpired>
{
    /// <summary>Overrides the current time.</summary>
    internal Instant? At { get; init; }
}

/// <param name="Versions">Objects, versions and delete markers.</param>
/// <param name="Uploads">Unfinished multipart uploads.</param>
sealed record ObjectsExpired(long Versions, long Uploads);

/// <summary>To the files manager: a page of versions as the catalogue has them.</summary>
sealed record ScanVersions(string Bucket, string Prefix, (string Key, string Version) After)
    : IFilesRequest<VersionPage>;

/// <summary>/user/os/files/lifecycle: applies each bucket's <see cref="Lifecycle"/> soon after one is set, and then
/// hourly to daily. It starts with the first such bucket and persists nothing. All nodes run it, staggered; each
/// version is checked again under its key's lock, so concurrent runs are harmless.</summary>
sealed class LifecycleActor : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>Keys that are changed at once.</summary>
    const int KeysMax = 8;

    const int AskersMax = 16;

    /// <summary>A round that scans this many versions delays the next one by an hour, up to a day.</summary>
    const int VersionsPerHour = 10_000;

    static readonly TimeSpan Every = TimeSpan.FromHours(1);
    static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);
    static readonly TimeSpan Turn = TimeSpan.FromMinutes(1);

    readonly ShardClient _shards;
    readonly IActorRef _files = Context.Parent;
    readonly FilesSettings _settings;
    readonly Queue<(IActorRef Sender, Instant? At)> _askers = new();
    object? _last;
    long _scanned;

    LifecycleActor(FilesSettings settings)
    {
        _shards = new ShardClient(settings.Shards, settings.Placement);
        _settings = settings;
        Receive<RulesChanged>(changed =>
        {
            if (changed.ObjectsAtStart > VersionsPerHour)
                Timers.StartSingleTimer(nameof(Every), new Look(), Every + Wait);
            else if (!Timers.IsTimerActive(nameof(Soon)))
                Timers.StartSingleTimer(nameof(Soon), new Look(), Wait);
        });
        Receive<Look>(_ => Add(ActorRefs.Nobody, null));
        Receive<ExpireObjects>(message => Add(Sender, message.At));
        Receive<RoundEnded>(round =>
        {
            if (_askers.Dequeue().Sender is var asker && !asker.IsNobody())
                asker.Tell(round.Result.Message);
            _last = round.Result.Message;
            Timers.StartSingleTimer(nameof(Every), new Look(), round.Result.IsOk ? PauseAfter(_scanned) : Turn + Wait);
            if (_askers.Count > 0)
                Begin();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    TimeSpan Wait => Soon + Turn * _settings.CurrentMembers().Count(member => member < _settings.Author);

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new LifecycleActor(settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["at work"] = _askers.Count > 0,
        ["last round"] = _last,
    };

    public static TimeSpan PauseAfter(long scanned) => Every * Math.Clamp(scanned / VersionsPerHour, 1, 24);

    void Add(IActorRef sender, Instant? at)
    {
        if (_askers.Count >= AskersMax)
        {
            sender.Tell(new FilesFailed(FilesError.Busy, "expired objects are being deleted"));
            return;
        }
        _askers.Enqueue((sender, at));
        if (_askers.Count == 1)
            Begin();
    }

    void Begin()
    {
        if ((_askers.Peek().At ?? Clock.Agreed(Context.System)) is not { } at)
        {
            Self.Tell(new RoundEnded(TimeGate.Refusal));
            return;
        }
        Context.Continue(() => RoundAsync(at), result => new RoundEnded(result));
    }

    // What fails does not hold up the rest; the round is tried again soon.
    async Task<FilesResult<ObjectsExpired>> RoundAsync(Instant at)
    {
        _scanned = 0;
        var answers = new Tally();
        var buckets = answers.Take(await _files.AskFilesAsync(new ListBuckets()));
        foreach (var bucket in buckets?.Items ?? [])
        {
            if (bucket.Rules.Lifecycle is not { } lifecycle)
                continue;
            await AbortAsync(bucket.Name, lifecycle, at, answers);
            var before = answers.Versions;
            await ExpireAsync(bucket.Name, lifecycle, at, answers);
            // A delete marker can expire only after the last version of its key.
            if (answers.Versions > before && bucket.Rules.Versioning != Versioning.Never)
                await ExpireAsync(bucket.Name, lifecycle, at, answers);
        }
        return answers.Failed is { } failed ? failed : new ObjectsExpired(answers.Versions, answers.Uploads);
    }

    async Task AbortAsync(string bucket, Lifecycle lifecycle, Instant at, Tally answers)
    {
        var asked = new ListUploads(bucket, "", FilesLimits.UploadItemsMax);
        while (answers.Take(await _files.AskFilesAsync(asked)) is { } page)
        {
            foreach (var upload in page.Items.Where(one => lifecycle.OfUpload(one.Key, one.Begun)?.At <= at))
            {
                var answer = await _files.AskFilesAsync(new AbortUpload(upload.UploadId));
                answers.Uploads += answers.Take(answer) is null ? 0 : 1;
                if (answer.Failure is { Error: FilesError.NoQuorum })
                    return;
            }
            if (!page.IsTruncated)
                return;
            asked = asked with { KeyMarker = page.Items[^1].Key, UploadIdMarker = page.Items[^1].UploadId };
        }
    }

    async Task ExpireAsync(string bucket, Lifecycle lifecycle, Instant at, Tally answers)
    {
        for (var after = ("", ""); lifecycle.Prefix is { } prefix;)
        {
            var asked = new ScanVersions(bucket, prefix, after);
            if (answers.Take(await _files.AskFilesAsync(asked)) is not { } page)
                return;
            _scanned += page.Versions.Count;
            foreach (var some in page.Versions.Where(row => lifecycle.IsDue(row, at)).Chunk(KeysMax))
            {
                var changes = await Task.WhenAll(some.Select(row => FileCommit.MakeAsync(_shards, _files,
                    new ChangeName(new NameChange.Expire(bucket, row.File.Body.Name, at)
                    {
                        Version = row.File.VersionId,
                    }), static changed => changed)));
                answers.Versions += changes.Count(one => answers.Take(one)?.Plan.Ops.Count > 0);
                if (changes.Any(one => one.Failure is { Error: FilesError.NoQuorum }))
                    return;
            }
            if (!page.IsTruncated)
                return;
            after = (page.NextKey, page.NextVersion);
        }
    }

    /// <summary>A bucket has a lifecycle that may be new.</summary>
    /// <param name="ObjectsAtStart">0 unless the node is starting.</param>
    public sealed record RulesChanged(int ObjectsAtStart);

    sealed record Look;

    sealed record RoundEnded(FilesResult<ObjectsExpired> Result);

    sealed class Tally
    {
        public long Versions { get; set; }

        public long Uploads { get; set; }

        public FilesFailed? Failed { get; private set; }

        public T? Take<T>(FilesResult<T> answer)
            where T : class
        {
            if (answer.Failure is { } failed
                && failed.Error is not (FilesError.NoSuchBucket or FilesError.NoSuchUpload or FilesError.Locked))
                Failed = failed;
            return answer.Value;
        }
    }
}
