using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Os;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Files;

/// <summary>To the multipart store, from the manager that has checked bucket and key. Answer:
/// <see cref="UploadBegun"/>.</summary>
sealed record OpenMultipart(
    Bytes32 UploadId, string Bucket, string Key, string ContentType,
    IReadOnlyList<KeyValuePair<string, string>> Metadata, ReadOnlyMemory<byte> WrappedKey, long BucketCreatedMs);

/// <summary>To the multipart store: uploads that began in an earlier bucket of this name are over.</summary>
sealed record CurrentBucket(string Bucket, long CreatedMs);

/// <summary>From the multipart store to its manager: start an upload actor for this part.</summary>
sealed record StartPart(Bytes32 UploadId, uint Part, Bytes32 File, ReadOnlyMemory<byte> WrappedKey, DataKey? DataKey)
    : IFilesRequest<PartBegun>;

/// <summary>To the multipart store: list its uploads together with these shared ones. Answer: <see cref="UploadList"/>.
/// </summary>
sealed record MergeUploads(ListUploads Asked, IReadOnlyList<UploadInfo> Shared);

/// <summary>From the multipart store to its manager, which knows the File's version: a completion is repeated. Answer:
/// <see cref="ObjectStored"/>.</summary>
sealed record RepeatStored(Bytes32 File, FileBody Body);

/// <summary>/user/os/files/multipart: the multipart uploads that this node began below level 3. Its journal holds their
/// metadata and part lists, so no other node knows them; the blocks are in the shards.</summary>
sealed class MultipartStore : EventSourcedActor, IInspectable, ISnapshotting
{
    /// <summary>The most open uploads; more are Busy. Uploads idle for <see cref="FilesSettings.MultipartIdle"/> are
    /// aborted when the limit is reached, and during garbage collection.</summary>
    public const int OpenMax = 1024;

    /// <summary>Completed uploads remembered, so that a repeated completion gives the same answer.</summary>
    public const int EndedMax = 1024;

    /// <summary>Events between snapshots. The previous snapshot is kept in case the newest is unreadable, and the
    /// events before it are deleted, so finished uploads leave nothing behind.</summary>
    public const int SnapshotEvents = 1024;

    readonly SortedDictionary<Bytes32, MultipartUpload> _uploads = [];
    readonly Queue<Bytes32> _ended = new();
    readonly ShardClient _shards;
    readonly TimeSpan _idleMax;
    long _snapshot;

    MultipartStore(FilesSettings settings)
    {
        _idleMax = settings.MultipartIdle;
        _shards = new ShardClient(settings.Shards, settings.Placement);
        Recover<SnapshotOffer>(offer =>
        {
            _snapshot = offer.Metadata.SequenceNr;
            foreach (var e in ((UploadsSnapshot)offer.Snapshot).Events)
                Apply(e);
        });
        Recover<UploadEvent>(Apply);
        Command<SaveSnapshotSuccess>(saved =>
        {
            if (_snapshot > 0)
            {
                DeleteMessages(_snapshot);
                DeleteSnapshots(new SnapshotSelectionCriteria(_snapshot - 1));
            }
            _snapshot = saved.Metadata.SequenceNr;
        });
        Command<OpenMultipart>(Open);
        Command<BeginPart>(Begin);
        Command<KeepPart>(Keep);
        Command<CompleteMultipart>(Complete);
        Command<RecordStep>(Record);
        Command<CurrentBucket>(bucket =>
        {
            UploadEvent[] ended = [.. _uploads.Values
                .Where(upload => upload is { Result: null, IsCommitting: false, Opened.BucketCreatedMs: { } created }
                    && upload.Opened.Bucket == bucket.Bucket && created != bucket.CreatedMs)
                .Select(static upload => new UploadEvent.Ended(upload.Opened.UploadId, ReadOnlyMemory<byte>.Empty))];
            if (ended.Length > 0)
                PersistAll(ended, OnStored);
        });
        Command<CommitEnded>(Committed);
        Command<AbortUpload>(Abort);
        Command<GetOpenFiles>(_ =>
        {
            Sender.Tell(new OpenFiles(
                [.. _uploads.Values.Where(upload => upload.Result is null).Select(upload => upload.File)]));
            // Uploads aborted now are collected in the next round.
            if (Idle() is { Count: > 0 } idle)
                PersistAll(idle, OnStored);
        });
        Command<ListParts>(message =>
        {
            if (Find(message.UploadId) is { } upload)
                Sender.Tell(upload.List(message.After, Math.Clamp(message.Max, 0, FilesLimits.UploadItemsMax)));
        });
        Command<MergeUploads>(message =>
        {
            var asked = message.Asked;
            UploadInfo[] found = [.. _uploads.Values
                .Where(upload => upload.Result is null && upload.Opened.Bucket == asked.Bucket
                    && asked.Includes(upload.Opened.Key, upload.Opened.UploadId))
                .Select(upload => upload.Info).Concat(message.Shared)
                .OrderBy(upload => upload.Key, Utf8Order.Instance).ThenBy(upload => upload.UploadId)];
            var max = Math.Clamp(asked.Max, 0, FilesLimits.UploadItemsMax);
            Sender.Tell(new UploadList([.. found.Take(max)], found.Length > max));
        });
    }

    public override string PersistenceId => "os/files/multipart";

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new MultipartStore(settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["open"] = _uploads.Count - _ended.Count,
        ["completed"] = _ended.Count,
        ["uploads"] = _uploads.Values.Where(upload => upload.Result is null).Select(upload => upload.Info),
    };

    public object TakeSnapshot() => new UploadsSnapshot([
        .. _ended.SelectMany(id => _uploads[id].Events()),
        .. _uploads.Values.Where(upload => upload.Result is null).SelectMany(upload => upload.Events())]);

    static bool IsUpgraded => LevelStatus.Of(Context.System).Level >= ChainLevel.Deployments;

    static long NowMs => Clock.Now(Context.System).UnixMilliseconds;

    void OnStored(UploadEvent e)
    {
        Apply(e);
        if (LastSequenceNr % SnapshotEvents == 0)
            SaveSnapshot(TakeSnapshot());
    }

    void Apply(UploadEvent e)
    {
        switch (e)
        {
            case UploadEvent.Opened opened:
                _uploads[opened.UploadId] = new MultipartUpload(opened);
                break;
            case UploadEvent.PartKept part:
                _uploads[part.UploadId].Apply(part);
                break;
            case UploadEvent.Fixed chosen:
                Invariant.Require(FileBody.TryRead(chosen.File.Span, out var file), "a fixed file body is readable");
                _uploads[e.UploadId].Fixed = file;
                break;
            case UploadEvent.Staged:
                _uploads[e.UploadId].IsStaged = true;
                break;
            case UploadEvent.Ended { File.Length: 0 }:
                _uploads.Remove(e.UploadId);
                break;
            case UploadEvent.Ended ended:
                Invariant.Require(FileBody.TryRead(ended.File.Span, out var body),
                    "a journalled file body is readable");
                _uploads[ended.UploadId].Complete(body);
                _ended.Enqueue(ended.UploadId);
                if (_ended.Count > EndedMax)
                    _uploads.Remove(_ended.Dequeue());
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    void Open(OpenMultipart message)
    {
        if (_uploads.Count - _ended.Count >= OpenMax)
        {
            var idle = Idle();
            if (idle.Count == 0)
            {
                Refuse(FilesError.Busy, $"{OpenMax} multipart uploads are open; complete or abort some");
                return;
            }
            PersistAll(idle, OnStored);
        }
        var sender = Sender;
        Persist(new UploadEvent.Opened(message.UploadId, message.Bucket, message.Key, message.ContentType,
            message.Metadata, message.WrappedKey, NowMs, message.BucketCreatedMs), opened =>
            {
                OnStored(opened);
                sender.Tell(new UploadBegun(opened.UploadId));
            });
    }

    IReadOnlyList<UploadEvent> Idle() => Clock.Agreed(Context.System) is not { } now ? [] : [.. _uploads.Values
        .Where(upload => upload is { Result: null, IsCommitting: false }
            && upload.TouchedMs < (now - _idleMax).UnixMilliseconds)
        .Select(upload => new UploadEvent.Ended(upload.Opened.UploadId, ReadOnlyMemory<byte>.Empty))];

    void Begin(BeginPart message)
    {
        if (Find(message.UploadId) is not { } upload)
            return;
        var answer = upload.Begin(message);
        if (answer.IsOk) Context.Parent.Forward(answer.Value);
        else Sender.Tell(answer.Failure);
    }

    void Keep(KeepPart message)
    {
        if (Find(message.UploadId) is not { } upload)
            return;
        if (upload.IsCommitting || upload.Fixed is not null)
        {
            if (upload.IsCommitting) Refuse(FilesError.Busy, "the upload is being completed");
            else Sender.Tell(MultipartUpload.PartsAreFixed);
            return;
        }
        var sender = Sender;
        Persist(new UploadEvent.PartKept(message.UploadId, message.Part, message.Attempt, message.Size,
            ETags.Number(message.Md5), NowMs, message.Blocks, message.Checksum), kept =>
            {
                OnStored(kept);
                sender.Tell(new PartStored(kept.Part));
            });
    }

    void Complete(CompleteMultipart message)
    {
        if (_uploads.GetValueOrDefault(message.UploadId) is { Result: { } done } ended)
        {
            if (message.Describes(done))
                Context.Parent.Tell(new RepeatStored(ended.File, done), Sender);
            else
                Refuse(FilesError.NoSuchUpload, "the upload was already completed with other parts");
            return;
        }
        if (Find(message.UploadId) is not { } upload)
            return;
        if (upload.IsCommitting)
        {
            Refuse(FilesError.Busy, "the upload is being completed");
            return;
        }
        if (upload.Select(message, out var parts) is { } failed)
        {
            Sender.Tell(failed);
            return;
        }
        var body = upload.BodyOf(parts, message.Notes, Clock.Now(Context.System));
        if (upload.Fixed?.Attempts.SequenceEqual(body.Attempts) == false)
            Sender.Tell(MultipartUpload.PartsAreFixed);
        else if (!IsUpgraded && body.ToArray().Length > HypergraphLimits.BodyBytesMax)
            Refuse(FilesError.TooLarge, $"{body.Attempts.Count} parts are too many for one object below level "
                + $"{ChainLevel.Deployments}; run `quil upgrade finish` and complete the upload again");
        else
            Commit(message, upload, upload.Fixed ?? body, [.. parts.SelectMany(part => part.Blocks)]);
    }

    void Commit(CompleteMultipart message, MultipartUpload upload, FileBody body, Bytes32[] blocks)
    {
        var (self, sender, file, isStaged) = (Self, Sender, upload.File, upload.IsStaged);
        var completion = upload.Completion = new object();
        var put = new NameChange.Put(file, body, null) { Condition = message.Condition, Cause = message.Cause };
        var change = new ChangeName(put) { Staging = new(upload.Opened.BucketCreatedMs, isStaged, StageAsync) };
        Context.Continue(
            () => FileCommit.MakeAsync(
                _shards, Context.Parent, change, static changed => new ObjectStored(changed.Info!)),
            answer => new CommitEnded(message.UploadId, body, answer, sender));

        async Task<FilesFailed?> StageAsync() => isStaged ? null
            : await RecordAsync(new UploadEvent.Fixed(message.UploadId, body.ToArray()))
                ?? await FileCommit.WriteFileAsync(_shards, FileAtoms.File(file, body), blocks)
                ?? await RecordAsync(new UploadEvent.Staged(message.UploadId));

        async Task<FilesFailed?> RecordAsync(UploadEvent step)
            => (await self.AskFilesAsync(new RecordStep(completion, step))).Failure;
    }

    // A completion can outlive its deadline. By then the upload may have other parts, or be aborted.
    void Record(RecordStep message)
    {
        if (_uploads.GetValueOrDefault(message.Step.UploadId)?.Completion != message.Completion)
        {
            Refuse(FilesError.Busy, "the completion timed out; repeat it");
            return;
        }
        var sender = Sender;
        Persist(message.Step, step =>
        {
            OnStored(step);
            sender.Tell(step);
        });
    }

    void Committed(CommitEnded message)
    {
        if (_uploads.TryGetValue(message.UploadId, out var upload))
            upload.Completion = null;
        var isGone = message.Answer.Failure is { Error: FilesError.NoSuchUpload or FilesError.NoSuchBucket };
        if ((!message.Answer.IsOk && !isGone) || upload is null)
        {
            message.Sender.Tell(message.Answer.Message);
            return;
        }
        Persist(new UploadEvent.Ended(message.UploadId, isGone ? default : message.Body.ToArray()), ended =>
        {
            OnStored(ended);
            message.Sender.Tell(message.Answer.Message);
        });
    }

    void Abort(AbortUpload message)
    {
        if (Find(message.UploadId) is not { } upload)
            return;
        if (upload.IsCommitting)
        {
            Refuse(FilesError.Busy, "the upload is being completed");
            return;
        }
        var sender = Sender;
        Persist(new UploadEvent.Ended(message.UploadId, ReadOnlyMemory<byte>.Empty), ended =>
        {
            OnStored(ended);
            sender.Tell(new UploadAborted(ended.UploadId));
        });
    }

    MultipartUpload? Find(Bytes32 uploadId)
    {
        if (_uploads.TryGetValue(uploadId, out var upload) && upload.Result is null)
            return upload;
        Refuse(FilesError.NoSuchUpload, "there is no such upload at this node"
            + (IsUpgraded ? "" : "; until `quil upgrade finish`, only the node that began an upload knows it"));
        return null;
    }

    void Refuse(FilesError error, string message) => Sender.Tell(new FilesFailed(error, message));

    sealed record RecordStep(object Completion, UploadEvent Step) : IFilesRequest<UploadEvent>;

    sealed record CommitEnded(Bytes32 UploadId, FileBody Body, FilesResult<ObjectStored> Answer, IActorRef Sender);
}
