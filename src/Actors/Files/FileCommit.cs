using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>To the files manager: a quorum read of the key that a change targets.</summary>
/// <param name="Change">The requested change.</param>
/// <param name="IsSynced">The shards have caught up with a majority since the client's request began.</param>
/// <remarks>Handled by <see cref="FilesManager.Find"/>.</remarks>
sealed record FindName(NameChange Change, bool IsSynced = false) : IFilesRequest<NameFound>
{
    /// <summary>The id of the shared upload that the change completes.</summary>
    public Bytes32? Upload { get; init; }
}

/// <param name="State">The state of the key.</param>
/// <param name="Occasion">For a <see cref="NamePlanner"/>.</param>
sealed record NameFound(NameState State, (Bytes32 Author, Instant Now, long Number) Occasion)
{
    public required IntentView Intents { get; init; }

    /// <summary>Distinguishes the bucket from an earlier or later one of the same name.</summary>
    public long BucketCreatedMs { get; init; }

    /// <summary>The bucket's decided <see cref="WriteLease"/>.</summary>
    public required TimeSpan Lease { get; init; }

    /// <summary>The monotonic time since which this node has known that lease.</summary>
    public required TimeSpan LeaseSince { get; init; }

    /// <summary>The File of a put, if it has been written.</summary>
    public FileRow? Own { get; init; }

    public bool IsOwnRemoved { get; init; }

    /// <summary><see cref="FindName.Upload"/> was completed or aborted.</summary>
    public bool HasUploadEnded { get; init; }
}

/// <summary>To the files manager: change a key. Changes of a key happen one after the other.</summary>
/// <param name="Change">The requested change.</param>
/// <param name="SyncedAt">The monotonic time at which a successful quorum read for this request began.</param>
/// <remarks>Handled by <see cref="NameWriter.RunAsync"/>.</remarks>
sealed record ChangeName(NameChange Change, TimeSpan? SyncedAt = null) : IFilesRequest<NameChanged>
{
    public FileStaging? Staging { get; init; }
}

/// <summary>The File of a multipart upload. It is written only after all checks have passed, so that a refused
/// completion leaves nothing behind and the next one may list other parts.</summary>
/// <param name="Upload">The same fenced write ends it.</param>
/// <param name="WriteAsync">Writes the File if need be.</param>
sealed record FileStaging(UploadRow Upload, Func<Task<FilesFailed?>> WriteAsync);

/// <param name="Plan">The plan that was applied; its leftovers are not removed yet.</param>
/// <param name="Rules">The bucket's configuration.</param>
sealed record NameChanged(NamePlan Plan, BucketRules Rules)
{
    /// <summary>The version that was made, changed or removed; null when there was none.</summary>
    public ObjectInfo? Info => Plan.File is { } file ? ObjectInfos.Of(file, Rules) : null;
}

/// <summary>The object that an upload will create.</summary>
sealed record FileTarget(
    string Bucket, string Key, string ContentType, IReadOnlyDictionary<string, string> Metadata, Bytes32 File,
    ReadOnlyMemory<byte> WrappedKey)
{
    public Cause Cause { get; init; } = Cause.Node;
}

/// <summary>Turns stored blocks into a visible object. It writes the File and its hyperedges, then one op that sets the
/// name's register or the File's version mark. That op, once journalled by a majority, is the commit point. The
/// replaced object is removed in the same batch or afterwards. A File without hyperedges joins that batch
/// too.</summary>
static class FileCommit
{
    /// <param name="shards">Where the ops go.</param>
    /// <param name="manager">The files manager.</param>
    /// <param name="target">The object to create.</param>
    /// <param name="body">The File's body.</param>
    /// <param name="blocks">Addresses of the blocks that are vertices.</param>
    /// <param name="condition">What must be true of the object that is replaced.</param>
    /// <param name="seen">The version that met the condition earlier.</param>
    /// <param name="syncedAt">See <see cref="ChangeName"/>.</param>
    public static async Task<FilesResult<ObjectStored>> RunAsync(
        ShardClient shards, IActorRef manager, FileTarget target, FileBody body, IReadOnlyList<Bytes32> blocks,
        ObjectCondition condition, Bytes32? seen = null, TimeSpan? syncedAt = null)
    {
        var file = new AddAtom(FileAtoms.File(target.File, body));
        var put = new NameChange.Put(target.File, body, seen) { Condition = condition, Cause = target.Cause };
        var name = Vocabulary.ObjectAddress(target.Bucket, target.Key);
        if (blocks.Count == 0 && shards.ShardOf(file.Key.Id.Data) == shards.ShardOf(name))
        {
            put = put with { Addition = file };
        }
        else
        {
            // Most refusals come here, before anything is written.
            if (!condition.IsNone && await CheckAsync(manager, put) is { } early)
                return early;
            if (await WriteFileAsync(shards, file.Content, blocks) is { } failed)
                return failed;
        }
        return await MakeAsync(
            shards, manager, new ChangeName(put, syncedAt), static changed => new ObjectStored(changed.Info!));
    }

    /// <summary>Applies a change, then removes its leftover atoms.</summary>
    public static async Task<FilesResult<T>> MakeAsync<T>(
        ShardClient shards, IActorRef manager, ChangeName change, Func<NameChanged, T> answerOf)
        where T : notnull
    {
        var changed = await manager.AskFilesAsync(change);
        if (changed.IsOk)
            await shards.WriteAsync(Removals(changed.Value.Plan.Leftovers));
        return changed.Map(answerOf);
    }

    /// <summary>Adds a File and its hyperedges.</summary>
    public static Task<FilesFailed?> WriteFileAsync(ShardClient shards, AtomContent file, IReadOnlyList<Bytes32> blocks)
    {
        // A full hyperedge has 300 kB, and a batch at most 8 MiB.
        const int AtomsMax = 8;
        var edges = blocks.Count == 0 ? [] : FileAtoms.FileBlocks(file.Id.Data, blocks);
        return WriteInGroupsAsync(shards, edges.Prepend(file).Select(static atom => new AddAtom(atom)), AtomsMax);
    }

    /// <summary>Writes one group of ops after the other, up to the first failure.</summary>
    public static async Task<FilesFailed?> WriteInGroupsAsync(ShardClient shards, IEnumerable<OpBody> ops, int size)
    {
        foreach (var group in ops.Chunk(size))
        {
            if (await shards.WriteAsync(group) is { } failed)
                return failed;
        }
        return null;
    }

    /// <summary>Why a change may not be made; null when it may.</summary>
    public static FilesFailed? FailureOf(NameRefusal refusal) => refusal switch
    {
        NameRefusal.None => null,
        NameRefusal.NoObject => new(FilesError.NoSuchKey, "the object does not exist"),
        NameRefusal.ConditionFailed => new(FilesError.ConditionFailed, "the object does not meet the precondition"),
        NameRefusal.Replaced => new(FilesError.ConditionFailed, "another request replaced the object; read it again"),
        NameRefusal.NoLock => new(FilesError.NoLock, "the bucket has no object lock"),
        NameRefusal.Locked => new(FilesError.Locked, "the version is protected by object lock"),
        _ => new(FilesError.ConditionRace, "the object is being changed; read it again"),
    };

    public static IEnumerable<OpBody> Removals(IEnumerable<AtomKey> atoms)
        => atoms.Select(key => new RemoveAtom(key, 0));

    static async Task<FilesFailed?> CheckAsync(IActorRef manager, NameChange.Put put)
    {
        var found = await manager.AskFilesAsync(new FindName(put));
        if (!found.IsOk)
            return found.Failure;
        var state = found.Value.State;
        return found.Value.Intents.IsUndecided || state.Named == put.File || state.Own?.Mark is { IsNull: false }
            ? null : FailureOf(NamePlanner.Check(put.Condition, state));
    }
}
