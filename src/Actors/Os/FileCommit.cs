using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Buckets;
using QuilActors.Protocols.Os.Intents;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Os;

/// <summary>To the files manager: read consistently what a change would find. Answer: <see cref="NameFound"/> or
/// <see cref="FilesFailed"/>.</summary>
/// <param name="Change">Which.</param>
/// <param name="IsSynced">The shards have caught up with a majority since the client's request began.</param>
sealed record FindName(NameChange Change, bool IsSynced = false);

/// <param name="State">What it finds.</param>
/// <param name="Occasion">For a <see cref="NamePlanner"/>.</param>
sealed record NameFound(NameState State, (Bytes32 Author, Instant Now, long Number) Occasion)
{
    public required IntentView Intents { get; init; }

    /// <summary>Tells the bucket from an earlier or later one of the same name.</summary>
    public long BucketCreatedMs { get; init; }

    /// <summary>The File of a put, if it has been written.</summary>
    public FileRow? Own { get; init; }

    public bool IsOwnRemoved { get; init; }
}

/// <summary>To the files manager: change a key. Changes of a key happen one after the other. Answer:
/// <see cref="NameChanged"/> or <see cref="FilesFailed"/>.</summary>
/// <param name="Change">Which.</param>
/// <param name="SyncedAt">The monotonic time at which a successful quorum read for this request began.</param>
sealed record ChangeName(NameChange Change, TimeSpan? SyncedAt = null)
{
    public FileStaging? Staging { get; init; }
}

/// <summary>The File of a multipart upload. It is written only after all checks have passed, so that a refused
/// completion leaves nothing behind and the next one may list other parts.</summary>
/// <param name="BucketCreatedMs">Of the bucket in which the upload began, if known.</param>
/// <param name="IsWritten">An earlier completion wrote it.</param>
/// <param name="WriteAsync">Writes it if need be.</param>
sealed record FileStaging(long? BucketCreatedMs, bool IsWritten, Func<Task<FilesFailed?>> WriteAsync);

/// <param name="Plan">What was done, but for its leftovers.</param>
/// <param name="Rules">Of the bucket.</param>
sealed record NameChanged(NamePlan Plan, BucketRules Rules)
{
    /// <summary>The version that was made, changed or removed; null when there was none.</summary>
    public ObjectInfo? Info => Plan.File is { } file ? ObjectInfos.Of(file, Rules) : null;
}

/// <summary>What an upload will become.</summary>
sealed record FileTarget(
    string Bucket, string Key, string ContentType, IReadOnlyDictionary<string, string> Metadata, Bytes32 File,
    ReadOnlyMemory<byte> WrappedKey)
{
    public Cause Cause { get; init; } = Cause.Node;
}

/// <summary>Turns stored blocks into a visible object: first the File and its hyperedges, then, in one op, the register
/// of the name or the File's mark as a version. That op, journalled by a majority, is the point at which the object is
/// there. What it replaces is removed in the same batch, or behind it. A File without hyperedges comes in that batch
/// too.</summary>
static class FileCommit
{
    /// <param name="shards">Where it goes.</param>
    /// <param name="manager">Whose names they are.</param>
    /// <param name="target">What it will be.</param>
    /// <param name="body">Of the File.</param>
    /// <param name="blocks">Addresses of the blocks that are vertices.</param>
    /// <param name="condition">What must be true of the object that is replaced.</param>
    /// <param name="seen">The version for which it was true before.</param>
    /// <param name="syncedAt">See <see cref="ChangeName"/>.</param>
    /// <returns><see cref="ObjectStored"/> or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> RunAsync(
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
            if (await shards.WriteAsync(AtomsOf(file.Content, blocks)) is { } failed)
                return failed;
        }
        return await MakeAsync(
            shards, manager, new ChangeName(put, syncedAt), static changed => new ObjectStored(changed.Info!));
    }

    /// <summary>A change from its asking to the removal of what it leaves.</summary>
    /// <returns>What <paramref name="answerOf"/> makes of it, or <see cref="FilesFailed"/>.</returns>
    public static async Task<object> MakeAsync(
        ShardClient shards, IActorRef manager, ChangeName change, Func<NameChanged, object> answerOf)
    {
        var answer = await AskAsync(manager, change);
        if (answer is not NameChanged changed)
            return answer;
        await shards.WriteAsync(Removals(changed.Plan.Leftovers));
        return answerOf(changed);
    }

    /// <summary>Adds a File and its hyperedges.</summary>
    public static OpBody[] AtomsOf(AtomContent file, IReadOnlyList<Bytes32> blocks) => blocks.Count == 0
        ? [new AddAtom(file)]
        : [new AddAtom(file), .. FileAtoms.FileBlocks(file.Id.Data, blocks).Select(static edge => new AddAtom(edge))];

    /// <summary>Why a change may not be made; null when it may.</summary>
    public static FilesFailed? FailureOf(NameRefusal refusal) => refusal switch
    {
        NameRefusal.None => null,
        NameRefusal.NoObject => new(FilesError.NoSuchKey, "there is no object to be changed"),
        NameRefusal.ConditionFailed => new(FilesError.ConditionFailed, "the object is not as the condition wants it"),
        NameRefusal.Replaced => new(FilesError.ConditionFailed, "others replaced the object meanwhile"),
        NameRefusal.NoLock => new(FilesError.NoLock, "the bucket has no object lock"),
        NameRefusal.Locked => new(FilesError.Locked, "the version is protected by object lock"),
        _ => new(FilesError.ConditionRace, "the object is being changed; read it again"),
    };

    public static IEnumerable<OpBody> Removals(IEnumerable<AtomKey> atoms)
        => atoms.Select(key => new RemoveAtom(key, 0));

    public static async Task<object> AskAsync(IActorRef manager, object question)
    {
        try
        {
            return await manager.Ask<object>(question, Deadlines.Shards);
        }
        catch (AskTimeoutException)
        {
            return new FilesFailed(FilesError.NoQuorum, "no majority of the replicas answered in time");
        }
    }

    static async Task<FilesFailed?> CheckAsync(IActorRef manager, NameChange.Put put)
        => await AskAsync(manager, new FindName(put)) switch
        {
            NameFound { Intents.IsUndecided: true } => null,
            NameFound(var state, _) => state.Named == put.File || state.Own?.Mark is { IsNull: false } ? null
                : FailureOf(NamePlanner.Check(put.Condition, state)),
            var failed => (FilesFailed)failed,
        };
}
