using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>What the blocks of an upload will become.</summary>
abstract record UploadGoal
{
    /// <summary>Null if neither the bucket nor the owner has a quota.</summary>
    public (IActorRef Actor, QuotaReservation Reservation)? Quota { get; init; }

    /// <summary>A whole object, with its precondition and the version that met it when the upload began.</summary>
    public sealed record Whole(FileTarget Target, ObjectCondition Condition, Bytes32? Seen) : UploadGoal;

    /// <summary>They are one part of a multipart upload.</summary>
    public sealed record Part(Bytes32 UploadId, uint Number, IActorRef Multipart) : UploadGoal;
}

/// <summary>To <see cref="SharedUploadsActor"/>: an attempt at a part is complete.</summary>
/// <remarks>Handled by <see cref="SharedUpload.KeepAsync"/>.</remarks>
sealed record KeepPart(
    Bytes32 UploadId, uint Part, UInt128 Attempt, ulong Size, byte[] Md5, IReadOnlyList<Bytes32> Blocks,
    string Checksum) : IFilesRequest<PartStored>;

/// <summary>From an upload to its manager, which then stops it: the upload completed, was aborted or went
/// idle.</summary>
/// <param name="UploadId">The upload's id.</param>
/// <param name="Answer">The response for a repeated completion; null if it did not complete.</param>
sealed record UploadEnded(Bytes32 UploadId, object? Answer);

/// <summary>One attempt to upload an object or a part. It encrypts blocks, has a majority store them and records their
/// addresses, keeping only the blocks in flight in memory. Its manager learns of its end before the client
/// does.</summary>
sealed class UploadActor : ReceiveActor, IWithTimers, IDisposable
{
    const uint BlocksMax = (uint)(FilesLimits.ObjectBytesMax / FilesLimits.BlockBytes);

    /// <summary>For the node's own gateways, which defer vertices and have a memory budget of their own.</summary>
    const int GatewayBlocksMax = 4 * FilesLimits.BlocksInFlightMax;

    /// <summary>From this size on, replicas verify a block by its chunk root.</summary>
    const int TreeFromBytes = 64 << 10;

    readonly Bytes32 _id;
    readonly Bytes32 _file;
    readonly UInt128 _attempt;
    readonly UploadGoal _goal;
    readonly BlockCipher _cipher;
    readonly IActorRef _manager = Context.Parent;
    readonly ShardClient _shards;
    readonly DeferredVertices _vertices;
    readonly UploadQuota? _quota;
    readonly UploadRoom? _room;
    readonly bool _mayDefer;
    readonly SortedDictionary<uint, Block> _blocks = [];

    /// <summary>The blocks that are in flight, or that wait for room and will be repeated.</summary>
    readonly Dictionary<uint, SealedBlock> _unstored = [];

    /// <summary>The quorum read that the commit needs, which runs in parallel with the last writes.</summary>
    (TimeSpan At, Task<FilesResult<ShardsSynced>> Synced)? _read;
    Instant? _onlyBlockSince;
    long _bytes;
    int _inFlight;
    bool _committing;
    object? _result;

    UploadActor(
        FilesSettings settings, Bytes32 id, Bytes32 file, byte[] objectKey, UInt128 attempt, UploadGoal goal)
    {
        _id = id;
        _file = file;
        _attempt = attempt;
        _goal = goal;
        _room = settings.Room;
        _cipher = new BlockCipher(objectKey, attempt);
        _shards = new ShardClient(settings.Shards, settings.Placement);
        _vertices = new DeferredVertices(_shards);
        if (goal.Quota is var (quotas, reservation))
            _quota = new UploadQuota(quotas, reservation with { Attempt = attempt }, _shards, Self);
        // The network's quota counts the vertices of blocks.
        _mayDefer = settings.Quota.Bytes is null;
        Context.SetReceiveTimeout(settings.UploadIdle);
        Receive<StoreBlock>(Store);
        Receive<BlockEnded>(OnEnded);
        Receive<FlushDue>(_ => Flush());
        Receive<CompleteUpload>(message => Complete(message.Md5, message.Size, "", message.Notes));
        Receive<CompletePart>(message => Complete(
            message.Md5, message.Size, message.Checksum, FilesLimits.NoNotes));
        Receive<CommitEnded>(message =>
        {
            _committing = false;
            if (message.IsStored)
                End(message.Answer, message.Answer);
            message.Sender.Tell(message.Answer);
        });
        Receive<KeepUpload>(message => Sender.Tell(new UploadKept(message.UploadId)));
        Receive<AbortUpload>(Abort);
        Receive<ReceiveTimeout>(_ =>
        {
            if (_inFlight == 0 && !_committing)
                End(new FilesFailed(FilesError.NoSuchUpload, "the upload was idle for too long"), null);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(
        FilesSettings settings, Bytes32 id, Bytes32 file, byte[] objectKey, UInt128 attempt, UploadGoal goal)
        => NodeProps.Of(() => new UploadActor(settings, id, file, objectKey, attempt, goal));

    public void Dispose() => _cipher.Dispose();

    // Requests still in flight to this actor are answered with the result.
    void End(object result, object? toRepeat)
    {
        // The garbage collector finds the blocks of an abandoned upload by their vertices.
        Flush();
        _quota?.Release();
        _result = result;
        _manager.Tell(new UploadEnded(_id, toRepeat));
    }

    void Abort(AbortUpload message)
    {
        if (_committing)
        {
            Refuse(FilesError.Busy, "the upload is being completed");
            return;
        }
        if (_result is null)
            End(new FilesFailed(FilesError.NoSuchUpload, "the upload was aborted"), null);
        Sender.Tell(new UploadAborted(message.UploadId));
    }

    void Store(StoreBlock message)
    {
        var length = message.Plaintext.Length;
        if (length is 0 or > FilesLimits.BlockBytes)
            Refuse(FilesError.InvalidBlock, $"a block must have 1 to {FilesLimits.BlockBytes} bytes, not {length}");
        else if (message.Number >= BlocksMax)
            Refuse(FilesError.TooLarge, $"an upload may have at most {BlocksMax} blocks");
        else if (_committing || _result is not null)
            Refuse(FilesError.NoSuchUpload, "the upload no longer accepts blocks");
        else if (_inFlight >= (message.MayDeferVertex ? GatewayBlocksMax : FilesLimits.BlocksInFlightMax))
            Refuse(FilesError.Busy, $"{_inFlight} blocks of the upload are in flight");
        else if ((_vertices.Failure ?? _room?.Refuse(_goal)) is { } failure)
            Sender.Tell(failure);
        else
            Store(message, message.IsRepeated ? _unstored[message.Number] : Seal(message));
    }

    SealedBlock Seal(StoreBlock message)
    {
        var text = message.Plaintext.Span;
        if (message.Lent is not { } lent)
            return _cipher.Seal(message.Number, text);
        var block = _cipher.Seal(message.Number, text, lent.Memory[..(text.Length + BlockCipher.TagBytes)]);
        lent.MarkEncrypted();
        return block;
    }

    void Store(StoreBlock message, SealedBlock block)
    {
        var (number, size) = (message.Number, (uint)message.Plaintext.Length);
        // The block number is the nonce, so it must never be reused for other bytes, even after a failed attempt.
        if (_blocks.TryGetValue(number, out var known) && (known.Hash != block.Hash || known.InFlight))
        {
            Refuse(FilesError.InvalidBlock, known.Hash != block.Hash
                ? $"block {number} was already sent with different content"
                : $"block {number} is in flight");
            return;
        }
        if (known is { IsStored: true })
        {
            Sender.Tell(new BlockStored(number));
            return;
        }
        // An object of one short block needs no Block vertex: its File references the blob.
        var isOnly = _goal is UploadGoal.Whole && number == 0 && size < FilesLimits.BlockBytes;
        if (isOnly)
            (_onlyBlockSince, _read) = (Clock.Steady(Context.System), StartRead());
        var content = isOnly ? null : FileAtoms.Block(_file, number, size, block);
        _blocks[number] = new Block(block.Hash, content?.Id.Data, size, IsStored: false, InFlight: true);
        _unstored[number] = block;
        _bytes += known is null ? size : 0;
        _inFlight++;
        var isDeferred = _mayDefer && message.MayDeferVertex;
        var ended = new BlockEnded(number, Sender, isDeferred ? content : null, Clock.Steady(Context.System));
        Background.Pipe(() => StoreAsync(isDeferred ? null : content, block, message.Lent), Self,
            success: failed => ended with { Failed = failed });
    }

    (TimeSpan At, Task<FilesResult<ShardsSynced>> Synced) StartRead() => (
        Context.System.Scheduler.HighResMonotonicClock, Background.RunAsync(() => _shards.AskAsync(new SyncShards())));

    async Task<FilesFailed?> StoreAsync(AtomContent? content, SealedBlock block, LentBytes? lent)
    {
        if (_quota is not null && await _quota.ReserveAsync(_bytes) is { } refused)
            return refused;
        var tree = block.Blob.Length >= TreeFromBytes ? BlobTrees.Hash(block.Blob) : null;
        var kept = await _shards.AskAsync(new StoreBlob(block.Hash, block.Blob) { Lent = lent, Tree = tree });
        return !kept.IsOk ? kept.Failure
            : content is null ? null
            : await _shards.WriteAsync([new AddAtom(content)]);
    }

    void OnEnded(BlockEnded message)
    {
        _inFlight--;
        _blocks[message.Number] = _blocks[message.Number] with
        {
            IsStored = message.Failed is null,
            InFlight = false,
        };
        if (message is { Failed: null, Deferred: { } vertex })
            Defer(vertex, message.Since);
        // Only blocks with vertices are striped.
        if (message.Failed == FilesFailed.AwaitsRoom) Flush();
        else _unstored.Remove(message.Number);
        message.Sender.Tell((object?)message.Failed ?? new BlockStored(message.Number));
    }

    void Defer(AtomContent vertex, Instant since)
    {
        _vertices.Add(vertex, since);
        if (_vertices.Count >= DeferredVertices.CountMax || _result is not null)
            Flush();
        else if (_vertices.Count == 1)
            Timers.StartSingleTimer(nameof(FlushDue), new FlushDue(), DeferredVertices.WaitMax);
    }

    void Flush() => _vertices.Flush(Clock.Steady(Context.System));

    void Complete(byte[] md5, ulong size, string checksum, IReadOnlyDictionary<string, string> notes)
    {
        if (_result is not null)
        {
            Sender.Tell(_result);
            return;
        }
        if (_committing)
        {
            Refuse(FilesError.Busy, "the upload is being completed");
            return;
        }
        if (!ObjectRules.IsMetadata(notes))
        {
            Refuse(FilesError.TooLarge, "the object's system metadata is too large");
            return;
        }
        if (Vocabulary.ByteCount(checksum) > CompletePart.ChecksumBytesMax)
        {
            Refuse(FilesError.TooLarge, $"a part's checksums must have at most {CompletePart.ChecksumBytesMax} bytes");
            return;
        }
        if (Problem(md5, size) is { } problem)
        {
            Refuse(FilesError.InvalidBlock, problem);
            return;
        }
        var now = Clock.Now(Context.System);
        if (Clock.Steady(Context.System) - _onlyBlockSince > DeferredVertices.NamedWithin)
        {
            Refuse(FilesError.NoSuchUpload, "the upload was idle for too long");
            return;
        }
        _committing = true;
        Flush();
        Bytes32[] blocks = [.. _blocks.Values.Select(block => block.Address).OfType<Bytes32>()];
        switch (_goal)
        {
            case UploadGoal.Part part:
                var keep = new KeepPart(part.UploadId, part.Number, _attempt, size, md5, blocks, checksum);
                Commit(() => part.Multipart.AskFilesAsync(keep));
                break;
            case UploadGoal.Whole whole:
                Attempt[] attempts = size == 0 ? [] : [new Attempt(_attempt, size)];
                var body = ObjectInfos.BodyOf(whole.Target, now, ETags.Number(md5), false, attempts, notes) with
                {
                    OnlyBlock = _onlyBlockSince is null ? null : _blocks[0].Hash,
                };
                if (blocks.Length > 0 && whole.Condition.IsNone)
                    _read = StartRead();
                Commit(() => CommitObjectAsync(whole, body, blocks));
                break;
        }
    }

    string? Problem(byte[] md5, ulong size)
    {
        if (md5.Length != 16)
            return "an MD5 digest must have 16 bytes";
        if (_blocks.Values.Any(block => !block.IsStored))
            return "a block of the upload is not stored";
        if (_blocks.Count > 0 && _blocks.Last().Key != _blocks.Count - 1)
            return "a block of the upload is missing";
        if (_blocks.Values.SkipLast(1).Any(block => block.Size != FilesLimits.BlockBytes))
            return "only the last block may be shorter than 1 MiB";
        var stored = _blocks.Values.Aggregate(0UL, (sum, block) => sum + block.Size);
        return stored == size ? null : $"{stored} bytes are stored, not {size}";
    }

    /// <summary>Commits once the vertices of all blocks are written, and the quotas have room.</summary>
    void Commit<T>(Func<Task<FilesResult<T>>> commit)
        where T : notnull
    {
        var sender = Sender;
        Context.Continue<T>(async () => await PrepareAsync() is { } failed ? failed : await commit(),
            result => new CommitEnded(result.IsOk, result.Message, sender));
    }

    async Task<FilesFailed?> PrepareAsync()
        => await _vertices.Flushed ?? (_quota is null ? null : await _quota.ConfirmAsync(_bytes));

    async Task<FilesResult<ObjectStored>> CommitObjectAsync(UploadGoal.Whole goal, FileBody body, Bytes32[] blocks)
    {
        var isSynced = _read is { Synced: var synced } && (await synced).IsOk;
        return await FileCommit.RunAsync(
            _shards, _manager, goal.Target, body, blocks, goal.Condition, goal.Seen, isSynced ? _read?.At : null);
    }

    void Refuse(FilesError error, string message) => Sender.Tell(new FilesFailed(error, message));

    sealed record Block(Bytes32 Hash, Bytes32? Address, uint Size, bool IsStored, bool InFlight);

    sealed record BlockEnded(
        uint Number, IActorRef Sender, AtomContent? Deferred, Instant Since, FilesFailed? Failed = null);

    sealed record FlushDue : INotInfluenceReceiveTimeout;

    sealed record CommitEnded(bool IsStored, object Answer, IActorRef Sender);
}
